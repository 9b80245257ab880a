package io.surestate.bench.supernode;

import io.surestate.api.limits.MaintenanceLimits;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.NodeHealth;
import io.surestate.log.v1.AdvanceMaintenance;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.maintenance.MaintenancePlanner;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Runs the servers' rolling maintenance with its defaults, and stands in for the repair hooks of the agents. */
final class RollingUpdate extends RackUpdate {
    private static final String NAME = "update";

    RollingUpdate(Terms terms) {
        super(terms);
    }

    @Override
    void start(Run run) {
        run.cluster().state().nodes().forEach(node -> report(run, node.node().getName()));
        Maintenance maintenance = ResourceKinds.MAINTENANCE.admit(Maintenance.newBuilder()
                .setName(NAME)
                .setLevel(terms.racks().model().level())
                .setMaxUnavailable(terms.maxUnavailable())
                .setTimeoutMillis(2 * terms.repairMillis())
                .build());
        run.cluster()
                .apply(Envelope.newBuilder()
                        .setPutResources(
                                PutResources.newBuilder().addResources(ResourceKinds.MAINTENANCE.wrap(maintenance))));
    }

    @Override
    boolean step(Run run) {
        VirtualCluster cluster = run.cluster();
        List<AdvanceMaintenance> commands = MaintenancePlanner.plan(cluster.state(), cluster.timeMillis());
        for (AdvanceMaintenance command : commands) {
            cluster.apply(Envelope.newBuilder().setAdvanceMaintenance(command));
            command.getRepairsList().forEach(node -> countRepair(cluster.state(), node));
            if (command.getRepairsCount() > 0) {
                long end = cluster.timeMillis() + terms.repairMillis();
                run.driver().at(end, () -> command.getRepairsList().forEach(node -> report(run, node)));
                run.driver().at(end + MaintenanceLimits.STABLE_AFTER_MILLIS_DEFAULT, () -> {});
            }
        }
        return !commands.isEmpty();
    }

    /** Reports that the node has a repair hook, and that its repair has passed if it had one. */
    private static void report(Run run, String node) {
        NodeHealth health = run.cluster()
                .state()
                .node(node)
                .orElseThrow()
                .node()
                .getStatus()
                .getHealth();
        run.cluster()
                .reportHealth(
                        node,
                        HealthReport.newBuilder()
                                .setRepairsMax(1)
                                .setChecked(true)
                                .setRepairedId(health.getRepairId())
                                .build());
    }

    @Override
    Stream<String> unavailable(ClusterState state) {
        return stored(state).getStatus().getBatchesList().stream()
                .filter(Maintenances::isUnavailable)
                .flatMap(batch -> batch.getNodesList().stream());
    }

    @Override
    boolean isDone(ClusterState state) {
        return Maintenances.isFinished(stored(state));
    }

    private static Maintenance stored(ClusterState state) {
        return Objects.requireNonNull(ResourceKinds.MAINTENANCE.in(state).get(NAME));
    }
}
