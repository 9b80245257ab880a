package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.Quotas;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.ResourceUsage;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantStatus;
import io.surestate.scheduler.cluster.usage.LedgerUsage;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.FairShare;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantReport;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.virtual.VirtualCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.statistics.Statistics;

class QueuePropertiesTest {
    private static final String SEED = "20261226";

    /** While no job ends, no chain of preemptions leads back to its start, and preemption comes to an end. */
    @Tag("scheduling")
    @Property(tries = 120, seed = SEED)
    void preemptionHasNoCycle(@ForAll long seed) {
        RandomWorkload workload = new RandomWorkload(seed, true);
        TestCluster cluster = workload.cluster;
        for (int i = 0; i < 20; i++) {
            int before = cluster.preemptions.size();
            cluster.submit(workload.nextJob());
            cluster.pass(2_000);
            List<List<String>> edges = new ArrayList<>(cluster.preemptions.subList(before, cluster.preemptions.size()));
            while (edges.removeIf(
                    edge -> edges.stream().noneMatch(next -> next.get(0).equals(edge.get(1))))) {
                // Only cycles remain.
            }
            assertThat(edges).isEmpty();
        }
        int settled = cluster.preemptions.size();
        cluster.pass(10_000);
        assertThat(cluster.preemptions).hasSize(settled);
        Statistics.collect(settled > 0);
        Statistics.coverage(coverage -> coverage.check(true).percentage(percent -> percent > 50));
    }

    @Property(tries = 40, seed = SEED)
    @Tag("scheduling")
    @Tag("smoke")
    void usageMatchesTheLedgerStaysUnderTheMaximaAndReturnsToZero(@ForAll long seed) {
        RandomWorkload workload = new RandomWorkload(seed, true);
        TestCluster cluster = workload.cluster;
        for (int i = 0; i < 25; i++) {
            cluster.submit(workload.nextJob(), (1 + i % 7) * MINUTE);
            if (i == 15) {
                cluster.cluster.fence("h-1", "test");
                cluster.state()
                        .jobs()
                        .forEach(entry -> cluster.cluster.stop(entry.job().getUid()));
            }
            cluster.pass(MINUTE);
            for (TenantStatus status : cluster.snapshot("").tenants()) {
                status.getResourcesList().stream()
                        .filter(usage -> usage.getResource().equals("gpu"))
                        .forEach(usage -> assertThat(usage.getUsed())
                                .isEqualTo(
                                        1_000 * cluster.gpus(status.getTenant().getName()))
                                .isLessThanOrEqualTo(usage.hasMax() ? usage.getMax() : Long.MAX_VALUE));
            }
        }
        cluster.pass(4 * HOUR);
        assertThat(cluster.running()).isEmpty();
        assertThat(cluster.snapshot("").tenants())
                .flatExtracting(TenantStatus::getResourcesList)
                .extracting(ResourceUsage::getUsed)
                .containsOnly(0L);
    }

    @Tag("scheduling")
    @Property(tries = 10, seed = SEED)
    void readingReasonsChangesNoPlan(@ForAll long seed) {
        RandomWorkload workload = new RandomWorkload(seed, true);
        TestCluster explaining = workload.cluster;
        TestCluster silent =
                new TestCluster(VirtualCluster.of(explaining.state()), new ClusterQueue(new SplittableRandom(1)));
        for (int i = 0; i < 20; i++) {
            Job.Builder job = workload.nextJob();
            for (TestCluster cluster : List.of(explaining, silent)) {
                cluster.submit(job, (1 + i % 7) * MINUTE);
                cluster.pass(MINUTE);
            }
            explaining
                    .state()
                    .pending()
                    .forEach(waiting -> explaining.queue.waits().reason(waiting.uid()));
            assertThat(silent.running()).isEqualTo(explaining.running());
        }
    }

    /** The oldest job of a tenant, among jobs of its priority and without guarantees. */
    @Tag("scheduling")
    @Property(tries = 30, seed = SEED)
    void aJobThatFitsTheEmptyClusterStartsWithinTheBound(
            @ForAll long seed, @ForAll @IntRange(min = 1, max = 3) int nodes) {
        Random random = new Random(seed);
        long starvationLimit = 20 * MINUTE;
        long longest = 6 * MINUTE;
        TestCluster cluster = new TestCluster().nodes(3, "h", 4);
        cluster.starvationLimit(starvationLimit);
        cluster.run(TestCluster.job("heavy", "first", 3, 1, longest));
        cluster.submit(TestCluster.job("heavy", "gang", nodes, 4, random.nextBoolean() ? 0 : HOUR), MINUTE);
        // No other job is as old, and so none becomes overdue ahead of it.
        cluster.pass(1);
        for (int minute = 0; minute < 30; minute++) {
            for (int i = 0; i < 3; i++) {
                long run = (1 + random.nextInt(6)) * MINUTE;
                String tenant = random.nextBoolean() ? "heavy" : "light-" + random.nextInt(4);
                cluster.submit(
                        TestCluster.job(
                                tenant, minute + "-" + i, 1, 1 + random.nextInt(2), random.nextBoolean() ? run : 0),
                        run);
            }
            cluster.pass(MINUTE);
        }
        assertThat(cluster.startOf("gang")).isBetween(0L, starvationLimit + longest + 1);
    }

    @Property(tries = 200)
    void hugeWeightsAndCapacitiesDoNotOverflow(
            @ForAll @LongRange(min = Long.MAX_VALUE - 1_000) long weight,
            @ForAll @LongRange(min = Long.MAX_VALUE - 1_000) long bytes) {
        Quota all = Quota.newBuilder().setMemoryBytes(bytes).build();
        TenantUsage usage = new TenantUsage(new TenantTree(List.of(
                Tenant.newBuilder()
                        .setName("large")
                        .setWeight(weight)
                        .setMax(all)
                        .build(),
                Tenant.newBuilder()
                        .setName("small")
                        .setWeight(weight / 4)
                        .setGuaranteed(all)
                        .build())));
        Quantities huge = Quantities.of(Map.of(Quotas.MEMORY, bytes));
        assertThat(usage.violation("large", huge)).isEmpty();
        assertThat(usage.guaranteeLevel("small", huge)).isOne();
        FairShare shares = new FairShare(usage, new LedgerUsage(new DecayedUsage(HOUR)), huge.times(4), 0);
        shares.charge(QuotaAccounts.of("large"), huge.times(3));
        shares.charge(QuotaAccounts.of("small"), huge);

        assertThat(usage.violation("large", huge)).isPresent();
        assertThat(usage.guaranteeLevel("small", huge)).isZero();
        assertThat(shares.compare("large", "small")).isNegative();
        assertThat(new TenantReport(usage, shares).statuses())
                .extracting(TenantStatus::getFairSharePpm)
                .containsExactly(800_000, 200_000);
        usage.add("large", huge.times(-3));
        assertThat(usage.total("large").isZero()).isTrue();
    }
}
