package io.surestate.scheduler.tenant;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.surestate.api.Quotas;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TenantStatus;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.cluster.TestCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FairShareTest {
    private static final long DAY = 24 * HOUR;

    private final TestCluster cluster = new TestCluster().nodes(1, "fast", 8).nodes(3, "slow", 8);

    private List<TenantStatus> tenants() {
        return cluster.snapshot("").tenants();
    }

    private void runOn(String model, String tenant, long millis) {
        Job.Builder job = job(tenant, "on-" + model, 1, 8, millis);
        job.getSpecBuilder()
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .getDevicesBuilder(0)
                .setModel(model);
        cluster.tenant(tenant, _ -> {}).run(job);
    }

    private void units(String model, String precision, long units) {
        Envelope.Builder command = Envelope.newBuilder();
        command.getSetAcceleratorBuilder()
                .getAcceleratorBuilder()
                .setModel(model)
                .addUnitsBuilder()
                .setPrecision(precision)
                .setUnits(units);
        cluster.cluster.apply(command);
        cluster.settle();
    }

    @Test
    void cpuSecondsHalveWithEachHalfLife() {
        Job.Builder job = job("lab", "short", 1, 0, MINUTE);
        job.getSpecBuilder().getGroupsBuilder(0).getResourcesBuilder().setCpuMillicores(4_000);
        cluster.tenant("lab", _ -> {}).tenant("other", _ -> {}).run(job);

        cluster.pass(MINUTE / 2);
        assertThat(tenants()).extracting(TenantStatus::getDecayedCpuSeconds).containsExactly(120L, 0L);
        cluster.pass(MINUTE);
        assertThat(tenants()).extracting(TenantStatus::getDecayedCpuSeconds).containsExactly(240L, 0L);
        cluster.pass(DAY);
        assertThat(tenants()).extracting(TenantStatus::getDecayedCpuSeconds).containsExactly(120L, 0L);
    }

    @Test
    void aTenantThatHasAlwaysHeldAQuarterHasThatShare() {
        runOn("fast", "a", 0);
        cluster.pass(30 * DAY + 7 * MINUTE);
        assertThat(tenants()).extracting(TenantStatus::getSharePpm).containsExactly(250_000);
    }

    @Test
    void aDeviceHourCountsByItsComputeUnits() {
        runOn("fast", "a", DAY);
        runOn("slow", "b", DAY);
        cluster.pass(DAY);
        int equal = tenants().getFirst().getSharePpm();
        assertThat(tenants()).extracting(TenantStatus::getSharePpm).containsExactly(equal, equal);

        units("fast", "fp16", 900);
        assertThat(tenants()).extracting(TenantStatus::getSharePpm).containsExactly(equal, equal);

        // The mean device has 300 units.
        units("slow", "fp16", 100);
        assertThat(tenants().get(0).getSharePpm()).isCloseTo(3 * equal, within(3));
        assertThat(tenants().get(1).getSharePpm()).isCloseTo(equal / 3, within(3));
    }

    @Test
    void halfHoursCountLikeTheAllocationThatTheySum() {
        DecayedUsage whole = new DecayedUsage(HOUR);
        whole.add("a", Map.of(Quotas.CPU, 30), 20 * MINUTE, 65 * MINUTE);
        DecayedUsage summed = new DecayedUsage(HOUR);
        summed.add("a", Map.of(Quotas.CPU, 5), HOUR, 90 * MINUTE);
        summed.add("a", Map.of(Quotas.CPU, 10), 0, 30 * MINUTE);
        summed.add("a", Map.of(Quotas.CPU, 30), 30 * MINUTE, HOUR);

        assertThat(summed.of("a", 2 * HOUR).get(Quotas.CPU))
                .isCloseTo(whole.of("a", 2 * HOUR).get(Quotas.CPU), within(1e-3));
    }
}
