package io.surestate.bench.job;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.WatchEvent;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.StallTimeout;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class JobProgressTest {
    private static final StallTimeout SHORT = new StallTimeout(Duration.ofMillis(20));

    private final JobProgress progress = new JobProgress("load", 8, name -> "PENDING", SHORT);

    @Test
    void saysWhichJobsAreMissingWhenNothingChangesAnyMore() {
        see(0, JobPhase.JOB_PHASE_RUNNING);
        see(2, JobPhase.JOB_PHASE_PENDING);
        assertThatThrownBy(progress::awaitAllocated)
                .isInstanceOf(BenchmarkFailed.class)
                .hasMessageEndingWith("7 of 8 jobs without an allocation: load-1 (PENDING), load-2 (PENDING),"
                        + " load-3 (PENDING), load-4 (PENDING), load-5 (PENDING) and 2 more");
        remove(0);
        assertThatThrownBy(progress::awaitFinished).hasMessageContaining("7 of 8 jobs not finished: load-1 (PENDING)");
    }

    @Test
    void isDoneWhenEveryJobWasSeenToRunAndEnd() throws InterruptedException {
        for (int job = 0; job < 8; job++) {
            see(job, JobPhase.JOB_PHASE_RUNNING);
            see(job, job == 3 ? JobPhase.JOB_PHASE_FAILED : JobPhase.JOB_PHASE_SUCCEEDED);
            remove(job);
        }
        progress.awaitAllocated();
        progress.awaitFinished();
    }

    @Test
    void jobsOfOtherRunsDoNotCount() {
        take(WatchEvent.newBuilder()
                .setJob(Job.newBuilder().setName("warm-0").setUid("w").setStatus(status(JobPhase.JOB_PHASE_RUNNING))));
        take(WatchEvent.newBuilder().setJobRemoved("w"));
        assertThatThrownBy(progress::awaitFinished).hasMessageContaining("8 of 8 jobs");
    }

    private void see(int number, JobPhase phase) {
        take(WatchEvent.newBuilder()
                .setJob(Job.newBuilder()
                        .setName(progress.name(number))
                        .setUid("uid-" + number)
                        .setStatus(status(phase))));
    }

    private static JobStatus status(JobPhase phase) {
        return JobStatus.newBuilder().setPhase(phase).build();
    }

    private void remove(int number) {
        take(WatchEvent.newBuilder().setJobRemoved("uid-" + number));
    }

    private void take(WatchEvent.Builder event) {
        progress.take(event.build());
    }
}
