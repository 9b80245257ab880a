package io.surestate.scheduler.demand;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.DemandLimits;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.ForecastError;
import io.surestate.api.v1.GetForecastRequest;
import io.surestate.api.v1.GetForecastResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Task;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class DemandModelTest {
    private static final long HOUR = HourlyUsage.HOUR_MILLIS;
    private static final long NOW = 500_000 * HOUR;

    private final DemandModel model = new DemandModel(() -> new QuotaMeter(List.of()));

    private static Holding held(String tenant, JobType type, long from, long to, long cores) {
        return new Holding(tenant, type, from, to, 1, Quantities.of("cpu", cores * 1_000));
    }

    private GetForecastResponse report(UnaryOperator<GetForecastRequest.Builder> request, Holding... live) {
        return DemandReport.of(
                        model,
                        request.apply(GetForecastRequest.newBuilder().setHours(6))
                                .build(),
                        List.of(live),
                        NOW)
                .build();
    }

    private static List<String> names(GetForecastResponse response) {
        return response.getForecastsList().stream()
                .map(one ->
                        one.getTenant() + "/" + one.getType().name().replace("JOB_TYPE_", "") + " " + one.getPastList())
                .toList();
    }

    @Test
    void hasNoForecastWithoutJobs() {
        assertThat(report(all -> all.setByTenant(true)).getForecastsList()).isEmpty();
        assertThat(model.clusterQuantile("cpu", 0.9, Duration.ofHours(3), List.of(), NOW))
                .isZero();
    }

    @Test
    void addsFinishedAndRunningJobsByTenantAndType() {
        model.learn(List.of(held("a", JobType.JOB_TYPE_HPC, NOW - 2 * HOUR, NOW - HOUR / 2, 4)));
        Holding running = held("b", JobType.JOB_TYPE_SERVICE, NOW - HOUR, Holding.RUNNING, 1);

        assertThat(names(report(all -> all.setByTenant(true), running)))
                .containsExactly("/UNSPECIFIED [4000, 3000]", "a/UNSPECIFIED [4000, 2000]", "b/UNSPECIFIED [1000]");
        assertThat(names(report(all -> all.setByType(true), running)))
                .containsExactly("/UNSPECIFIED [4000, 3000]", "/HPC [4000, 2000]", "/SERVICE [1000]");
        assertThat(names(report(one -> one.setTenant("b").setByTenant(true).setByType(true), running)))
                .containsExactly("b/UNSPECIFIED [1000]", "b/SERVICE [1000]");
        assertThat(report(all -> all.setResource("gpu"), running).getForecastsList())
                .isEmpty();
    }

    @Test
    void expectsADailyJobAndReportsItsOwnError() {
        for (int day = 14; day > 0; day--) {
            long start = NOW - 24 * HOUR * day + 4 * HOUR;
            model.learn(List.of(held("a", JobType.JOB_TYPE_BATCH, start, start + 4 * HOUR, 8)));
        }

        assertThat(model.clusterQuantile("cpu", 0.5, Duration.ofHours(5), List.of(), NOW))
                .isEqualTo(8_000);
        assertThat(model.clusterQuantile("cpu", 0.5, Duration.ofHours(12), List.of(), NOW))
                .isZero();
        ForecastError error = report(all -> all).getForecasts(0).getErrors(1);
        assertThat(error.getLoss()).isLessThan(error.getAsNowLoss());
    }

    @Test
    void dropsTheStalestTenantsAndKeepsTheTotal() {
        int tenants = DemandLimits.TENANT_SERIES_MAX + 10;
        for (int tenant = 0; tenant < tenants; tenant++) {
            model.learn(List.of(held("t" + tenant, JobType.JOB_TYPE_BATCH, NOW - HOUR, NOW, 1)));
        }

        GetForecastResponse all = report(request -> request.setByTenant(true));
        assertThat(all.getForecastsCount()).isEqualTo(DemandLimits.FORECASTS_MAX);
        assertThat(all.getForecastsCount() + all.getOmitted()).isEqualTo(1 + DemandLimits.TENANT_SERIES_MAX);
        assertThat(all.getForecasts(0).getPastList()).containsExactly(tenants * 1_000L);
        assertThat(report(one -> one.setTenant("t0")).getForecastsList()).isEmpty();
    }

    @Test
    void tasksThatEndedMonthsBeforeTheirJobEraseNothing() {
        Job.Builder job = Job.newBuilder().setTenant("a");
        job.getStatusBuilder().setFinishedMillis(NOW);
        for (String group : List.of("main", "setup")) {
            job.getSpecBuilder()
                    .addGroupsBuilder()
                    .setName(group)
                    .getResourcesBuilder()
                    .setCpuMillicores(1_000);
        }
        Task.Builder task = Task.newBuilder().setStartedMillis(NOW - 3_000 * HOUR);
        List<Task> tasks = List.of(
                task.setGroup("main").build(),
                task.setGroup("setup").setFinishedMillis(NOW - 2_999 * HOUR).build());
        model.observe(job.build(), tasks).ifPresent(model::learn);
        Holding[] live = Holding.of(job.clearStatus().build(), tasks, new QuotaMeter(List.of()))
                .toArray(Holding[]::new);

        assertThat(report(cpu -> cpu.setResource("cpu"), live).getForecasts(0).getPastList())
                .hasSize(168)
                .containsOnly(2_000L);
    }
}
