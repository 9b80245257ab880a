package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.TenantStatus;
import io.surestate.scheduler.cluster.job.PastJobs;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuotaTest {
    private final TestCluster cluster = new TestCluster().nodes(2, "h", 8);

    private void flood(String tenant, int jobs) {
        IntStream.range(0, jobs).forEach(i -> cluster.submit(job(tenant, tenant + i, 1, 1, HOUR)));
    }

    @Test
    void dividesTheClusterByWeightAtEachLevel() {
        cluster.tenant("org", tenant -> tenant.setWeight(3))
                .tenant("a", tenant -> tenant.setParent("org").setWeight(2))
                .tenant("b", tenant -> tenant.setParent("org"));
        List.of("a", "b", "other").forEach(tenant -> flood(tenant, 20));
        cluster.settle();
        assertThat(List.of(cluster.gpus("a"), cluster.gpus("b"), cluster.gpus("other")))
                .containsExactly(8L, 4L, 4L);
    }

    @Test
    void equalizesDominantShares() {
        flood("gpu", 20);
        for (int i = 0; i < 20; i++) {
            Job.Builder both = job("cpu", "cpu" + i, 1, 1, HOUR);
            both.getSpecBuilder().getGroupsBuilder(0).getResourcesBuilder().setCpuMillicores(6_000);
            cluster.submit(both);
        }
        cluster.settle();
        assertThat(List.of(cluster.gpus("cpu"), cluster.gpus("gpu"))).containsExactly(4L, 12L);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "120, 4, 6", "240, 7, 8"})
    void pastUsageCountsUntilItHasDecayed(long idleHours, long least, long most) {
        cluster.run(job("heavy", "before", 2, 8, 24 * HOUR));
        cluster.pass((24 + idleHours) * HOUR);
        flood("heavy", 20);
        flood("light", 20);
        cluster.settle();
        assertThat(cluster.gpus("heavy")).isBetween(least, most);
    }

    @Test
    void anOverdueBacklogDoesNotOverrideFairShare() {
        cluster.starvationLimit(MINUTE);
        cluster.run(job("x", "blocker", 2, 8, HOUR));
        flood("backlog", 40);
        cluster.pass(HOUR - 1);
        flood("fresh", 40);
        cluster.pass(1);
        assertThat(cluster.gpus("fresh")).isEqualTo(8);
    }

    @Test
    void aParentsMaximumLimitsItsChildrenTogetherAndBlocksNoNodes() {
        cluster.tenant("org", tenant -> tenant.setMax(devices("gpu", 5)))
                .tenant("a", tenant -> tenant.setParent("org"))
                .tenant("b", tenant -> tenant.setParent("org"));
        flood("a", 4);
        flood("b", 4);
        cluster.pass(10 * MINUTE);
        cluster.run(job("other", "other", 11, 1, 0));
        assertThat(List.of(cluster.gpus("org"), cluster.gpus("other"))).containsExactly(5L, 11L);
        assertThat(cluster.reason("b3")).startsWith("quota: 1 gpu more for tenant org, which uses ");
    }

    @Test
    void aJobThatAcceptsAnyModelAvoidsAClassThatIsUsedUp() {
        cluster.nodes(1, "a", 8).tenant("t", tenant -> tenant.setMax(devices("a", 2)));
        flood("t", 30);
        cluster.settle();
        assertThat(cluster.gpus("t")).isEqualTo(18);
        assertThat(cluster.state().node("a-0").orElseThrow().allocations()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"gpu", "h"})
    void anElasticGangShrinksToItsQuotaAndGrowsWithIt(String resource) {
        cluster.tenant("t", tenant -> tenant.setMax(devices(resource, 6)));
        Job.Builder elastic = job("t", "elastic", 16, 1, 0);
        elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(2).setSpares(1);
        cluster.run(elastic);
        assertThat(cluster.gpus("t")).isEqualTo(6);
        cluster.tenant("t", tenant -> tenant.setMax(devices(resource, 9))).settle();
        assertThat(cluster.gpus("t")).isEqualTo(9);
    }

    @Test
    void smallJobsDoNotStarveALargeOneOfItsQuota() {
        cluster.tenant("t", tenant -> tenant.setMax(devices("gpu", 8)));
        for (int minute = 0; minute < 20; minute++) {
            cluster.submit(job("t", "small-" + minute, 1, 1, 0), 3 * MINUTE);
            if (minute == 2) {
                cluster.submit(job("t", "large", 1, 8, 0), MINUTE);
            }
            cluster.pass(MINUTE);
        }
        assertThat(cluster.startOf("large")).isBetween(7 * MINUTE, 10 * MINUTE);
    }

    @Test
    void aJobAboveTheMaximumHoldsNothingBack() {
        cluster.tenant("t", tenant -> tenant.setMax(devices("gpu", 4))).run(job("t", "never", 1, 8, 0));
        cluster.pass(HOUR);
        cluster.run(job("t", "small", 1, 4, 0));
        assertThat(cluster.runningNames()).containsExactly("small");
    }

    @Test
    void reportsWhoBorrowsAndWhoIsOwed() {
        cluster.tenant("a", tenant -> tenant.setGuaranteed(devices("gpu", 4)).setWeight(3))
                .run(job("b", "borrower", 2, 8, 0));
        cluster.run(job("a", "too-large", 1, 6, 0));
        List<TenantStatus> tenants = cluster.snapshot("").tenants();
        assertThat(tenants).extracting(TenantStatus::getFairSharePpm).containsExactly(750_000, 250_000);
        assertThat(tenants.get(0).getResources(0).getOwed()).isEqualTo(4_000);
        assertThat(tenants.get(1).getResources(0).getBorrowed()).isEqualTo(16_000);
    }

    @Test
    void aNewLeaderLearnsRunTimesFromFinishedJobs() {
        PastJobs past = new PastJobs();
        for (int i = 0; i < 3; i++) {
            Job.Builder finished = job("heavy", "old", 2, 8, 0);
            finished.getStatusBuilder()
                    .setAttempt(1)
                    .setAllocatedMillis(cluster.now() - (i + 1) * 8L * HOUR)
                    .setFinishedMillis(cluster.now() - i * 8L * HOUR);
            past.add(finished.build());
        }
        cluster.settle();
        cluster.queue.learn(past);
        assertThat(cluster.queue.predict(job("heavy", "new", 2, 8, 0).build())).hasValue(8 * HOUR);
    }
}
