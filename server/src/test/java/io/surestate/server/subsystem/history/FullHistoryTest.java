package io.surestate.server.subsystem.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.HistoryMarks;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.SetHistoryLimits;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.subsystem.job.batch.JobResolver;
import io.surestate.statemachine.StateView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills a history of 1Mi with jobs that end a minute apart. */
@Tag("slow")
class FullHistoryTest {
    private final BatchCluster cluster = new BatchCluster().node("n", 8);
    private int jobs;

    FullHistoryTest() {
        limit(true);
    }

    private void limit(boolean detailsFirst) {
        cluster.run(Envelope.newBuilder()
                .setSetHistoryLimits(SetHistoryLimits.newBuilder()
                        .setLimits(HistoryLimits.newBuilder()
                                .setBytes(LogLimits.HISTORY_BYTES_MIN)
                                .setDetailsFirst(detailsFirst))));
    }

    /** Only the details of a job are large, or else its record is too. */
    private void finish(int count, boolean largeRecords) {
        for (int i = 0; i < count; i++) {
            String name = "job-" + jobs++;
            cluster.submit(name, spec -> {
                spec.getGroupsBuilder(0).addEnvBuilder().setName("MODULES").setValue("x".repeat(30_000));
                spec.addAnnotationsBuilder().setKey("note").setValue(largeRecords ? "x".repeat(15_000) : "");
            });
            cluster.advanceSeconds(1);
            cluster.succeed(name);
            cluster.advanceSeconds(59);
        }
    }

    private Optional<Job> finished(String name) {
        return cluster.view().history().latest("default", name);
    }

    private void assertCountIsTrue() {
        assertThat(cluster.view().state().meta().getHistoryBytes())
                .isLessThanOrEqualTo(LogLimits.HISTORY_BYTES_MIN)
                .isEqualTo(cluster.view().history().records().bytesBefore(Long.MAX_VALUE));
    }

    @Test
    void theOldestDetailsGoFirst() {
        finish(20, false);
        StateView older = cluster.view();
        finish(80, false);

        Job first = finished("job-0").orElseThrow();
        assertThat(first.getDetailsPurged()).isTrue();
        assertThat(first.getSpec().getGroups(0).getEnvList()).isEmpty();
        assertThat(first.getStatus().getPhase()).isEqualTo(JobPhase.JOB_PHASE_SUCCEEDED);
        assertThat(older.history().job(first.getUid())).isPresent();
        assertThat(finished("job-75").orElseThrow().getSpec().getGroups(0).getEnvList())
                .hasSize(1);
        assertThat(cluster.view().state().meta().getHistoryMarks().getPurgedMillis())
                .isZero();
        assertCountIsTrue();
    }

    @Test
    void eventsLoseOnlyTheMessagesThatCountTasks() {
        String uid = cluster.submit("failing", spec -> spec.getGroupsBuilder(0).addCommand("x".repeat(1_000)))
                .getUid();
        cluster.fail("failing");
        List<JobEvent> before = cluster.view().history().events(uid, 0, 100);
        long bytes = cluster.view().history().records().bytesOf(cluster.job("failing"), 100);

        finish(50, false);

        List<JobEvent> after = cluster.view().history().events(uid, 0, 100);
        assertThat(after.subList(3, after.size()))
                .isEqualTo(before.subList(3, before.size()))
                .anyMatch(event -> !event.getMessage().isEmpty());
        assertThat(after.subList(0, 3))
                .isEqualTo(before.stream()
                        .limit(3)
                        .map(event -> event.toBuilder().clearMessage().build())
                        .toList());
        assertThat(cluster.view().history().records().bytesOf(cluster.job("failing"), 100))
                .isLessThan(bytes - 1_000 - (long) before.size() * uid.length());
        assertCountIsTrue();
    }

    @Test
    void jobsStayWholeUntilTheOperatorChoosesOtherwise() {
        limit(false);
        finish(50, false);

        assertThat(cluster.view().history().jobsBefore("", 1_000))
                .hasSizeBetween(30, 35)
                .noneMatch(Job::getDetailsPurged);
        assertThat(finished("job-0")).isEmpty();

        limit(true);
        finish(20, false);

        assertThat(finished("job-25").orElseThrow().getDetailsPurged()).isTrue();
        assertCountIsTrue();
    }

    @Test
    void theNewestJobsKeepTheirDetailsWhenRecordsFillTheHistory() {
        finish(120, true);

        HistoryMarks marks = cluster.view().state().meta().getHistoryMarks();
        List<Job> left = cluster.view().history().jobsBefore("", 1_000);
        assertThat(left).hasSizeBetween(55, 68);
        assertThat(left.get(0).getDetailsPurged()).isFalse();
        assertThat(left)
                .allMatch(job -> job.getStatus().getFinishedMillis() > marks.getPurgedMillis()
                        && job.getUid().compareTo(marks.getPurgedId()) > 0);
        assertThat(left)
                .allMatch(job ->
                        job.getDetailsPurged() == job.getStatus().getFinishedMillis() <= marks.getTrimmedMillis());
        assertCountIsTrue();
    }

    @Test
    void jobsThatLiveJobsDependOnStay() {
        cluster.submit("array", spec -> spec.getArrayBuilder().setIndices("0-1"));
        cluster.succeed("array_0");
        cluster.fail("array_1");
        finish(2, true);
        cluster.submit("delayed", spec -> spec.getDependenciesBuilder().addAfter("job-0+150"));
        cluster.submit("pairs", spec -> {
            spec.setHeld(true).getArrayBuilder().setIndices("0-1");
            spec.getDependenciesBuilder().addAfterCorresponding("array");
        });

        finish(100, true);
        assertThat(finished("job-1")).isEmpty();
        assertThat(Stream.of("job-0", "array", "array_0", "array_1").map(this::finished))
                .allMatch(Optional::isPresent);
        assertThat(cluster.phase("delayed")).contains("PENDING");

        finish(55, true);
        assertThat(cluster.phase("delayed")).contains("RUNNING");
        cluster.succeed("delayed");
        finish(5, true);
        assertThat(finished("job-0")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongJobOutlastsThoseThatEndedBeforeItsLastRelease(boolean cancelledByForce) {
        limit(false);
        cluster.submit("long", spec -> {});
        cluster.submit("array", spec -> spec.getArrayBuilder().setIndices("0-1"));
        cluster.succeed("array_1");
        List<Task> tasks = cluster.tasks("long");
        if (cancelledByForce) {
            cluster.run(Envelope.newBuilder()
                    .setCancelJob(CancelJob.newBuilder()
                            .setTenant("default")
                            .setJob("long")
                            .setForce(true)));
        }
        finish(30, false);
        cluster.report(tasks, report -> report.setState(TaskState.TASK_STATE_SUCCEEDED));
        cluster.succeed("array_0");
        finish(15, false);

        assertThat(Stream.of("array_1", "job-5").map(this::finished)).allMatch(Optional::isEmpty);
        assertThat(Stream.of("long", "array", "array_0").map(this::finished)).allMatch(Optional::isPresent);
        assertThat(cluster.view().state().meta().getHistoryMarks().getPurgedMillis())
                .isLessThan(finished("job-20").orElseThrow().getCreatedMillis());

        finish(25, false);
        assertThat(Stream.of("long", "array", "array_0").map(this::finished)).allMatch(Optional::isEmpty);
        assertCountIsTrue();
    }

    @Test
    void aPurgedElementThatSucceededIsNotShownAsCancelled() {
        limit(false);
        cluster.submit("array", spec -> spec.getArrayBuilder().setIndices("0-2").setMaxRunning(1));
        cluster.succeed("array_0");
        finish(40, false);
        cluster.cancel("array");

        assertThat(new JobResolver(cluster.view(), "default").find("array_0")).isEmpty();
        assertThat(cluster.phase("array_2")).isEqualTo("CANCELLED");
    }
}
