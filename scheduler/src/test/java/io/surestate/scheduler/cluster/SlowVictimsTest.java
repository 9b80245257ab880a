package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.JobPhase;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ResizeJob;
import io.surestate.scheduler.estimate.Explainer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A guarantee is met in bounded time, whatever its victims and the jobs ahead of it do. */
class SlowVictimsTest {
    private static final long SECOND = 1_000;

    private final TestCluster cluster = new TestCluster();

    private void borrowers(int nodes) {
        cluster.nodes(nodes, "h", 4).tenant("owner", tenant -> tenant.setGuaranteed(devices("gpu", 8)));
        for (int at = 0; at < nodes; at++) {
            cluster.run(job("guest", "b" + at, 1, 4, 0));
            cluster.pass(SECOND);
        }
    }

    private List<String> victims() {
        return cluster.preemptions.stream()
                .filter(pair -> !pair.get(0).equals(pair.get(1)))
                .map(pair -> pair.get(1))
                .toList();
    }

    @Test
    void theTimeUntilAVictimIsGoneCountsAsHarm() {
        cluster.nodes(2, "h", 4).tenant("owner", tenant -> tenant.setGuaranteed(devices("gpu", 4)));
        cluster.run(job("guest", "quick", 1, 4, 0));
        cluster.pass(MINUTE);
        Job.Builder slow = job("guest", "slow", 1, 4, 0);
        slow.getSpecBuilder().setStopGraceMillis(2 * MINUTE);
        cluster.run(slow);

        cluster.run(job("owner", "claimant", 1, 4, 0));
        cluster.pass(SECOND);

        assertThat(victims()).containsExactly("quick");
    }

    @Test
    void aClaimantTurnsToAnotherVictimAMinuteAfterTheFirstShouldHaveStopped() {
        borrowers(2);
        cluster.hang("b1");
        cluster.run(job("owner", "claimant", 1, 4, 0));

        cluster.pass(64 * SECOND);
        assertThat(victims()).containsExactly("b1");
        assertThat(cluster.runningNames()).containsExactly("b0");

        cluster.pass(2 * SECOND);
        assertThat(victims()).containsExactly("b1", "b0");
        assertThat(cluster.runningNames()).containsExactly("claimant");
    }

    @Test
    void aGangKeepsTheNodeThatHasComeFreeAndReplacesOnlyTheOther() {
        borrowers(3);
        cluster.hang("b2");
        cluster.run(job("owner", "claimant", 2, 4, 0));
        cluster.pass(2 * MINUTE);

        assertThat(victims()).containsExactlyInAnyOrder("b0", "b1", "b2");
        assertThat(cluster.runningNames()).containsExactly("claimant");
    }

    @Test
    void aGangThatGrowsTurnsToAnotherVictimToo() {
        borrowers(3);
        Job.Builder elastic = job("owner", "claimant", 2, 4, 0);
        elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(1).setTargetCount(1);
        cluster.run(elastic);
        cluster.hang("b1");
        cluster.cluster.apply(Envelope.newBuilder()
                .setResizeJob(ResizeJob.newBuilder()
                        .setTenant("owner")
                        .setJob("claimant")
                        .setGroup("g")
                        .setCount(2)));
        cluster.pass(2 * MINUTE);

        assertThat(victims()).containsExactly("b2", "b1", "b0");
        assertThat(cluster.nodesOf("claimant")).hasSize(2);
    }

    @Test
    void turningToAnotherVictimDoesNotDelayLaterGrowth() {
        borrowers(2);
        cluster.tenant("owner", tenant -> tenant.setGuaranteed(devices("gpu", 4)))
                .nodes(1, "first", 4);
        Job.Builder elastic = job("owner", "claimant", 4, 4, 0);
        elastic.getSpecBuilder().setResizeTimeMillis(HOUR).getGroupsBuilder(0).setMinCount(1);
        cluster.run(elastic);
        cluster.nodes(1, "second", 4).pass(SECOND);
        cluster.hang("b1");
        cluster.tenant("owner", tenant -> tenant.setGuaranteed(devices("gpu", 12)))
                .pass(2 * MINUTE);
        assertThat(victims()).containsExactly("b1", "b0");

        cluster.nodes(2, "last", 4).pass(SECOND);

        assertThat(cluster.nodesOf("claimant")).hasSize(4);
    }

    @Test
    void aClaimantWithoutOtherVictimsKeepsItsNomination() {
        borrowers(1);
        cluster.hang("b0");
        cluster.run(job("owner", "claimant", 1, 4, 0));
        cluster.pass(HOUR);
        assertThat(cluster.live("claimant").getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_NOMINATED);

        cluster.cluster.stop(cluster.live("b0").getUid());

        assertThat(cluster.runningNames()).containsExactly("claimant");
    }

    @Test
    void ifNoVictimStopsTheWaitForEachFurtherOneDoubles() {
        borrowers(12);
        IntStream.range(0, 12).forEach(at -> cluster.hang("b" + at));
        cluster.run(job("owner", "claimant", 1, 4, 0));

        cluster.pass(10 * MINUTE);

        // They are preempted after about 0, 1, 3 and 7 minutes.
        assertThat(victims()).hasSize(4);
    }

    @Test
    void aClaimantTakesAFurtherRackRatherThanWaitForAnOverdueTask() {
        List.of("a0", "a1").forEach(name -> cluster.cluster.register(name, RackFixture.spec('a', 0)));
        cluster.tenant("owner", tenant -> tenant.setGuaranteed(devices("gpu", 8)));
        cluster.run(job("guest", "wide", 2, 4, 0));
        cluster.hang("wide");
        cluster.run(job("owner", "claimant", 2, 4, 0));
        cluster.pass(SECOND);
        List.of('b', 'c').forEach(rack -> cluster.cluster.register(rack + "0", RackFixture.spec(rack, 0)));

        cluster.pass(MINUTE);
        assertThat(cluster.runningNames()).isEmpty();
        cluster.pass(10 * SECOND);
        assertThat(cluster.nodesOf("claimant")).containsExactlyInAnyOrder("b0", "c0");
    }

    @Test
    void aClaimantByPriorityJoinsItsFreeNodeWithOneThatHasComeFree() {
        cluster.nodes(2, "h", 4).tenant("lab", tenant -> tenant.setPreemptLowerPriority(true));
        cluster.run(job("lab", "low", 1, 4, 0));
        cluster.hang("low");
        Job.Builder urgent = job("lab", "urgent", 2, 4, 0);
        urgent.getSpecBuilder().setPriority(1);
        cluster.run(urgent);
        cluster.pass(SECOND);

        cluster.nodes(1, "new", 4).pass(2 * MINUTE);

        assertThat(cluster.nodesOf("urgent")).containsExactlyInAnyOrder("h-1", "new-0");
    }

    @Test
    void theBackfillReservationLeavesTheNodeOfAnOverdueTask() {
        cluster.nodes(2, "h", 4);
        cluster.run(job("t", "hangs", 1, 4, 0));
        cluster.run(job("t", "ends", 1, 4, HOUR));
        cluster.cluster.apply(Envelope.newBuilder()
                .setCancelJob(CancelJob.newBuilder().setTenant("t").setJob("hangs")));
        cluster.run(job("t", "next", 1, 4, HOUR));
        assertThat(cluster.queue.reservations().reserved().nodes()).containsExactly("h-0");

        cluster.pass(2 * MINUTE);

        assertThat(cluster.queue.reservations().reserved().nodes()).containsExactly("h-1");
    }

    @Test
    void aNewClaimantDoesNotWaitForATaskThatIsOverdue() {
        borrowers(2);
        cluster.hang("b0");
        cluster.cluster.apply(Envelope.newBuilder()
                .setCancelJob(CancelJob.newBuilder().setTenant("guest").setJob("b0")));
        cluster.pass(2 * MINUTE);

        cluster.run(job("owner", "claimant", 1, 4, 0));

        assertThat(cluster.runningNames()).containsExactly("claimant");
    }

    @Test
    void aStopThatIsOverdueDoesNotHideAMinimumRunTime() {
        cluster.minimumRunTime(HOUR);
        borrowers(2);
        cluster.hang("b0");
        cluster.cluster.apply(Envelope.newBuilder()
                .setCancelJob(CancelJob.newBuilder().setTenant("guest").setJob("b0")));
        cluster.pass(2 * MINUTE);
        cluster.run(job("owner", "claimant", 1, 4, 0));

        assertThat(Explainer.explain(cluster.snapshot("claimant"), cluster.live("claimant"))
                        .getReason())
                .contains("it cannot preempt until 2027-01-15T09:00:01Z");
    }

    @Test
    void theExplanationNamesTheVictimAndItsNode() {
        borrowers(1);
        cluster.hang("b0");
        cluster.run(job("owner", "claimant", 1, 4, 0));

        JobExplanation explanation = Explainer.explain(cluster.snapshot("claimant"), cluster.live("claimant"));

        assertThat(explanation.getReason()).startsWith("the stop of job b0 on node h-0, due by 2027-01-15T08:00:06Z");
    }

    @Test
    void noStartIsExpectedFromAStopThatIsOverdue() {
        borrowers(2);
        cluster.hang("b1");
        cluster.run(job("owner", "claimant", 1, 4, 0));
        cluster.pass(2 * MINUTE);

        JobExplanation explanation = Explainer.explain(cluster.snapshot("b0"), cluster.live("b0"));

        assertThat(explanation.getExpectedStartMillis()).isZero();
        assertThat(explanation.getWaitsForList()).singleElement().asString().contains("the stop of job b1 on node");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aJobWithinItsGuaranteePassesItsTenantsReservationThatBorrows(int priorityOfTheLargeJob) {
        cluster.nodes(4, "h", 4).tenant("owner", tenant -> tenant.setGuaranteed(devices("gpu", 8)));
        IntStream.range(0, 4).forEach(at -> cluster.run(job("guest", "b" + at, 1, 4, 11 * HOUR)));
        Job.Builder large = job("owner", "large", 4, 4, HOUR);
        large.getSpecBuilder().setPriority(priorityOfTheLargeJob);
        cluster.run(large);
        cluster.pass(MINUTE);
        assertThat(cluster.queue.reservations().uids())
                .containsExactly(cluster.live("large").getUid());

        cluster.run(job("owner", "guaranteed", 2, 4, 20 * HOUR));
        cluster.pass(SECOND);

        assertThat(cluster.runningNames()).contains("guaranteed");
        assertThat(victims()).hasSize(2);
    }
}
