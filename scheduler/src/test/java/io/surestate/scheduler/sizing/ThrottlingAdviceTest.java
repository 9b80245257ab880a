package io.surestate.scheduler.sizing;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.SizeReport;
import io.surestate.api.v1.Task;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThrottlingAdviceTest {
    private static final SizeLimits ROOMY = new SizeLimits() {
        @Override
        public boolean fits(Job job) {
            return true;
        }

        @Override
        public long memoryCeiling(Job job) {
            return Long.MAX_VALUE;
        }

        @Override
        public long deviceMemoryBytes(DeviceKind kind) {
            return 0;
        }
    };

    /** Each job runs for 100 s. */
    @ParameterizedTest
    @CsvSource({
        "100, 100, 90, 900, 1000",
        "2500, 900, 30, 300, 3000",
        "500, 400, 5, 0, 500",
        "100, 1000, 0, 0, 1000",
        "2000, 2000, 0, 0, 2000"
    })
    void aJobThatWasThrottledOrHasBurstIsRecommendedItsWholeCores(
            long requested, long used, long throttledSeconds, int throttledMilli, long recommended) {
        Job.Builder job = Job.newBuilder();
        job.getStatusBuilder().setPhase(JobPhase.JOB_PHASE_SUCCEEDED);
        job.getSpecBuilder()
                .addGroupsBuilder()
                .setName("main")
                .addCommand("sum")
                .getResourcesBuilder()
                .setCpuMillicores(requested);
        Task.Builder task =
                Task.newBuilder().setGroup("main").setStartedMillis(1_000).setFinishedMillis(101_000);
        task.getUsageBuilder()
                .setMeasuredMillis(100_000)
                .setCpuMillis(used * 100)
                .setCpuThrottledMillis(throttledSeconds * 1_000);

        SizeReport report = SizeAdvice.report(new SizeModel(), ROOMY, job.build(), List.of(task.build()))
                .get(0);

        assertThat(report.getThrottledMilli()).isEqualTo(throttledMilli);
        assertThat(report.getRecommended().getCpuMillicores()).isEqualTo(recommended);
    }
}
