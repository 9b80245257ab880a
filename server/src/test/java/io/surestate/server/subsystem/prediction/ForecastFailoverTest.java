package io.surestate.server.subsystem.prediction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.GetForecastRequest;
import io.surestate.api.v1.GetForecastResponse;
import io.surestate.api.v1.Preallocation;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutTenant;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.server.ServerCore;
import io.surestate.server.fixture.BatchCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A new leader derives forecasts and pre-allocations from history. */
class ForecastFailoverTest {
    private static final GetForecastRequest REQUEST =
            GetForecastRequest.newBuilder().setHours(24).setByTenant(true).build();

    private final BatchCluster cluster = new BatchCluster().node("n", 4);
    private final ServerCore core = cluster.server.core();
    private final HistoryFeed feed =
            new HistoryFeed(core.controllerContext(), core.finishedJobs(), core.historyReader());
    private final DemandForecasts forecasts = new DemandForecasts(core.controllerContext(), feed);

    @BeforeEach
    void start() {
        core.controllers().add(feed);
        core.controllers()
                .add(new RecurringJobHistory(core.controllerContext(), core.scheduling(), core.historyReader()));
        cluster.newLeader();
        cluster.node("n", 4);
    }

    private void recur(long runSeconds, long periodSeconds) {
        for (int run = 0; run < 5; run++) {
            cluster.submit("cron", "run-" + run, spec -> {});
            cluster.advanceSeconds(runSeconds);
            cluster.succeed("run-" + run);
            cluster.advanceSeconds(run < 4 ? periodSeconds - runSeconds : 2);
        }
    }

    private List<Preallocation> preallocations() {
        return core.scheduling().preallocated().stream()
                .map(PreallocatedNodes::toMessage)
                .toList();
    }

    @Test
    void forecastsAsTheOldOneWithinSeconds() {
        recur(600, 1_500);
        GetForecastResponse before = forecasts.report(REQUEST).clearRevision().build();
        assertThat(before.getForecasts(0).getHours(0).getP90()).isPositive();

        cluster.newLeader();
        assertThatThrownBy(() -> forecasts.report(REQUEST)).hasMessageContaining("reading the job history");
        assertThat(forecasts.clusterQuantile("cpu", 0.9, Duration.ZERO)).isEmpty();
        cluster.advanceSeconds(5);

        assertThat(forecasts.report(REQUEST).clearRevision().build()).isEqualTo(before);
        assertThat(forecasts.clusterQuantile("cpu", 0.9, Duration.ZERO)).isPresent();
    }

    @Test
    void aTenantIsUnknownUntilItHasAJob() {
        cluster.advanceSeconds(5);
        GetForecastRequest own = REQUEST.toBuilder().setTenant("cron").build();
        assertThatThrownBy(() -> forecasts.report(own)).hasMessageContaining("tenant: \"cron\"");
        cluster.submit("cron", "run", spec -> {});
        assertThat(forecasts.report(own).getRevision()).isPositive();
        cluster.advanceSeconds(5);
        cluster.succeed("run");
        cluster.advanceSeconds(5);
        assertThat(forecasts.report(own).getRevision()).isPositive();
    }

    @Test
    void runsFromBeforeTheOptInAndTheElectionCount() {
        recur(20, 100);
        assertThat(preallocations()).isEmpty();
        cluster.run(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setCreate(true)
                        .setTenant(TenantUpdate.newBuilder()
                                .setName("cron")
                                .setPreallocate(true)
                                .setGuaranteed(Quota.newBuilder().setCpuMillicores(4_000)))));
        cluster.advanceSeconds(2);
        List<Preallocation> before = preallocations();
        assertThat(before).flatExtracting(Preallocation::getNodesList).containsExactly("n");

        cluster.newLeader();
        cluster.node("n", 4).advanceSeconds(5);

        assertThat(preallocations()).isEqualTo(before);
    }
}
