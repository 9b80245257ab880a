package io.surestate.scheduler.maintenance;

import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.NodeHealth;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeStatus;
import io.surestate.log.v1.AdvanceMaintenance;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.InitCluster;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.UncordonNode;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs the queue and the planner on racks of two nodes, such as {@code a0} and {@code a1}. A repair takes ten minutes. */
final class MaintainedRacks {
    static final String NAME = "update";
    static final long REPAIR = 10 * MINUTE;

    final TestCluster test;

    /** Holds the nodes in the order in which their repairs began. */
    final List<String> repairs = new ArrayList<>();

    /** The repair of these nodes never ends. */
    final Set<String> hanging = new HashSet<>();

    /** Edits what a node reports after its repair. */
    final Map<String, Consumer<HealthReport.Builder>> results = new HashMap<>();

    MaintainedRacks(String... racks) {
        this(FeatureLevels.NEWEST, racks);
    }

    MaintainedRacks(int level, String... racks) {
        VirtualCluster cluster = VirtualCluster.of(ClusterState.empty());
        cluster.apply(Envelope.newBuilder()
                .setInitCluster(InitCluster.newBuilder()
                        .setClusterId(VirtualCluster.empty().state().meta().getClusterId())
                        .setHistoryId("h")
                        .setFeatureLevel(level)));
        test = new TestCluster(cluster);
        for (String rack : racks) {
            register(rack + 0, 4);
            register(rack + 1, 4);
        }
    }

    void register(String node, int gpus) {
        NodeSpec.Builder spec = NodeSpec.newBuilder().setMemoryBytes(1L << 30);
        spec.addNumaBuilder().addAllCoreIds(List.of(0, 1, 2, 3));
        spec.addDomainsBuilder().setLevel("rack").setName(node.substring(0, 1));
        for (int ordinal = 0; ordinal < gpus; ordinal++) {
            spec.addDevicesBuilder()
                    .setOrdinal(ordinal)
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
        }
        test.cluster.register(node, spec.build());
        report(node, any -> {});
    }

    void report(String node, Consumer<HealthReport.Builder> edit) {
        HealthReport.Builder report = HealthReport.newBuilder()
                .setRepairsMax(1)
                .setChecked(true)
                .setRepairedId(status(node).getHealth().getRepairId());
        edit.accept(report);
        test.cluster.reportHealth(node, report.build());
    }

    static Job.Builder on(String node, String name, long limit) {
        Job.Builder job = TestCluster.job("t", name, 1, 4, limit);
        job.getSpecBuilder().getGroupsBuilder(0).addNodeSelector("name=" + node);
        return job;
    }

    void start(Consumer<Maintenance.Builder> fields) {
        Maintenance.Builder maintenance = Maintenance.newBuilder().setName(NAME).setLevel("rack");
        fields.accept(maintenance);
        put(maintenance);
    }

    void change(Consumer<Maintenance.Builder> fields) {
        Maintenance.Builder maintenance = stored().toBuilder();
        fields.accept(maintenance);
        put(maintenance);
    }

    private void put(Maintenance.Builder maintenance) {
        test.cluster.apply(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(
                                ResourceKinds.MAINTENANCE.wrap(ResourceKinds.MAINTENANCE.admit(maintenance.build())))));
        step();
    }

    /** Lets time pass by the minute. The scheduler always acts before the planner. */
    void pass(long millis) {
        for (long passed = 0; passed < millis; passed += MINUTE) {
            test.pass(MINUTE);
            for (NodeEntry entry : test.state().nodes()) {
                NodeHealth health = entry.node().getStatus().getHealth();
                String node = entry.node().getName();
                if (health.getRepairId() != 0
                        && !hanging.contains(node)
                        && test.now() - health.getRepairStartedMillis() >= REPAIR) {
                    report(node, results.getOrDefault(node, any -> {}));
                }
            }
            step();
        }
    }

    void step() {
        for (int steps = 0; ; steps++) {
            test.settle();
            List<AdvanceMaintenance> commands = MaintenancePlanner.plan(test.state(), test.now());
            if (commands.isEmpty()) {
                return;
            }
            assertThat(steps).as("steps without an event between them").isLessThan(5);
            for (AdvanceMaintenance command : commands) {
                test.cluster.apply(Envelope.newBuilder().setAdvanceMaintenance(command));
                repairs.addAll(command.getRepairsList());
            }
        }
    }

    void close(String node, String owner, boolean drain) {
        test.cluster.apply(Envelope.newBuilder()
                .setCordonNode(CordonNode.newBuilder()
                        .setNode(node)
                        .setOwner(owner)
                        .setDrain(drain)
                        .setReason("by hand")));
    }

    void open(String node, String owner, boolean drain) {
        test.cluster.apply(Envelope.newBuilder()
                .setUncordonNode(
                        UncordonNode.newBuilder().setNode(node).setOwner(owner).setDrain(drain)));
    }

    /** Returns the record of each node whose turn has come, as in {@code a0 PASSED}. */
    List<String> updates() {
        return stored().getStatus().getBatchesList().stream()
                .flatMap(batch -> batch.getUpdatesList().stream())
                .map(update -> update.getNode() + " " + update.getState().name().replace("UPDATE_STATE_", ""))
                .toList();
    }

    Maintenance stored() {
        return ResourceKinds.MAINTENANCE.in(test.state()).get(NAME);
    }

    String phase() {
        return stored().getStatus().getPhase().name().replace("MAINTENANCE_PHASE_", "");
    }

    /** Returns the phases of the batches, separated by spaces. */
    String batches() {
        return stored().getStatus().getBatchesList().stream()
                .map(batch -> Maintenances.word(batch.getPhase()))
                .collect(Collectors.joining(" "));
    }

    NodeStatus status(String node) {
        return test.state().node(node).orElseThrow().node().getStatus();
    }

    List<String> cordoned() {
        return test.state().cordonedNodes().stream()
                .map(entry -> entry.node().getName())
                .toList();
    }
}
