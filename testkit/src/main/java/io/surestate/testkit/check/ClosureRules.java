package io.surestate.testkit.check;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.MaintenancePhase;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeHealth;
import io.surestate.api.v1.NodeUpdate;
import io.surestate.api.v1.PoolPhase;
import io.surestate.api.v1.UpdateState;
import io.surestate.log.v1.ChangeCordons;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.state.Change;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks that no node is open while somebody wants it closed, and that a completed maintenance has updated each node that it does not
 * name as missed. It follows commands and hooks, and reads no stored closure. Not thread-safe.
 */
public final class ClosureRules {
    private static final String HANDED_OVER = "a maintenance that has handed it over";

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, Maintenance> maintenances = new TreeMap<>();
    /** Maps a node to the cordons and drains of operators, programs and domains, and those to their reasons. */
    private final Map<String, Map<String, String>> owners = new HashMap<>();

    private final Set<String> requests = new HashSet<>();
    /** Maps a maintenance and a node to the id of its last order. */
    private final Map<List<String>, Long> orders = new HashMap<>();

    private final Set<Map.Entry<String, Long>> passed = new HashSet<>();
    private final Consumer<String> seen;

    /** @param seen gets the name of each rare case, so that a test can tell whether its seeds reach it */
    public ClosureRules(Consumer<String> seen) {
        this.seen = seen;
    }

    /** Learns that a node's hook has really passed for this order. */
    public void hookPassed(String node, long order) {
        passed.add(Map.entry(node, order));
    }

    /** Checks the next entry and its result. */
    public Optional<String> add(CommittedEntry committed, AppliedEntry applied) {
        applied.changes().forEach(this::follow);
        List<Envelope> commands =
                committed.entry().map(LogEntry::getCommandsList).orElse(List.of());
        for (int index = 0; index < commands.size(); index++) {
            follow(commands.get(index), applied.outcomes().get(index));
        }
        owners.keySet().retainAll(nodes.keySet());
        return nodes.values().stream()
                .filter(node -> !node.getStatus().hasCordon())
                .flatMap(node ->
                        wantedClosedBy(node)
                                .map(who -> node.getName() + " is open against the wish of " + who)
                                .stream())
                .findFirst()
                .or(() -> maintenances.values().stream()
                        .flatMap(one -> untrue(one).stream())
                        .findFirst());
    }

    private void follow(Change change) {
        if (change instanceof Change.NodePut put) {
            nodes.put(put.node().getName(), put.node());
            NodeHealth health = put.node().getStatus().getHealth();
            if (!health.getMaintenance().isEmpty()) {
                orders.put(List.of(health.getMaintenance(), put.node().getName()), health.getRepairId());
            }
            if (put.node().getStatus().getClosuresCount() > 2) {
                seen.accept("three-closures");
            }
        } else if (change instanceof Change.NodeRemoved removed) {
            nodes.remove(removed.name());
        } else if (change instanceof Change.ResourcePut put && put.object() instanceof Maintenance maintenance) {
            Maintenance before = maintenances.put(put.name(), maintenance);
            if (before != null && !Maintenances.isFinished(before) && Maintenances.isFinished(maintenance)) {
                handOver(maintenance);
            }
        } else if (change instanceof Change.ResourceDeleted deleted
                && deleted.object() instanceof Maintenance maintenance) {
            maintenances.remove(deleted.name());
            if (!Maintenances.isFinished(maintenance)) {
                handOver(maintenance);
            }
        }
    }

    private void handOver(Maintenance ended) {
        for (MaintenanceBatch batch : ended.getStatus().getBatchesList()) {
            for (NodeUpdate update : batch.getUpdatesList()) {
                if (update.getState() == UpdateState.UPDATE_STATE_ORDERED
                        || update.getState() == UpdateState.UPDATE_STATE_FAILED) {
                    ownersOf(update.getNode()).put(HANDED_OVER, "");
                    seen.accept("handed-over");
                }
            }
        }
    }

    /** A repeated request has its first outcome, but no effect. */
    private void follow(Envelope command, Outcome outcome) {
        boolean takesEffect = !outcome.hasRejected()
                && (!command.hasRequest() || requests.add(command.getRequest().getRequestId()));
        if (!takesEffect) {
            return;
        }
        if (command.hasCordonNode()) {
            close(command.getCordonNode());
        } else if (command.hasUncordonNode()) {
            open(
                    command.getUncordonNode().getNode(),
                    command.getUncordonNode().getOwner(),
                    command.getUncordonNode().getDrain());
        }
        ChangeCordons change = command.getChangeCordons();
        for (int index = 0; index < change.getNodesCount(); index++) {
            if (change.hasUncordon()) {
                open(
                        change.getNodes(index),
                        change.getOwners(index),
                        change.getUncordon().getDrain());
            } else if (outcome.getChangedCordons().getRefused() == 0) {
                close(change.getCordon().toBuilder()
                        .setNode(change.getNodes(index))
                        .setOwner(change.getOwners(index))
                        .build());
            }
        }
    }

    /** A cordon and a drain of one owner are one closure if they have the same reason. */
    private void close(CordonNode command) {
        Map<String, String> reasons = ownersOf(command.getNode());
        reasons.put(wish(command.getOwner(), command.getDrain()), command.getReason());
        reasons.remove(wish(command.getOwner(), false), reasons.get(wish(command.getOwner(), true)));
    }

    private static String wish(String owner, boolean drain) {
        return (owner.isEmpty() ? "an operator" : owner) + (drain ? " for a drain" : " for a cordon");
    }

    private void open(String node, String owner, boolean drain) {
        ownersOf(node).remove(wish(owner, drain));
        if (owner.isEmpty() && !drain) {
            ownersOf(node).remove(HANDED_OVER);
        }
    }

    private Map<String, String> ownersOf(String node) {
        return owners.computeIfAbsent(node, first -> new TreeMap<>());
    }

    private Optional<String> wantedClosedBy(Node node) {
        NodeHealth health = node.getStatus().getHealth();
        if (health.getFailuresCount() > 0 || health.getRepairId() != 0) {
            return Optional.of("its hooks");
        }
        if (node.getStatus().getPoolMember().getPhase() == PoolPhase.POOL_PHASE_STOPPING) {
            return Optional.of("its pool");
        }
        return ownersOf(node.getName()).keySet().stream()
                .findFirst()
                .or(() -> maintenances.values().stream()
                        .filter(one -> !Maintenances.isFinished(one) && isRepairing(one, node.getName()))
                        .findFirst()
                        .map(one -> "maintenance " + one.getName()));
    }

    private static boolean isRepairing(Maintenance maintenance, String node) {
        return maintenance.getStatus().getBatchesList().stream()
                .filter(Maintenances::isClosed)
                .flatMap(batch -> batch.getBaselinesList().stream())
                .anyMatch(ordered -> ordered.getNode().equals(node));
    }

    private Optional<String> untrue(Maintenance maintenance) {
        if (maintenance.getStatus().getPhase() != MaintenancePhase.MAINTENANCE_PHASE_COMPLETED) {
            return Optional.empty();
        }
        return maintenance.getStatus().getBatchesList().stream()
                .flatMap(batch -> batch.getNodesList().stream()
                        .filter(node -> !batch.getMissedList().contains(node)))
                .filter(node -> !passed.contains(
                        Map.entry(node, orders.getOrDefault(List.of(maintenance.getName(), node), 0L))))
                .findFirst()
                .map(node -> "maintenance " + maintenance.getName() + " has completed, but the hook of " + node
                        + " has not passed");
    }
}
