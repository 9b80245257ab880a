package io.surestate.statemachine.node;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RegisterNode;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.health.HealthEdit;
import io.surestate.statemachine.job.NodeWaits;
import io.surestate.statemachine.job.TaskReports;
import io.surestate.statemachine.pool.BootFaults;
import io.surestate.statemachine.pool.PoolMembership;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.Verdicts;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Registers an agent. The node gets a new epoch, which fences the previous agent's reports. A new boot id proves all
 * earlier tasks dead, and is accepted once the previous boot's lease has expired. Within one boot, tasks missing from
 * the inventory keep their allocations until reported ended. So do tasks with pooled amounts after a boot, which detaches nothing.
 */
public final class RegisterNodeHandler {
    private static final HealthReport NO_HOOKS =
            HealthReport.newBuilder().setChecked(true).build();

    private final TaskReports reports = new TaskReports();

    public Outcome decide(StateTransaction txn, RegisterNode command) {
        Hello hello = command.getHello();
        return refusal(txn, hello)
                .or(() -> awaitLease(txn, hello))
                .or(() -> NodeCheck.tooMany(txn, hello.getNodeName()))
                .orElseGet(() -> register(txn, hello));
    }

    /** Records the exits that a refused boot knows, since the loss of the node would restart their jobs. That frees nothing. */
    private Optional<Outcome> awaitLease(StateTransaction txn, Hello hello) {
        Optional<Outcome> refusal = bootNotOver(txn, hello);
        if (refusal.isPresent()) {
            reports.apply(
                    txn,
                    hello.getNodeName(),
                    exits(txn, hello).stream()
                            .map(report -> report.toBuilder()
                                    .setState(TaskState.TASK_STATE_RUNNING)
                                    .setExitState(TaskReports.exitOf(report))
                                    .build())
                            .toList());
        }
        return refusal;
    }

    private static List<TaskReport> exits(StateTransaction txn, Hello hello) {
        return txn.hasLevel(FeatureLevels.LATE_EXITS)
                ? hello.getInventoryList().stream()
                        .filter(report -> TaskReports.exitOf(report) != TaskState.TASK_STATE_UNSPECIFIED)
                        .toList()
                : List.of();
    }

    /** Ends the tasks of the previous boot. One that had exited keeps its result, and its allocation until its epilog has run. */
    private void endBoot(StateTransaction txn, Hello hello) {
        List<TaskReport> exits = exits(txn, hello);
        reports.apply(txn, hello.getNodeName(), exits);
        Set<String> exited =
                exits.stream().map(TaskReport::getAllocationId).collect(Collectors.toCollection(TreeSet::new));
        List<Allocation> dead = txn.state().node(hello.getNodeName()).orElseThrow().allocations().stream()
                .filter(TaskReports::mayRun)
                .filter(allocation -> allocation.getPooledCount() == 0 && !exited.contains(allocation.getId()))
                .toList();
        reports.lose(txn, dead, "node " + hello.getNodeName() + " booted");
    }

    private static Optional<Outcome> refusal(StateTransaction txn, Hello hello) {
        String cluster = txn.state().meta().getClusterId();
        if (!hello.getClusterId().equals(cluster)) {
            return Optional.of(
                    Outcomes.rejected(ErrorCode.ERROR_CODE_WRONG_CLUSTER, "cluster id", hello.getClusterId(), cluster));
        }
        if (hello.getNodeName().isEmpty() || hello.getNodeId().isEmpty()) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT, "node", hello.getNodeName(), "a name and an id"));
        }
        Optional<Outcome> shape = NodeSpecs.problem(hello.getSpec())
                .map(message -> Outcomes.rejected(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, message));
        return shape.or(() -> conflict(txn, hello)).or(() -> epochTaken(txn, hello));
    }

    private static Optional<Outcome> conflict(StateTransaction txn, Hello hello) {
        Optional<NodeEntry> sameName = txn.state().node(hello.getNodeName());
        if (sameName.isPresent() && heldByOther(sameName.get(), hello)) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_NODE_CONFLICT,
                    "node id",
                    hello.getNodeId(),
                    sameName.get().node().getId() + ", which has the name " + hello.getNodeName()
                            + "; if this machine takes its place, or lost its data folder: ssctl node fence "
                            + hello.getNodeName() + " --powered-off, once nothing of before runs there"));
        }
        return txn.state()
                .nodeWithId(hello.getNodeId())
                .filter(entry -> !entry.node().getName().equals(hello.getNodeName()))
                .filter(entry -> entry.node().getStatus().getState() != NodeState.NODE_STATE_LOST
                        || !entry.allocations().isEmpty())
                .map(entry -> Outcomes.rejected(
                        ErrorCode.ERROR_CODE_NODE_CONFLICT,
                        "node name",
                        hello.getNodeName(),
                        entry.node().getName() + ", which has the id " + hello.getNodeId()
                                + "; give it its name back, or, if the data folder is a copy, an empty one"));
    }

    /** A machine that may still run something keeps its name: another machine's boot id proves nothing about it. */
    private static boolean heldByOther(NodeEntry entry, Hello hello) {
        boolean other = !entry.node().getId().equals(hello.getNodeId());
        boolean lost = entry.node().getStatus().getState() == NodeState.NODE_STATE_LOST;
        return other && entry.registered() && (!lost || !entry.allocations().isEmpty());
    }

    /**
     * Another boot of a node that may run something is accepted once the previous boot is declared lost. A machine with
     * a copied disk has the same name and id, and its boot says nothing about tasks that still run under a lease
     * elsewhere.
     */
    private static Optional<Outcome> bootNotOver(StateTransaction txn, Hello hello) {
        return txn.state()
                .node(hello.getNodeName())
                .filter(entry -> entry.allocations().stream().anyMatch(TaskReports::mayRun))
                .map(entry -> entry.node().getStatus())
                .filter(status -> !status.getBootId().equals(hello.getBootId()))
                .filter(status -> status.getState() != NodeState.NODE_STATE_LOST)
                .map(status -> Outcomes.rejected(
                        ErrorCode.ERROR_CODE_NODE_CONFLICT,
                        "boot id",
                        hello.getBootId(),
                        status.getBootId() + ", whose lease may not be over; tried again, it succeeds once it is"));
    }

    /** Epochs are log indexes, so a node can register only once per entry. */
    private static Optional<Outcome> epochTaken(StateTransaction txn, Hello hello) {
        return txn.state()
                .node(hello.getNodeName())
                .filter(entry -> entry.node().getStatus().getEpoch() == txn.index())
                .map(entry -> Outcomes.rejected(
                        ErrorCode.ERROR_CODE_NODE_CONFLICT,
                        "incarnation",
                        hello.getIncarnation(),
                        "one registration of the node at a time; tried again, it succeeds"));
    }

    private Outcome register(StateTransaction txn, Hello hello) {
        NodeWaits.end(txn, hello.getNodeName());
        Optional<NodeEntry> before = txn.state().node(hello.getNodeName());
        if (before.isPresent() && !before.get().node().getStatus().getBootId().equals(hello.getBootId())) {
            endBoot(txn, hello);
        }
        Node.Builder heard = Node.newBuilder()
                .setName(hello.getNodeName())
                .setId(hello.getNodeId())
                .setSpec(hello.getSpec())
                .setStatus(status(txn, hello, before.map(entry -> entry.node().getStatus())));
        hello.getDevicesList().forEach(device -> ReportTasksHandler.health(txn, heard, device));
        before.ifPresent(entry ->
                LabelNodeHandler.override(heard, entry.node().getStatus().getLabelOverrides()));
        if (txn.hasLevel(FeatureLevels.NODE_HEALTH)) {
            new HealthEdit(txn, heard.getStatusBuilder())
                    .reported(hello.hasHealth() ? hello.getHealth() : NO_HOOKS)
                    .commit();
        }
        PoolMembership.carryOver(txn, heard);
        BootFaults.registered(txn, before, heard);
        if (txn.hasLevel(FeatureLevels.VANISHED_DEVICES)) {
            heard.getSpecBuilder().clearVanishedDevices();
            txn.state().node(hello.getNodeName()).ifPresent(entry -> keepVanished(entry, heard.getSpecBuilder()));
        }
        Node node = txn.put(heard);
        PoolMembership.learn(txn, before, node);
        reports.apply(txn, hello.getNodeName(), hello.getInventoryList());
        MovedChannels.follow(txn, hello.getNodeName());
        return Outcomes.node(node);
    }

    /** A claim names a device only by its ordinal, so the node keeps the description of one that is allocated but gone. */
    private static void keepVanished(NodeEntry before, NodeSpec.Builder spec) {
        Set<Integer> missing = before.allocations().stream()
                .flatMap(allocation -> allocation.getClaim().getDevicesList().stream())
                .map(DeviceShare::getOrdinal)
                .collect(Collectors.toCollection(TreeSet::new));
        spec.getDevicesList().forEach(device -> missing.remove(device.getOrdinal()));
        NodeSpec old = before.node().getSpec();
        Stream.concat(old.getDevicesList().stream(), old.getVanishedDevicesList().stream())
                .filter(device -> missing.contains(device.getOrdinal()))
                .sorted(Comparator.comparingInt(Device::getOrdinal))
                .forEach(spec::addVanishedDevices);
    }

    /** Carries quarantines, health, closures, the start times of conditions, and failed starts of this boot over a registration. */
    private static NodeStatus status(StateTransaction txn, Hello hello, Optional<NodeStatus> before) {
        NodeStatus.Builder status = NodeStatus.newBuilder()
                .setState(NodeState.NODE_STATE_READY)
                .setEpoch(txn.index())
                .setBootId(hello.getBootId())
                .setIncarnation(hello.getIncarnation())
                .setRegisteredMillis(txn.timestampMillis())
                .setAgentVersion(hello.getAgentVersion());
        before.ifPresent(last -> {
            status.addAllQuarantined(last.getQuarantinedList())
                    .addAllDeviceFalls(last.getDeviceFallsList())
                    .addAllConditions(last.getConditionsList());
            if (last.hasHealth()) {
                status.setHealth(last.getHealth());
            }
            if (last.hasCordon()) {
                status.setCordon(last.getCordon()).addAllClosures(last.getClosuresList());
            }
            if (Verdicts.isInForce(last.getAttestation())) {
                // Whoever registered has yet to show that it is the agent that was attested.
                status.setAttestation(
                        Verdicts.suspended(last.getAttestation(), "the node registered again", txn.timeMillis()));
            }
            if (last.hasStartFailures() && last.getBootId().equals(hello.getBootId())) {
                status.setStartFailures(last.getStartFailures());
            }
        });
        ReportedConditions.replace(txn, status, hello.getConditions());
        return status.build();
    }
}
