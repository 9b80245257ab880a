package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.scheduler.estimate.Explainer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tenant "cron" runs a job on one of two nodes every hour. The jobs of "other" are guaranteed, so none is preempted. */
class PreallocationTest {
    private final TestCluster cluster = new TestCluster()
            .nodes(2, "h", 8)
            .tenant("cron", tenant -> tenant.setGuaranteed(devices("gpu", 8)).setPreallocate(true))
            .tenant("other", tenant -> tenant.setGuaranteed(devices("gpu", 16)));

    /** Five runs; it ends at 4h30m. */
    private void recur(int nodes, long runTime) {
        for (int run = 0; run < 5; run++) {
            cluster.submit(job("cron", "run-" + run, nodes, 8, 20 * MINUTE), runTime);
            cluster.pass(run < 4 ? HOUR : 30 * MINUTE);
        }
    }

    private List<String> kept() {
        return cluster.queue.preallocated().stream()
                .map(kept ->
                        kept.names().isEmpty() ? kept.reason() : kept.names().size() + " node")
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"true, 300", "false, 450"})
    void theJobStartsOnArrivalOnlyIfItsTenantOptedIn(boolean optedIn, long startMinute) {
        cluster.tenant("cron", tenant -> tenant.setPreallocate(optedIn));
        recur(1, 10 * MINUTE);
        cluster.run(job("other", "long-0", 1, 8, 3 * HOUR));
        cluster.run(job("other", "long-1", 1, 8, 3 * HOUR));
        cluster.pass(30 * MINUTE);
        cluster.run(job("cron", "run-5", 1, 8, 20 * MINUTE));
        cluster.pass(3 * HOUR);

        assertThat(cluster.startOf("run-5")).isEqualTo(startMinute * MINUTE);
        assertThat(cluster.preemptions).isEmpty();
    }

    @Test
    void aShortJobBackfillsAndALongOneIsToldWhyItWaits() {
        recur(1, 10 * MINUTE);
        cluster.run(job("other", "first", 1, 8, 3 * HOUR));
        cluster.run(job("other", "long", 1, 8, 3 * HOUR));
        String name = "pre-allocation "
                + cluster.queue.preallocated().get(0).toMessage().getName();

        JobExplanation why = Explainer.explain(cluster.snapshot("long"), cluster.live("long"));
        assertThat(why.getBindingConstraint()).isEqualTo("preallocation");
        assertThat(why.toString()).contains(name).doesNotContain("cron");
        assertThat(cluster.reason("long")).contains(name);
        assertThat(cluster.waitReason("long")).isEqualTo("PREALLOCATION");
        cluster.run(job("other", "short", 1, 8, 25 * MINUTE));
        assertThat(cluster.runningNames()).containsExactlyInAnyOrder("first", "short");
    }

    @Test
    void anUnusedOneExpires() {
        recur(1, 10 * MINUTE);
        cluster.run(job("other", "first", 1, 8, 3 * HOUR));
        cluster.run(job("other", "long", 1, 8, 3 * HOUR));
        long expires = cluster.queue.preallocated().get(0).job().rhythm().end();
        cluster.pass(31 * MINUTE);

        assertThat(cluster.startOf("long")).isEqualTo(expires - START);
        cluster.pass(3 * HOUR);
        assertThat(kept()).isEmpty();
    }

    @Test
    void aPatternOfTinyJobsWinsNothing() {
        recur(1, 1_000);

        assertThat(kept()).containsExactly("it runs for less time than the nodes would wait for it");
    }

    @Test
    void aPatternBeyondTheGuaranteeWinsNothing() {
        recur(2, 10 * MINUTE);

        assertThat(kept()).containsExactly("its nodes would exceed the tenant's guarantee");
    }

    @Test
    void manyPatternsShareOneGuarantee() {
        for (int run = 0; run < 5; run++) {
            for (String program : List.of("a", "b", "c", "d")) {
                Job.Builder job = job("cron", program + run, 1, 4, 20 * MINUTE);
                job.getSpecBuilder().getGroupsBuilder(0).setCommand(0, program);
                cluster.submit(job, 10 * MINUTE);
            }
            cluster.pass(run < 4 ? HOUR : 30 * MINUTE);
        }

        assertThat(kept()).hasSize(4).containsOnlyOnce("1 node");
    }

    @Test
    void whatTheTenantWillStillRunCountsAgainstItsGuarantee() {
        recur(1, 10 * MINUTE);
        Job.Builder service = job("cron", "steady", 2, 5, 0);
        cluster.run(service);
        cluster.pass(2 * MINUTE);

        assertThat(kept()).containsExactly("its nodes would exceed the tenant's guarantee");
    }

    @Test
    void aJobThatNeedsAllNodesForLongerThanThePeriodDoesNotStarve() {
        cluster.starvationLimit(2 * HOUR);
        recur(1, 10 * MINUTE);
        cluster.run(job("other", "wide", 2, 8, 5 * HOUR));
        cluster.pass(30 * MINUTE);
        for (int run = 5; run < 9; run++) {
            cluster.submit(job("cron", "run-" + run, 1, 8, 20 * MINUTE), 10 * MINUTE);
            cluster.pass(HOUR);
        }

        assertThat(cluster.startOf("wide")).isBetween(390 * MINUTE, 392 * MINUTE);
    }

    @Test
    void anOverdueJobThatFitsBetweenTwoRunsWaitsForTheGap() {
        cluster.starvationLimit(10 * MINUTE);
        recur(1, 10 * MINUTE);
        cluster.run(job("other", "wide", 2, 8, 40 * MINUTE));
        cluster.pass(30 * MINUTE);
        cluster.submit(job("cron", "run-5", 1, 8, 20 * MINUTE), 10 * MINUTE);
        cluster.pass(30 * MINUTE);

        assertThat(cluster.startOf("run-5")).isEqualTo(5 * HOUR);
        assertThat(cluster.startOf("wide")).isEqualTo(5 * HOUR + 10 * MINUTE);
    }

    /** It waits from 4h30m on for a node that is busy until 7h30m. */
    private void overdueWideJob(long starvationLimit) {
        cluster.starvationLimit(starvationLimit);
        recur(1, 10 * MINUTE);
        cluster.run(job("other", "first", 1, 8, 3 * HOUR));
        cluster.run(job("other", "wide", 2, 8, 5 * HOUR));
        cluster.pass(29 * MINUTE);
    }

    @Test
    void theNodesOpenToAnOverdueJobAlone() {
        overdueWideJob(15 * MINUTE);
        cluster.run(job("other", "filler", 1, 8, HOUR));
        cluster.pass(MINUTE);
        cluster.run(job("cron", "run-5", 1, 8, 20 * MINUTE));

        assertThat(cluster.runningNames()).containsExactlyInAnyOrder("first", "run-5");
    }

    @Test
    void theNodesAreGivenUpAfterThreeTimesTheStarvationLimit() {
        overdueWideJob(5 * MINUTE);

        assertThat(kept()).containsExactly("an overdue job needs the nodes");
    }

    @Test
    void anOverdueJobKeepsTheNodesThatItHasTaken() {
        recur(1, 10 * MINUTE);
        cluster.starvationLimit(10 * MINUTE);
        cluster.run(job("other", "wide", 2, 8, 5 * HOUR));
        cluster.pass(30 * MINUTE);
        cluster.run(job("cron", "run-5", 1, 8, 20 * MINUTE));
        cluster.pass(MINUTE);

        assertThat(cluster.runningNames()).containsExactly("wide");
    }

    @Test
    void optingOutFreesTheNodesAndLeavesNoTimer() {
        recur(1, 10 * MINUTE);
        cluster.run(job("other", "wide", 2, 8, 5 * HOUR));
        assertThat(cluster.runningNames()).isEmpty();

        cluster.tenant("cron", tenant -> tenant.setPreallocate(false)).settle();
        assertThat(cluster.runningNames()).containsExactly("wide");
        assertThat(kept()).isEmpty();
        cluster.pass(MINUTE);
        assertThat(cluster.queue.nextPlanMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void movesOffANodeThatIsLost() {
        recur(1, 10 * MINUTE);
        String node = cluster.queue.preallocated().get(0).names().get(0);
        cluster.cluster.fence(node, "lost");
        cluster.pass(2_000);

        assertThat(cluster.queue.preallocated().get(0).names()).hasSize(1).doesNotContain(node);
    }
}
