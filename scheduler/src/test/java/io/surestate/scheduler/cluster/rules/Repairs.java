package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.NodeHealth;
import io.surestate.log.v1.AdvanceMaintenance;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.maintenance.MaintenancePlanner;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.NodeEntry;
import java.util.function.Predicate;

/** Runs rolling maintenances with the real planner, and does what the repair hooks of the nodes would do. */
record Repairs(Driver driver) {
    /** The planner runs this often, so the queue mostly sees a maintenance that lags behind, as it can on a leader. */
    private static final long PERIOD_MILLIS = TestCluster.MINUTE;

    private static final long REPAIR_MILLIS = 2 * TestCluster.MINUTE;

    void begin(Maintenance maintenance, long deadlineMillis) {
        Maintenance timed = maintenance.toBuilder()
                .setDeadlineMillis(deadlineMillis == 0 ? 0 : driver.now() + deadlineMillis)
                .build();
        timed.getNodesList().forEach(this::report);
        driver.history.note("maintenance " + Descriptions.of(timed));
        driver.cluster.apply(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ResourceKinds.MAINTENANCE.wrap(ResourceKinds.MAINTENANCE.admit(timed)))));
        step(timed.getName()::equals);
    }

    void run() {
        if (driver.now() % PERIOD_MILLIS == 0 && isUnderWay()) {
            step(any -> true);
        }
    }

    long nextMillis() {
        return isUnderWay() ? (driver.now() / PERIOD_MILLIS + 1) * PERIOD_MILLIS : Long.MAX_VALUE;
    }

    private boolean isUnderWay() {
        return ResourceKinds.MAINTENANCE.in(driver.state()).values().stream()
                .anyMatch(one -> one.getStatus().getFinishedMillis() == 0);
    }

    private void step(Predicate<String> names) {
        ResourceKinds.MAINTENANCE.in(driver.state()).values().stream()
                .filter(one -> names.test(one.getName()))
                .flatMap(one -> one.getNodesList().stream())
                .forEach(this::report);
        for (AdvanceMaintenance command : MaintenancePlanner.plan(driver.state(), driver.now())) {
            if (names.test(command.getName())) {
                command.getBatchesList()
                        .forEach(one -> driver.history.note(
                                "  maintenance of " + one.getBatch().getNodesList() + ": "
                                        + one.getBatch().getPhase()));
                driver.cluster.apply(Envelope.newBuilder().setAdvanceMaintenance(command));
            }
        }
    }

    /** Reports that a node has a repair hook, or that its repair has succeeded. */
    private void report(String name) {
        NodeEntry node = driver.state().node(name).orElseThrow();
        NodeHealth health = node.node().getStatus().getHealth();
        boolean due = health.getRepairId() == 0
                ? health.getRepairsMax() == 0
                : health.getRepairStartedMillis() + REPAIR_MILLIS <= driver.now();
        if (due && node.ready()) {
            driver.cluster.reportHealth(
                    name,
                    HealthReport.newBuilder()
                            .setRepairsMax(1)
                            .setChecked(true)
                            .setRepairedId(health.getRepairId())
                            .build());
        }
    }
}
