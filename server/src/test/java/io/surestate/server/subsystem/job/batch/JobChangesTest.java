package io.surestate.server.subsystem.job.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.EndCause;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TaskSignal;
import io.surestate.api.v1.TenantLimits;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutTenant;
import io.surestate.log.v1.RequeueJob;
import io.surestate.log.v1.SignalJob;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Updates, requeues and signals, with the leader's scheduler and job controller. */
class JobChangesTest {
    private static final long MINUTE = 60_000;

    private BatchCluster cluster = new BatchCluster().node("n1", 2);

    @AfterEach
    void consistent() {
        cluster.assertConsistent();
    }

    private String run(Envelope.Builder command) {
        return cluster.run(command).getRejected().getMessage();
    }

    private String amend(String job, AmendJob.Builder command) {
        return run(
                Envelope.newBuilder().setAmendJob(command.setTenant("default").setJob(job)));
    }

    private String limit(String job, long minutes, boolean admin) {
        return amend(
                job, AmendJob.newBuilder().setTimeLimitMillis(minutes * MINUTE).setMayExtend(admin));
    }

    private String requeue(String job, boolean hold) {
        return run(Envelope.newBuilder()
                .setRequeueJob(
                        RequeueJob.newBuilder().setTenant("default").setJob(job).setHold(hold)));
    }

    private String signal(String job) {
        return run(Envelope.newBuilder()
                .setSignalJob(
                        SignalJob.newBuilder().setTenant("default").setJob(job).setNumber(10)));
    }

    private void submit(String name, long minutes, int tasks) {
        cluster.submit(
                name,
                spec -> spec.setTimeLimitMillis(minutes * MINUTE)
                        .getGroupsBuilder(0)
                        .setCount(tasks));
    }

    private void submitArray() {
        cluster.submit(
                "a", spec -> spec.setTimeLimitMillis(MINUTE).getArrayBuilder().setIndices("0-199"));
    }

    @ParameterizedTest
    @CsvSource({"0", "2", "60"})
    void aNewLimitCountsFromThePlacement(long before) {
        submit("a", before, 1);
        cluster.advanceSeconds(60);

        assertThat(limit("a", 3, true)).isEmpty();

        cluster.advanceSeconds(110);
        assertThat(cluster.phase("a")).isEqualTo("RUNNING");
        cluster.advanceSeconds(20);
        assertThat(cluster.job("a").getStatus().getEndCause()).isEqualTo(EndCause.END_CAUSE_TIME_LIMIT);
    }

    @Test
    void aJumpOfTheWallClockIsNoRunTime() {
        submit("a", 0, 1);
        cluster.server.jumpWall(3_600_000);
        cluster.advanceSeconds(5);

        assertThat(limit("a", 3, true)).isEmpty();

        cluster.advanceSeconds(5);
        assertThat(cluster.phase("a")).isEqualTo("RUNNING");
    }

    @Test
    void onlyAnAdminExtendsAJobThatHasStarted() {
        submit("a", 2, 2);
        submit("waits", 2, 1);

        assertThat(limit("a", 3, false)).contains("only an admin");
        assertThat(limit("a", 0, false)).contains("only an admin");
        assertThat(limit("a", 1, false) + limit("waits", 3, false) + limit("a", 0, true))
                .isEmpty();

        cluster.advanceSeconds(200);
        assertThat(cluster.running()).containsExactly("a");
    }

    @Test
    void aChangedLimitMovesTheBackfillReservation() {
        submit("running", 10, 1);
        submit("head", 1, 2);
        amend("head", AmendJob.newBuilder().setPriority(1));
        submit("filler", 30, 1);
        assertThat(cluster.running()).containsExactly("running");

        limit("running", 60, true);

        assertThat(cluster.running()).containsExactly("running", "filler");
    }

    @Test
    void aRaisedPriorityGoesFirst() {
        List.of("running", "first", "second").forEach(name -> submit(name, 1, 2));

        amend("second", AmendJob.newBuilder().setPriority(1));
        cluster.succeed("running");

        assertThat(cluster.running()).containsExactly("second");
    }

    @Test
    void tenantLimitsAndDeadlinesHoldForChanges() {
        run(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setCreate(true)
                        .setTenant(TenantUpdate.newBuilder()
                                .setName("default")
                                .setLimits(TenantLimits.newBuilder()
                                        .setMaxPriority(5)
                                        .setMaxTimeLimitMillis(60 * MINUTE)))));
        cluster.submit(
                "a", spec -> spec.setHeld(true).setTimeLimitMillis(MINUTE).setDeadlineMillis(cluster.inSeconds(600)));
        Job before = cluster.job("a");

        assertThat(amend("a", AmendJob.newBuilder().setHeld(false).setPriority(6)))
                .contains("maxPriority");
        assertThat(limit("a", 61, true)).contains("maxTimeLimit");
        assertThat(limit("a", 0, true)).contains("maxTimeLimit");
        assertThat(limit("a", 11, true)).contains("deadline");
        assertThat(cluster.job("a")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"8,FAILED", "9,PENDING"})
    void aLongerLimitMustFitTheDeadlineOfElementsThatWait(int level, String phase) {
        cluster = new BatchCluster(level).node("n1", 2);
        cluster.submit(
                "a",
                spec -> spec.setTimeLimitMillis(MINUTE)
                        .setDeadlineMillis(cluster.inSeconds(600))
                        .getArrayBuilder()
                        .setIndices("0-2"));
        assertThat(cluster.job("a").getStatus().getArray().getQueued()).isEmpty();

        assertThat(limit("a", 11, false).contains("deadline")).isEqualTo(level == 9);
        cluster.advanceSeconds(1);
        assertThat(cluster.phase("a_2")).isEqualTo(phase);
    }

    @ParameterizedTest
    @CsvSource({"8,RUNNING", "9,PENDING"})
    void aHoldKeepsANominatedJobFromStarting(int level, String phase) {
        cluster = new BatchCluster(level).node("n1", 2);
        run(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setCreate(true)
                        .setTenant(TenantUpdate.newBuilder().setName("default").setPreemptLowerPriority(true))));
        submit("victim", 0, 2);
        cluster.stopsTasks(false);
        cluster.submit("urgent", spec -> spec.setPriority(10));
        cluster.advanceSeconds(600);
        assertThat(cluster.phase("urgent")).isEqualTo("NOMINATED");

        assertThat(requeue("urgent", true)).isEmpty();
        cluster.stopsTasks(true);
        cluster.advanceSeconds(60);

        assertThat(cluster.phase("urgent")).isEqualTo(phase);
    }

    @Test
    void requeuedAndReleasedElementsKeepToTheThrottleAndSatisfyNoDependency() {
        cluster.submit("a", spec -> spec.getArrayBuilder().setIndices("0-3").setMaxRunning(1));
        cluster.submit("next", spec -> spec.getDependenciesBuilder().addAfterAny("a_0"));

        requeue("a", true);
        assertThat(cluster.running()).isEmpty();
        amend("a", AmendJob.newBuilder().setHeld(false));

        assertThat(cluster.running()).containsExactly("a_0");
    }

    @Test
    void aUserExtendsTheElementsThatHaveNotStarted() {
        submitArray();

        assertThat(limit("a", 5, false)).isEmpty();

        assertThat(Stream.of("a_0", "a_2", "a_199")
                        .map(name -> cluster.job(name).getSpec().getTimeLimitMillis()))
                .containsExactly(MINUTE, 5 * MINUTE, 5 * MINUTE);
    }

    @Test
    void aRequeueIsNoFailureAndRenewsTheLimit() {
        submit("a", 1, 2);
        cluster.advanceSeconds(50);

        assertThat(requeue("a", false)).isEmpty();
        cluster.advanceSeconds(50);

        assertThat(cluster.job("a").getStatus())
                .extracting(JobStatus::getPhase, JobStatus::getAttempt, JobStatus::getFailures, JobStatus::getRequeues)
                .containsExactly(JobPhase.JOB_PHASE_RUNNING, 2, 0, 1);
        requeue("a", true);
        requeue("a", false);
        assertThat(cluster.phase("a")).isEqualTo("PENDING");
        assertThat(cluster.job("a").getStatus().getRequeues()).isEqualTo(2);
    }

    @Test
    void theGracePeriodOfATimeLimitAllowsARequeueButThatOfACancelDoesNot() {
        submit("late", 1, 1);
        submit("cancelled", 0, 1);
        cluster.stopsTasks(false);
        cluster.advanceSeconds(61);
        cluster.cancel("cancelled");
        assertThat(cluster.phase("late")).isEqualTo("FAILING");

        assertThat(requeue("late", false)).isEmpty();
        assertThat(requeue("cancelled", false)).contains("not ending");
        cluster.stopsTasks(true);
        cluster.succeed("late");

        assertThat(cluster.phase("late")).isEqualTo("SUCCEEDED");
        assertThat(cluster.job("late").getStatus().getEndCause()).isEqualTo(EndCause.END_CAUSE_UNSPECIFIED);
    }

    @Test
    void requeuesAreBounded() {
        submit("a", 0, 1);
        for (int done = 0; done < JobLimits.REQUEUES_MAX; done++) {
            assertThat(requeue("a", false)).isEmpty();
        }

        assertThat(requeue("a", false)).contains("requeues");
    }

    @Test
    void anArrayPassesSignalsAndRequeuesToItsRunningElements() {
        submitArray();

        IntStream.range(0, 10).forEach(time -> signal("a"));

        assertThat(cluster.tasks("a_1").get(0).getSignalsList())
                .extracting(TaskSignal::getSequence)
                .containsExactly(3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
        assertThat(signal("a_2")).contains("running tasks");

        requeue("a", false);

        assertThat(Stream.of("a_0", "a_1", "a_2")
                        .map(name -> cluster.job(name).getStatus().getRequeues()))
                .containsExactly(1, 1, 0);
        assertThat(cluster.tasks("a_1").get(0).getSignalsList()).isEmpty();
    }

    @Test
    void whatAnOldAgentWouldIgnoreIsRefused() {
        cluster = new BatchCluster().node("old", 2);
        submit("plain", 9, 1);
        cluster.submit(
                "warned",
                spec -> spec.setTimeLimitMillis(9 * MINUTE)
                        .getTimeLimitSignalBuilder()
                        .setSignal("SIGUSR1"));

        cluster.node("old", 2, "0.1.0");
        assertThat(signal("plain")).contains("node old");
        assertThat(limit("warned", 5, true)).contains("node old");
        assertThat(limit("plain", 5, true) + requeue("warned", false)).isEmpty();
    }

    @Test
    void changesNeedTheirFeatureLevel() {
        cluster = new BatchCluster(FeatureLevels.JOB_CHANGES - 1).node("n1", 2);
        submit("a", 9, 1);

        assertThat(List.of(limit("a", 5, true), requeue("a", false), signal("a")))
                .allSatisfy(message -> assertThat(message).startsWith("feature level"));
    }
}
