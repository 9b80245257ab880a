package io.surestate.scheduler.maintenance;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.maintenance.MaintainedRacks.REPAIR;
import static io.surestate.scheduler.maintenance.MaintainedRacks.on;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Maintenance;
import io.surestate.log.v1.AdvanceMaintenance;
import io.surestate.log.v1.ClaimTurns;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.UncordonNode;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.summary.DomainSummaries;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks in which order racks empty, and what may run on them meanwhile. */
class EmptyingTest {
    private final MaintainedRacks racks = new MaintainedRacks("a", "b", "c");
    private final TestCluster test = racks.test;

    private void occupy(long a, long b, long c) {
        test.run(on("a0", "on-a", a));
        test.run(on("b0", "on-b", b));
        test.run(on("c0", "on-c", c));
    }

    @Test
    void theRackThatEmptiesFirstGoesFirstAndNoJobIsStopped() {
        occupy(3 * HOUR, HOUR, 2 * HOUR);

        racks.start(any -> {});

        assertThat(racks.batches()).isEqualTo("PENDING EMPTYING PENDING");
        assertThat(racks.stored().getStatus().getBatches(1).getMessage()).isEqualTo("waits for job t/on-b");
        assertThat(racks.stored().getStatus().getExpectedEndMillis()).isBetween(START + 3 * HOUR, START + 4 * HOUR);
        racks.pass(3 * HOUR + REPAIR + MINUTE);
        assertThat(racks.repairs).containsExactly("b0", "b1", "c0", "c1", "a0", "a1");
        assertThat(racks.phase()).isEqualTo("COMPLETED");
        assertThat(test.preemptions).isEmpty();
        assertThat(racks.cordoned()).isEmpty();
        assertThat(test.state().policy().reservations()).isEmpty();
        assertThat(racks.status("a0").getHealth().getRepairs())
                .as("attempts used")
                .isZero();
    }

    @Test
    void noMoreRacksAreUnavailableThanAllowed() {
        racks.start(maintenance -> maintenance.setMaxUnavailable(2));

        assertThat(racks.batches()).isEqualTo("REPAIRING REPAIRING PENDING");
        racks.pass(REPAIR);
        assertThat(racks.batches()).isEqualTo("CHECKING CHECKING PENDING");
        racks.pass(MINUTE);
        assertThat(racks.batches()).isEqualTo("DONE DONE REPAIRING");
    }

    @Test
    void aRackIsDueForServiceFromItsTurnUntilItIsBack() {
        test.run(on("b0", "on-b", HOUR));
        test.run(on("c0", "on-c", 2 * HOUR));

        racks.start(maintenance -> maintenance.setMaxUnavailable(2));

        assertThat(DomainSummaries.of(test.state(), test.now(), List.of(), BackfillReservations.NONE)
                        .getDomainsList())
                .extracting(
                        rack -> rack.getDue().getReason() + " " + rack.getDue().getFromMillis())
                .containsExactly("update " + START, "update " + (START + HOUR), " 0");
    }

    @Test
    void aTurnCordonsItsRackOnlyOnceItIsTaken() {
        occupy(2 * HOUR, 9 * HOUR, 9 * HOUR);
        racks.start(any -> {});
        Job.Builder job = on("a1", "external", HOUR);
        job.getSpecBuilder().setScheduler("mine");
        test.submit(job);
        test.cluster.apply(Envelope.newBuilder()
                .setPrincipal("platform")
                .setClaimTurns(ClaimTurns.newBuilder()
                        .setScheduler("mine")
                        .addClaim(test.live("external").getUid())));
        List<ClusterState> granted = new ArrayList<>();
        test.observer = plan -> {
            VirtualCluster slow = VirtualCluster.of(test.state());
            slow.commit(plan);
            granted.add(slow.state());
        };

        racks.step();

        assertThat(granted).singleElement().satisfies(state -> {
            assertThat(state.holds()).hasSize(1);
            assertThat(MaintenancePlanner.plan(state, test.now()))
                    .flatExtracting(AdvanceMaintenance::getCordonsList)
                    .isEmpty();
        });
        assertThat(racks.cordoned()).containsExactly("a0", "a1");
    }

    @Test
    void withoutALevelEachNodeIsABatch() {
        racks.start(maintenance -> maintenance.clearLevel().addNodes("b1").addNodes("a0"));

        racks.pass(HOUR);

        assertThat(racks.repairs).containsExactly("a0", "b1");
        assertThat(racks.batches()).isEqualTo("DONE DONE");
    }

    @Test
    void onlyJobsThatEndBeforeTheLastOneStartOnAnEmptyingRack() {
        occupy(2 * HOUR, 9 * HOUR, 9 * HOUR);
        racks.start(any -> {});

        test.run(on("a1", "long", 3 * HOUR));
        test.run(on("a1", "short", HOUR));

        assertThat(test.startOf("short")).isZero();
        assertThat(test.reason("long")).isNotEmpty();
        racks.pass(HOUR + MINUTE);
        assertThat(test.reason("long")).contains("reservation update.1 for rolling maintenance");
        racks.pass(2 * HOUR);
        assertThat(test.startOf("long")).isEqualTo(2 * HOUR + REPAIR + MINUTE);
    }

    @Test
    void aJobThatEndsEarlyBringsTheRepairForwardBeforeItsNodeIsRefilled() {
        test.submit(on("a0", "early", 8 * HOUR), HOUR);
        test.run(on("b0", "on-b", 9 * HOUR));
        test.run(on("c0", "on-c", 9 * HOUR));
        racks.start(any -> {});
        test.run(on("a0", "next", 4 * HOUR));

        racks.pass(HOUR);

        assertThat(racks.repairs).containsExactly("a0", "a1");
        assertThat(test.startOf("next")).isEqualTo(-1);
    }

    @Test
    void aJobThatOutlastsTheWindowIsWaitedFor() {
        test.submit(on("a0", "late", HOUR), 2 * HOUR);
        test.run(on("b0", "on-b", 9 * HOUR));
        test.run(on("c0", "on-c", 9 * HOUR));
        racks.start(any -> {});

        racks.pass(HOUR + 50 * MINUTE);

        assertThat(test.preemptions).isEmpty();
        assertThat(racks.cordoned()).containsExactly("a0", "a1");
        assertThat(racks.repairs).isEmpty();
    }

    @Test
    void theReservationPreemptsNothingWhileNoLeaderMovesIt() {
        occupy(0, 0, 0);
        racks.start(any -> {});

        test.pass(5 * HOUR);

        assertThat(test.preemptions).isEmpty();
    }

    @Test
    void aRackWithAJobWithoutALimitTakesShortJobsAndYieldsToOneThatEmpties() {
        occupy(0, 0, 0);
        racks.start(any -> {});
        racks.pass(5 * HOUR);

        test.run(on("a1", "short", 50 * MINUTE));
        test.run(on("a1", "endless", 0));

        assertThat(test.startOf("short")).isEqualTo(5 * HOUR);
        assertThat(racks.stored().getStatus().getExpectedEndMillis()).isZero();
        assertThat(DomainSummaries.of(test.state(), test.now(), List.of(), BackfillReservations.NONE)
                        .getDomains(0)
                        .getDue())
                .matches(due -> due.getNodes() == 2 && due.getFromMillis() == 0);
        assertThat(racks.stored().getStatus().getBatches(0).getMessage())
                .isEqualTo("waits for job t/on-a, which has no time limit");
        test.run(on("c1", "last", 3 * HOUR));
        test.cluster.finish(test.live("on-c").getUid());
        racks.step();
        assertThat(racks.batches()).isEqualTo("PENDING PENDING EMPTYING");
    }

    @Test
    void anEmptyRackOvertakesOneThatWaits() {
        occupy(5 * HOUR, 6 * HOUR, 7 * HOUR);
        racks.start(any -> {});

        test.cluster.finish(test.live("on-c").getUid());
        racks.step();

        assertThat(racks.batches()).isEqualTo("PENDING PENDING REPAIRING");
    }

    @Test
    void onlyJobsThatSaveTheirWorkAreMoved() {
        Job.Builder saving = on("a0", "saving", 20 * HOUR);
        saving.getSpecBuilder().getSavesStateBuilder();
        Job.Builder unsignalled = on("b0", "unsignalled", 20 * HOUR);
        unsignalled.getSpecBuilder().getCheckpointBuilder().setIntervalMillis(HOUR);
        test.run(saving);
        test.run(unsignalled);
        test.run(on("a1", "plain", HOUR));
        racks.start(maintenance -> maintenance.setMaxUnavailable(3));
        assertThat(racks.cordoned()).containsExactly("c0", "c1");

        racks.change(maintenance -> maintenance.setMoveJobs(true));

        assertThat(racks.cordoned()).containsExactly("a0", "c0", "c1");
        assertThat(racks.status("a0").getCordon().getDrain()).isTrue();
        assertThat(racks.status("a0").getCordon().getDeadlineMillis())
                .as("it stays at most as long as the job beside it")
                .isEqualTo(START + HOUR);
    }

    @Test
    void aBatchScriptThatForbidsARequeueIsNotMoved() {
        Job.Builder script = on("a0", "script", 20 * HOUR);
        script.getSpecBuilder().getSavesStateBuilder();
        script.getSpecBuilder()
                .getGroupsBuilder(0)
                .clearCommand()
                .addAllCommand(List.of(BatchSupervisor.PROGRAM, "requeue=0", "--"));
        test.run(script);

        racks.start(maintenance -> maintenance.setMoveJobs(true).setMaxUnavailable(3));

        assertThat(racks.status("a0").hasCordon()).isFalse();
    }

    @Test
    void aDeadlineAlsoDrainsTheNodesThatAnOperatorHasClosedAndRestoresTheirCordons() {
        for (String node : List.of("a0", "a1", "b0")) {
            test.run(on(node, "on-" + node, 0));
            test.cluster.apply(Envelope.newBuilder()
                    .setPrincipal("alice")
                    .setCordonNode(CordonNode.newBuilder()
                            .setNode(node)
                            .setReason("fan")
                            .setDrain(node.equals("a1"))
                            .setDeadlineAfterMillis(node.equals("a1") ? 9 * HOUR : 0)));
        }
        List<Cordon> before =
                List.of(racks.status("a0").getCordon(), racks.status("a1").getCordon());

        racks.start(maintenance -> maintenance.setMaxUnavailable(3).setDeadlineMillis(START + MINUTE));

        assertThat(List.of("a0", "a1", "b0"))
                .allMatch(node -> racks.status(node).getCordon().getDeadlineMillis() == START);
        test.cluster.apply(
                Envelope.newBuilder().setUncordonNode(UncordonNode.newBuilder().setNode("b0")));
        test.running().forEach(job -> test.cluster.finish(job.getUid()));
        racks.pass(HOUR);
        assertThat(racks.phase()).isEqualTo("COMPLETED");
        assertThat(racks.cordoned()).containsExactly("a0", "a1");
        assertThat(List.of(racks.status("a0").getCordon(), racks.status("a1").getCordon()))
                .isEqualTo(before);
    }

    @Test
    void aJobNamesTheReservationThatKeepsItWaiting() {
        MaintainedRacks many = new MaintainedRacks("a", "b", "c", "d", "e", "f");
        "abcdef".chars().forEach(rack -> many.test.run(on((char) rack + "0", "on-" + (char) rack, HOUR)));
        many.start(maintenance -> maintenance.setMaxUnavailable(6));

        many.test.run(on("f1", "long", 3 * HOUR));

        assertThat(many.test.waitReason("long")).isEqualTo("RESERVATION update.6");
    }

    @Test
    void aNodeIsNotDrainedUnderAJobThatCannotMove() {
        Job.Builder saving = on("a0", "saving", 20 * HOUR);
        saving.getSpecBuilder().getSavesStateBuilder();
        Job.Builder plain = on("a0", "plain", HOUR);
        for (Job.Builder job : List.of(saving, plain)) {
            job.getSpecBuilder()
                    .getGroupsBuilder(0)
                    .getResourcesBuilder()
                    .getDevicesBuilder(0)
                    .setCount(1);
            test.run(job);
        }

        racks.start(maintenance -> maintenance.setMoveJobs(true).setMaxUnavailable(3));

        assertThat(racks.status("a0").hasCordon()).isTrue();
        assertThat(racks.status("a0").getCordon().getDrain()).isFalse();
        racks.pass(HOUR);
        assertThat(racks.status("a0").getCordon().getDeadlineMillis()).isEqualTo(START + HOUR + 5 * MINUTE);
    }

    @Test
    void aDeadlineDrainsAsLateAsItCanAndNeverOverridesMinReady() {
        Job.Builder replica = on("a1", "replica", 0);
        replica.getReplicaOfBuilder().setService("chat");
        test.run(on("a0", "endless", 0));
        test.run(replica);
        racks.start(maintenance -> maintenance.setDeadlineMillis(START + 10 * HOUR));

        racks.pass(9 * HOUR + 47 * MINUTE);
        assertThat(racks.batches()).isEqualTo("EMPTYING DONE DONE");
        assertThat(racks.cordoned()).isEmpty();
        assertThat(racks.stored().getStatus().getExpectedEndMillis()).isBetween(START + 9 * HOUR, START + 10 * HOUR);
        racks.pass(MINUTE);

        assertThat(racks.status("a0").getCordon().getDeadlineMillis()).isEqualTo(test.now());
        assertThat(racks.status("a1").getCordon().getDrain()).isTrue();
        assertThat(racks.status("a1").getCordon().getDeadlineMillis()).isZero();
    }

    @Test
    void aPauseOpensTheEmptyingRackAndLetsARepairEnd() {
        test.run(on("a0", "on-a", HOUR));
        test.run(on("b0", "on-b", 2 * HOUR));
        racks.start(maintenance -> maintenance.setMaxUnavailable(2));
        test.run(on("a1", "long", 5 * HOUR));

        racks.change(maintenance -> maintenance.setPaused(true));
        racks.pass(6 * HOUR);

        assertThat(test.startOf("long")).isZero();
        assertThat(racks.phase() + " " + racks.batches()).isEqualTo("PAUSED PENDING PENDING DONE");
        racks.change(maintenance -> maintenance.setPaused(false));
        assertThat(racks.batches()).isEqualTo("REPAIRING REPAIRING DONE");
    }

    @Test
    void aRepairIsRefusedIfAJobHasStartedSinceItWasDecided() {
        racks.start(maintenance -> maintenance.setPaused(true));
        Maintenance resumed =
                racks.stored().toBuilder().setPaused(false).clearStatus().build();
        test.cluster.apply(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder().addResources(ResourceKinds.MAINTENANCE.wrap(resumed))));
        AdvanceMaintenance decided =
                MaintenancePlanner.plan(test.state(), test.now()).get(0);
        test.run(on("a1", "quick", HOUR));

        assertThat(decided.getRepairsList()).containsExactly("a0", "a1");
        assertThatThrownBy(() -> test.cluster.apply(Envelope.newBuilder().setAdvanceMaintenance(decided)))
                .hasMessageContaining("a1")
                .hasMessageContaining("empty");
        racks.change(maintenance -> maintenance.setPaused(true));
        assertThatThrownBy(() -> test.cluster.apply(Envelope.newBuilder().setAdvanceMaintenance(decided)))
                .hasMessageContaining("one at revision");
    }
}
