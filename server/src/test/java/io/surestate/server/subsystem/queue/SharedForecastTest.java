package io.surestate.server.subsystem.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.QueueEntry;
import io.surestate.api.v1.StartBasis;
import io.surestate.api.v1.WaitCode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.SubmitJob;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.subsystem.job.JobAdmission;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One node with two cores is taken for an hour, and one job waits. */
class SharedForecastTest extends QueueFixture {
    private static final long HOUR_MILLIS = 3_600_000;

    @BeforeEach
    void fill() {
        cluster.node("n1", 2);
        submit("running", 2, 0);
        submit("first", 2, 0);
    }

    private Job submit(String name, int cores, int priority) {
        return cluster.submit(
                name,
                spec -> spec.setTimeLimitMillis(HOUR_MILLIS)
                        .setPriority(priority)
                        .getGroupsBuilder(0)
                        .getResourcesBuilder()
                        .setCpuMillicores(1_000L * cores));
    }

    private CompletableFuture<GetQueueResponse> queue() {
        return queries.queue(
                cluster.view(),
                GetQueueRequest.newBuilder().setLimit(20).setAllowPartial(true).build());
    }

    private CompletableFuture<GetQueueResponse> byDefault() {
        return queries.queue(
                cluster.view(), GetQueueRequest.newBuilder().setLimit(20).build());
    }

    private CompletableFuture<JobExplanation> explain(String name) {
        return queries.explain(cluster.view(), cluster.job(name), true);
    }

    private static List<String> names(GetQueueResponse queue) {
        return queue.getJobsList().stream().map(QueueEntry::getName).toList();
    }

    private SharedForecast shared() {
        return new SharedForecast(
                new QueueSnapshots(
                        cluster.server.core().controllerContext(),
                        cluster.server.core().scheduling(),
                        this),
                this,
                true);
    }

    /** Makes the cluster large, and leaves a forecast that took so long that the next must wait. */
    private void makeForecastsSlow() {
        for (int job = 0; job < SharedForecast.SMALL_CLUSTER_MAX; job++) {
            Job.Builder held = LoneServer.job("held" + job, 1, 1_000).toBuilder();
            held.getSpecBuilder().setHeld(true);
            SubmitJob.Builder submit =
                    SubmitJob.newBuilder().setJob(JobAdmission.admit(held.build(), "default", "anonymous"));
            var _ = cluster.server
                    .core()
                    .commit()
                    .submit(Envelope.newBuilder().setSubmitJob(submit).build());
        }
        cluster.server.settle();
        cpuNanosPerReading = TimeUnit.MILLISECONDS.toNanos(300);
        answer(queue());
        cpuNanosPerReading = 0;
        run(1_000);
    }

    @Test
    void aReaderOfASmallClusterSeesTheJobThatItHasJustSubmitted() {
        answer(queue());
        submit("second", 2, 0);

        GetQueueResponse queue = answer(queue());

        assertThat(names(queue)).containsExactly("first", "second");
        assertThat(queue.getForecastAgeMillis()).isZero();
        assertThat(queue.getJobs(1).getStartBasis()).isEqualTo(StartBasis.START_BASIS_SIMULATED);
        assertThat(queue.getJobs(1).getExpectedStartMillis() - queue.getJobs(0).getExpectedStartMillis())
                .isEqualTo(HOUR_MILLIS);
    }

    @Test
    void anOldForecastPromisesNoStartToAJobThatNoHardwareCanRun() {
        cluster.node("large", 4);
        submit("filler", 4, 5);
        cluster.submit(
                "wide",
                spec -> spec.setTimeLimitMillis(HOUR_MILLIS)
                        .getGroupsBuilder(0)
                        .getResourcesBuilder()
                        .setCpuMillicores(4_000));
        makeForecastsSlow();
        assertThat(answer(queue()).getJobs(1).getExpectedStartMillis()).isPositive();

        cluster.node("large", 2);

        GetQueueResponse queue = answer(queue());
        QueueEntry wide = queue.getJobs(1);
        assertThat(queue.getForecastAgeMillis()).isPositive();
        assertThat(wide.getWaitReason().getCode()).isEqualTo(WaitCode.WAIT_CODE_INFEASIBLE);
        assertThat(wide.getExpectedStartMillis()).isZero();
    }

    @Test
    void aJobIsExpectedAfterTheElementsThatAreNoJobsYet() {
        cluster.submit("sweep", spec -> {
            spec.setTimeLimitMillis(HOUR_MILLIS)
                    .setPriority(5)
                    .getArrayBuilder()
                    .setIndices("0-2");
            spec.getGroupsBuilder(0).getResourcesBuilder().setCpuMillicores(2_000);
        });

        GetQueueResponse queue = answer(queue());

        assertThat(names(queue)).containsExactly("sweep_0", "first");
        assertThat(queue.getJobs(1).getExpectedStartMillis() - queue.getJobs(0).getExpectedStartMillis())
                .isEqualTo(3 * HOUR_MILLIS);
    }

    @Test
    void fiftyReadersShareOneForecastWhichIsDroppedOnceNobodyAsks() {
        SharedForecast shared = shared();

        List<CompletableFuture<SharedForecast.Answer>> readers = Stream.generate(
                        () -> shared.get(cluster.server.state()))
                .limit(50)
                .toList();

        assertThat(readers.stream().map(reader -> answer(reader).forecast()).distinct())
                .hasSize(1);
        assertThat(shared.get(cluster.server.state())).isDone();
        run(60_000);
        assertThat(isIdle()).isTrue();
        cluster.server.holdScheduler();
        CompletableFuture<SharedForecast.Answer> later = shared.get(cluster.server.state());
        run(5_000);
        assertThat(answer(later).forecast()).isNotSameAs(readers.get(0).join().forecast());
    }

    @Test
    void renewalsTakeAFifthOfACoreHoweverOftenTheQueueChanges() {
        SharedForecast shared = shared();
        Set<CachedForecast> forecasts = new HashSet<>();
        cpuNanosPerReading = TimeUnit.MILLISECONDS.toNanos(30);
        int seconds = 30;

        for (int round = 0; round < 2 * seconds; round++) {
            cluster.cancel(submit("passing", 2, 0).getName());
            var _ = shared.get(cluster.server.state()).thenAccept(answer -> forecasts.add(answer.forecast()));
            run(500);
        }

        // The first two seconds of processor time are on credit.
        assertThat(TimeUnit.NANOSECONDS.toSeconds(cpuNanos())).isBetween(seconds / 10L, seconds / 5L + 2);
        assertThat(forecasts).hasSizeBetween(10, seconds + 10);
    }

    @Test
    void aLargeClusterAnswersAtOnceFromTheOlderForecastAndSaysSo() {
        submit("gone", 2, 0);
        makeForecastsSlow();
        cluster.cancel("gone");
        submit("second", 2, 0);

        CompletableFuture<GetQueueResponse> old = queue();

        assertThat(old).isDone();
        assertThat(old.join().getJobsList())
                .extracting(QueueEntry::getName, QueueEntry::getStartBasis)
                .containsExactly(
                        tuple("first", StartBasis.START_BASIS_SIMULATED),
                        tuple("second", StartBasis.START_BASIS_UNSPECIFIED));
        assertThat(old.join().getForecastAgeMillis()).isEqualTo(1_000);
        run(10_000);
        assertThat(names(answer(queue()))).containsExactly("first", "second");
    }

    @Test
    void theDefaultAnswerHasThePresentOrderAndEveryReasonWithoutARest() {
        makeForecastsSlow();
        submit("urgent", 2, 5);
        assertThat(answer(queue()).getForecastAgeMillis()).isPositive();
        cpuNanosPerReading = TimeUnit.SECONDS.toNanos(1);

        CompletableFuture<GetQueueResponse> queue = byDefault();

        assertThat(names(answer(queue))).containsExactly("urgent", "first");
        assertThat(queue.join().getForecastAgeMillis()).isZero();
        assertThat(queue.join().getJobsList())
                .allMatch(job -> job.getWaitReason().getCode() == WaitCode.WAIT_CODE_RESOURCES
                        && !job.getReason().isEmpty());
    }

    @Test
    void defaultAnswersLeaveNoDebtToOtherReaders() {
        makeForecastsSlow();
        cpuNanosPerReading = TimeUnit.MILLISECONDS.toNanos(300);
        for (int round = 0; round < 10; round++) {
            cluster.cancel(submit("passing", 2, 0).getName());
            answer(byDefault());
        }
        submit("urgent", 2, 5);

        answer(queue());
        run(20_000);

        assertThat(names(answer(queue()))).containsExactly("urgent", "first");
    }

    @Test
    void aSlowSimulationEndsInTimeForADefaultAnswer() {
        submit("second", 2, 0);
        nanosPerReading = SharedForecast.PRESENT_WAIT_NANOS;

        CompletableFuture<GetQueueResponse> queue = byDefault();
        run(60_000);

        assertThat(answer(queue).getJobs(1).getStartBasis()).isEqualTo(StartBasis.START_BASIS_EXTRAPOLATED);
    }

    @Test
    void tenantsAndCountsDoNotWaitForASlowForecast() {
        makeForecastsSlow();
        submit("second", 2, 0);

        GetQueueResponse counts = answer(queries.queue(
                cluster.view(), GetQueueRequest.newBuilder().setLimit(0).build()));

        assertThat(counts.getPendingJobs()).isEqualTo(2);
        assertThat(counts.getForecastAgeMillis()).isZero();
    }

    @Test
    void aReaderOfASmallClusterDoesNotWaitForAForecastThatWouldComeTooLate() {
        cpuNanosPerReading = SharedForecast.LONG_WAIT_NANOS;
        answer(queue());
        cpuNanosPerReading = 0;
        submit("second", 2, 0);

        assertThat(queue()).isCompletedWithValueMatching(queue -> queue.getForecastAgeMillis() > 0);
        assertThat(names(answer(byDefault()))).containsExactly("first", "second");
    }

    @Test
    void jobsThatAreNewerThanTheForecastAreExplained() {
        makeForecastsSlow();
        submit("urgent", 2, 5);
        submit("huge", 3, 0);
        cluster.submit(
                "after",
                spec -> spec.getDependenciesBuilder()
                        .addAfterOk(cluster.job("urgent").getUid()));
        Job draft = JobAdmission.admit(LoneServer.job("draft", 1, 1_000), "default", "anonymous");

        JobExplanation urgent = explain("urgent").getNow(JobExplanation.getDefaultInstance());
        JobExplanation huge = explain("huge").join();
        JobExplanation after = explain("after").join();
        JobExplanation drafted =
                queries.explainDraft(cluster.view(), draft, true).join();

        assertThat(urgent.getForecastAgeMillis()).isEqualTo(1_000);
        assertThat(urgent.getPosition()).isEqualTo(1);
        assertThat(urgent.getBindingConstraint()).isEqualTo("cpu");
        assertThat(urgent.getStartBasis()).isEqualTo(StartBasis.START_BASIS_EXTRAPOLATED);
        assertThat(huge.getWaitsForList()).containsExactly("new hardware: it does not fit the empty cluster");
        assertThat(after.getReason()).contains("urgent");
        assertThat(after.getExpectedStartMillis()).isZero();
        assertThat(drafted.getPosition()).isEqualTo(2);
    }

    @Test
    void anExplanationIsOfThePresentUnlessAnOlderOneIsAllowed() {
        makeForecastsSlow();
        submit("urgent", 2, 5);

        JobExplanation first = answer(queries.explain(cluster.view(), cluster.job("first"), false));

        assertThat(first.getForecastAgeMillis()).isZero();
        assertThat(first.getPosition()).isEqualTo(2);
    }

    @Test
    void aRunningGangIsToldWhyItDoesNotGrow() {
        cluster.node("n2", 1);
        cluster.submit(
                "elastic",
                spec -> spec.setPriority(5).getGroupsBuilder(0).setCount(2).setMinCount(1));

        assertThat(answer(explain("elastic")).getReason())
                .startsWith("nothing: it is RUNNING; more tasks: nothing fits");
        assertThat(answer(explain("running")).getReason()).isEqualTo("nothing: it is RUNNING");
    }

    @Test
    void anExplanationDoesNotDependOnThoseBeforeIt() {
        submit("urgent", 2, 5);
        submit("small", 1, 0);
        JobExplanation alone = answer(explain("first"));
        run(60_000);

        answer(explain("urgent"));
        answer(explain("small"));

        assertThat(answer(explain("first"))).isEqualTo(alone);
    }

    @Test
    void answersComeWhileTheSchedulerIsInALongPass() {
        cluster.server.holdScheduler();
        submit("second", 2, 0);

        CompletableFuture<GetQueueResponse> queue = queue();
        run(1_000);

        assertThat(names(answer(queue))).containsExactly("first", "second");
        submit("third", 2, 0);
        assertThat(answer(explain("third")).getPosition()).isEqualTo(3);
    }

    @Test
    void aReaderCanDoWithoutTheTextsOfReasons() {
        QueueEntry entry = answer(queries.queue(
                        cluster.view(),
                        GetQueueRequest.newBuilder()
                                .setLimit(20)
                                .setOmitReasons(true)
                                .build()))
                .getJobs(0);

        assertThat(entry.getReason()).isEmpty();
        assertThat(entry.getWaitReason().getCode()).isEqualTo(WaitCode.WAIT_CODE_RESOURCES);
        assertThat(answer(queue()).getJobs(0).getReason()).contains("0 of 1");
    }
}
