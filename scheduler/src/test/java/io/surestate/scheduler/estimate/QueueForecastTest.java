package io.surestate.scheduler.estimate;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.scheduler.cluster.RandomWorkload;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.statemachine.state.value.PendingJob;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class QueueForecastTest {
    /** The forecasts share one simulation among all jobs, and keep their copies of the nodes while the cluster changes. */
    @ParameterizedTest
    @ValueSource(longs = {1, 18, 58})
    void successiveForecastsExplainEachJobAsIfItWereTheOnlyOneAskedAbout(long seed) {
        RandomWorkload workload = new RandomWorkload(seed, true);
        TestCluster live = workload.cluster;
        QueueForecast forecast = new QueueForecast(QueueForecast.snapshot(live.queue));
        int compared = 0;
        for (int step = 0; step < 8; step++) {
            live.submit(workload.nextJob());
            live.submit(workload.nextJob());
            live.pass(120_000);
            forecast = forecast.next(QueueForecast.snapshot(live.queue));
            forecast.simulate(() -> true);
            for (PendingJob pending : live.state().pending()) {
                Job job = live.state().job(pending.uid()).orElseThrow().job();
                assertThat(forecast.explain(live.state(), job))
                        .isEqualTo(Explainer.explain(live.snapshot(job.getName()), job));
                compared++;
            }
        }
        assertThat(compared).isPositive();
    }
}
