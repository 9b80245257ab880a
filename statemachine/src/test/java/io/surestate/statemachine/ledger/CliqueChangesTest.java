package io.surestate.statemachine.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Placer;
import io.surestate.statemachine.fixture.Plans;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CliqueChangesTest extends ImexCluster {
    private void raiseLevel() {
        cluster.run(Commands.raiseLevel(FeatureLevels.CLUSTER_CHANNELS));
    }

    private static JobSpec.Builder elastic(int tasks) {
        JobSpec.Builder spec = gpus(tasks);
        spec.getGroupsBuilder(0).setMinCount(1);
        return spec;
    }

    private static JobSpec.Builder spared() {
        JobSpec.Builder spec = gpus(2).setOnLeaseEnd(LeaseEnd.LEASE_END_STOP);
        spec.getGroupsBuilder(0).setSpares(1);
        return spec;
    }

    @ParameterizedTest
    @CsvSource({"12, 1", "13, 2"})
    void aJobAfterACliqueChangeGetsAnotherChannel(int level, int number) {
        cluster.run(Commands.raiseLevel(level));
        node("n1", 4, A + 1, 8);
        String old = start("old", gpus(2));
        node("n1", 4, A + 2, 8);

        String next = start("next", gpus(2));

        assertThat(numbers(old)).containsExactly("n1:1", "n1:1");
        assertThat(numbers(next)).containsOnly("n1:" + number);
        assertThat(allocations(next).get(0).getImexChannel().getDomain()).isEqualTo(A + 2);
    }

    @ParameterizedTest
    @CsvSource({"rack.1, rack.2", A + "1, " + B + "1", A + "x, " + A + "y"})
    void declaredNamesAndOtherClustersCountByThemselves(String one, String other) {
        raiseLevel();
        node("n1", 2, one, 8);
        node("n2", 2, other, 8);
        start("first", gpus(2));

        assertThat(numbers(start("second", gpus(2)))).containsOnly("n2:1");
    }

    @Test
    void aGangInTwoCliquesHasOneChannel() {
        raiseLevel();
        node("n1", 3, A + 1, 8);
        node("n2", 1, A + 2, 8);
        start("first", gpus(2));

        assertThat(numbers(start("second", gpus(2)))).containsExactly("n1:2", "n2:2");
    }

    @Test
    void anAgentWithoutChannelsInOneCliqueLeavesTheWholeGangOnChannelZero() {
        raiseLevel();
        node("n1", 1, A + 1, 8);
        node("n2", 1, A + 2, 0);

        assertThat(numbers(start("mixed", gpus(2)))).containsExactly("n1:0", "n2:0");
    }

    @Test
    void aGangGrowsOnItsChannelAfterACliqueChange() {
        raiseLevel();
        node("n1", 3, A + 1, 8);
        String earlier = start("earlier", gpus(2));
        String uid = start("elastic", elastic(3));
        cluster.reportAll(earlier, TaskState.TASK_STATE_SUCCEEDED);
        node("n1", 3, A + 2, 8);

        cluster.place(uid);

        assertThat(numbers(uid)).containsExactly("n1:2", "n1:2", "n1:2");
    }

    @Test
    void aHoldAndASpareKeepTheirChannelsThroughACliqueChange() {
        raiseLevel();
        node("n1", 2, A + 1, 8);
        String held = cluster.submit(
                        "held", gpus(2).setScheduler(Plans.SCHEDULER).build())
                .getUid();
        cluster.run(Plans.hold(600_000, Plans.gang(cluster, held)));
        node("n1", 2, A + 2, 8);
        node("n2", 1, A + 2, 8);
        node("n3", 1, A + 2, 8);
        node("n4", 1, A + 2, 8);
        String uid = start("spared", spared());
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        node("n4", 1, A + 3, 8);

        cluster.run(Plans.confirm(allocations(held).get(0).getHold()));
        cluster.loseNode("n2");
        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_CANCELLED);

        assertThat(cluster.job(held).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_RUNNING);
        assertThat(numbers(held)).containsExactly("n1:1", "n1:1");
        assertThat(cluster.job(uid).getStatus().getAttempt()).isEqualTo(2);
        assertThat(numbers(uid)).containsExactly("n3:2", "n4:2");
    }

    @Test
    void jobsThatShareANumberFromBelowTheLevelGrowOnlyInTheirOwnClique() {
        cluster.run(Commands.raiseLevel(FeatureLevels.CLUSTER_CHANNELS - 1));
        node("n1", 2, A + 1, 8);
        String uid = start("elastic", elastic(4));
        node("n3", 2, A + 2, 8);
        assertThat(numbers(start("other", gpus(2)))).containsOnly("n3:1");
        raiseLevel();

        node("n2", 1, A + 1, 8);
        cluster.place(uid);
        node("n4", 3, A + 2, 8);

        assertThat(commit(uid).getConflictsList())
                .extracting(PlanConflict::getKind)
                .containsExactly(ConflictKind.CONFLICT_KIND_TAKEN);
        assertThat(numbers(uid)).containsExactly("n1:1", "n1:1", "n2:1");
        assertThat(numbers(start("new", gpus(2)))).containsOnly("n4:2");
    }

    @Test
    void aChannelFollowsItsNodeIntoAnotherClusterAndBack() {
        raiseLevel();
        node("n1", 2, A + 1, 8);
        String moved = start("moved", gpus(2));
        node("n1", 2, B + 1, 8);
        node("n2", 2, B + 1, 8);
        node("n3", 2, A + 1, 8);

        assertThat(numbers(start("there", gpus(2)))).containsOnly("n2:2");
        assertThat(numbers(start("here", gpus(2)))).containsOnly("n3:2");

        node("n1", 2, A + 1, 8);
        node("n4", 2, B + 1, 8);
        assertThat(numbers(start("later", gpus(2)))).containsOnly("n4:1");
        assertThat(allocations(moved))
                .extracting(Allocation::getState)
                .containsOnly(AllocationState.ALLOCATION_STATE_BOUND);
    }

    @ParameterizedTest
    @CsvSource({"12, JOB_PHASE_RUNNING", "13, JOB_PHASE_RESTARTING"})
    void aJobWhoseNodeBringsItsChannelToAnotherJobRestarts(int level, JobPhase phase) {
        cluster.run(Commands.raiseLevel(level));
        node("n1", 2, A + 1, 8);
        node("n2", 2, B + 1, 8);
        String moved = start("moved", gpus(2));
        String resident = start("resident", gpus(2));

        node("n1", 2, B + 1, 8);

        assertThat(cluster.job(moved).getStatus().getPhase()).isEqualTo(phase);
        assertThat(cluster.job(resident).getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_RUNNING);
    }

    @Test
    void aSpareAHoldAndANominationDoNotStartOnTheChannelOfAnotherJob() {
        raiseLevel();
        node("n0", 6, B + 1, 8);
        start("one", gpus(2));
        start("two", gpus(2));
        start("three", gpus(2));
        node("n1", 2, A + 1, 8);
        node("n2", 1, A + 1, 8);
        String spared = start("spared", spared());
        node("n3", 2, A + 1, 8);
        String held = cluster.submit(
                        "held", gpus(2).setScheduler(Plans.SCHEDULER).build())
                .getUid();
        cluster.run(Plans.hold(600_000, Plans.gang(cluster, held)));
        node("n4", 1, A + 1, 8);
        node("n5", 1, A + 1, 8);
        String nominated = cluster.submit("nominated", gpus(2).build()).getUid();
        var gang = Placer.place(cluster.state(), nominated).toBuilder().setNominate(true);
        gang.addEvictions(Plans.evict(allocations(start("victim", gpus(1))).get(0)));
        cluster.run(Commands.plan(gang.build()));
        assertThat(numbers(nominated)).containsExactly("n4:3", "n5:3");

        node("n2", 1, B + 1, 8);
        node("n3", 2, B + 1, 8);
        node("n5", 1, B + 1, 8);

        assertThat(numbers(spared)).containsExactly("n1:1", "n1:1");
        assertThat(numbers(nominated)).isEmpty();
        assertThat(cluster.run(Plans.confirm(allocations(held).get(0).getHold()))
                        .getPlan()
                        .getConflictsList())
                .extracting(PlanConflict::getWhat)
                .containsExactly("IMEX channel", "IMEX channel");
    }

    @Test
    void aTaskWhoseNodeGetsItsFirstDomainRunsOnAndItsReplacementHasTheJobsChannel() {
        raiseLevel();
        node("n1", 1, "", 0);
        node("n2", 1, A + 1, 8);
        JobSpec.Builder spec = gpus(2);
        spec.getCheckpointBuilder().setIntervalMillis(1_000);
        spec.getRetryBuilder().setMaxAttempts(2);
        String uid = start("train", spec);
        node("n1", 1, A + 1, 8);
        assertThat(numbers(uid)).containsExactly("n1:0", "n2:1");

        cluster.report(cluster.task(uid, 1), TaskState.TASK_STATE_FAILED);
        cluster.report(cluster.task(uid, 0), TaskState.TASK_STATE_CANCELLED);
        assertThat(numbers(uid)).containsExactly("n2:1");
        var gang = Placer.place(cluster.state(), uid);
        cluster.run(Commands.plan(gang));

        assertThat(numbers(uid)).containsExactly("n1:1", "n2:1");
    }

    @Test
    void aGangGrowsOnItsOwnChannelBesideATaskWhoseNodeGotItsFirstDomain() {
        raiseLevel();
        node("n1", 1, "", 0);
        node("n2", 1, A + 1, 8);
        String uid = start("elastic", elastic(3));
        node("n1", 1, A + 1, 8);
        node("n3", 1, A + 1, 8);

        cluster.place(uid);

        assertThat(numbers(uid)).containsExactly("n1:0", "n2:1", "n3:1");
    }
}
