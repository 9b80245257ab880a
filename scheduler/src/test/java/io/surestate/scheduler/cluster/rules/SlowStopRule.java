package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import java.util.List;
import java.util.stream.Stream;

/** Checks that no victim delays a guarantee for long. It plays a scenario again, in which the first victim never stops. */
record SlowStopRule(Findings findings) implements Observer {
    /** This is longer than all grace periods of the generators and the minute that follows them. */
    private static final long WAIT_MILLIS = 5 * TestCluster.MINUTE;

    void check(Scenario scenario) {
        Driver driver = scenario.begin(this);
        for (Scenario.Event event : scenario.events()) {
            event.action().accept(driver);
            driver.pause();
            if (claimants(driver).findAny().isPresent()) {
                List<Gang> before = claimants(driver).toList();
                // Each further part of an elastic victim hangs too, and doubles the wait.
                List<String> seen = List.of();
                for (long wait = WAIT_MILLIS; !seen.equals(nominations(driver)); wait *= 2) {
                    seen = nominations(driver);
                    driver.pass(wait);
                }
                before.forEach(gang -> checkClaimant(driver, gang));
            }
        }
    }

    @Override
    public void planned(Driver driver, Plan plan, List<BackfillReservation> before) {
        new Narrator().planned(driver, plan, before);
        if (driver.hanging.isEmpty()) {
            driver.cluster.victims(plan.getGangsList()).stream().findFirst().ifPresent(uid -> {
                driver.history.note(
                        "  " + driver.state().job(uid).orElseThrow().job().getName() + " never stops");
                driver.hanging.add(uid);
            });
        }
        for (GangPlacement gang : plan.getGangsList()) {
            gang.getPlacementsList().forEach(task -> checkPlacement(driver, task));
        }
    }

    private void checkPlacement(Driver driver, Placement task) {
        List<Integer> wanted = task.getClaim().getDevicesList().stream()
                .map(DeviceShare::getOrdinal)
                .toList();
        for (Allocation other :
                driver.state().node(task.getNode()).orElseThrow().allocations()) {
            if (other.getState() == AllocationState.ALLOCATION_STATE_RELEASING
                    && other.getChangedMillis() + WAIT_MILLIS <= driver.now()) {
                findings.check(
                        Check.NO_PLAN_COUNTS_ON_OVERDUE_STOP,
                        Model.of(driver),
                        other.getClaim().getDevicesList().stream()
                                .map(DeviceShare::getOrdinal)
                                .noneMatch(wanted::contains),
                        () -> "a task gets devices of an overdue one on " + task.getNode());
            }
        }
    }

    /** All other victims stop at once, so these jobs wait for the one that does not. */
    private static Stream<Gang> claimants(Driver driver) {
        return Model.of(driver).gangs.stream()
                .filter(gang -> gang.isOwn()
                        && gang.status().getPhase() == JobPhase.JOB_PHASE_NOMINATED
                        && !gang.status().hasRestart()
                        && !gang.job().hasReplicaOf()
                        && !gang.job().hasElement());
    }

    private static List<String> nominations(Driver driver) {
        return claimants(driver)
                .flatMap(gang -> gang.held().stream())
                .map(Held::id)
                .toList();
    }

    /** A job that still waits must gain nothing by being submitted again. */
    private void checkClaimant(Driver driver, Gang gang) {
        if (claimants(driver).noneMatch(still -> still.uid().equals(gang.uid()))) {
            findings.exercised(Check.CLAIMANTS_TURN_TO_OTHER_VICTIMS);
            return;
        }
        Driver branch = new Driver(driver.hosts, driver.copy(), driver.mode, new Narrator());
        branch.hanging.addAll(driver.hanging);
        JobActions.cancel(branch.cluster, gang.job());
        Job again = branch.cluster.submit(Job.newBuilder()
                .setName(gang.job().getName() + "-again")
                .setTenant(gang.tenant())
                .setPrincipal(gang.job().getPrincipal())
                .setSpec(gang.spec())
                .build());
        branch.pause();
        // Later plans, and the order of the new queue, may favor it for other reasons.
        int reserved = Host.mask(driver.reservations().stream()
                .filter(one -> one.job().getSpec().getPriority() >= gang.spec().getPriority())
                .flatMap(one -> one.reserved().nodes().stream())
                .toList());
        boolean starts = branch.plans.stream()
                .limit(1)
                .map(plan -> plan.getValue().getGangs(0))
                .anyMatch(first -> first.getJobUid().equals(again.getUid())
                        && (!first.getEvictionsList().isEmpty()
                                || (Host.mask(first.getPlacementsList().stream()
                                                        .map(Placement::getNode)
                                                        .toList())
                                                & reserved)
                                        == 0));
        findings.check(
                Check.CLAIMANTS_TURN_TO_OTHER_VICTIMS,
                Model.of(driver),
                !starts
                        || Model.of(branch)
                                .gang(again.getUid())
                                .filter(Gang::running)
                                .isEmpty(),
                () -> gang.job().getName() + " waits, and would start if it were submitted again\n"
                        + Descriptions.of(Model.of(branch)));
    }
}
