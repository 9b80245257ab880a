package io.surestate.scheduler.cluster.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Names;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.learning.JobKind;
import io.surestate.scheduler.queue.RunHistory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Run times and recurring jobs go by the same kinds as sizes and types. */
class JobFactsTest {
    private static final long LIMIT_MILLIS = 1_000_000;

    private static Job job(String label, String... command) {
        Job.Builder job = Job.newBuilder().setTenant("a");
        job.getStatusBuilder().setAllocatedMillis(1).setStartedMillis(1);
        JobSpec.Builder spec =
                job.getSpecBuilder().setScheduler(Names.SCHEDULER_DEFAULT).setTimeLimitMillis(LIMIT_MILLIS);
        spec.addGroupsBuilder().setCount(1).addAllCommand(List.of(command));
        if (!label.isEmpty()) {
            spec.addLabelsBuilder().setKey(JobKind.LABEL).setValue(label);
        }
        return job.build();
    }

    private static void learn(RunHistory history, Job job, long ranMillis) {
        for (int run = 0; run < 3; run++) {
            history.ended(JobFacts.queued(0, job, Quantities.ZERO), ranMillis);
        }
    }

    @Test
    void theLabelDecidesWhichRunTimesPredictAJob() {
        RunHistory history = new RunHistory();
        learn(history, job("short", "train"), LIMIT_MILLIS / 8);
        learn(history, job("long", "train"), LIMIT_MILLIS / 2);

        assertThat(JobFacts.predict(history, job("short", "other"))).hasValue(LIMIT_MILLIS / 8);
        assertThat(JobFacts.predict(history, job("long", "other"))).hasValue(LIMIT_MILLIS / 2);
    }

    @Test
    void theLabelAndTheScriptDecideWhichRunsRecur() {
        assertThat(recurringKind(job("nightly", "backup")))
                .isEqualTo(recurringKind(job("nightly", "archive")))
                .isNotEqualTo(recurringKind(job("weekly", "backup")));
        assertThat(recurringKind(job("", "sh", "-c", "backup")))
                .isNotEqualTo(recurringKind(job("", "sh", "-c", "train")));
    }

    private static int recurringKind(Job job) {
        return JobArrivals.of(job).orElseThrow().kind();
    }
}
