package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.Job;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;

/** The queue asks for a pass whenever one would start a job. */
class WakeUpTest {
    /** Runs a pass that the queue did not ask for, as an unrelated submission does. */
    private static void forcePass(TestCluster cluster) {
        cluster.state().jobs().forEach(entry -> cluster.queue.update(entry.job()));
        cluster.settle();
    }

    @Test
    void aJobStartsWhenFairShareMovesItAheadOfTheReservation() {
        TestCluster cluster = new TestCluster().nodes(2, "h", 4);
        cluster.submit(job("b", "past", 2, 4, 0), 3 * HOUR);
        cluster.pass(3 * HOUR);
        cluster.run(job("a", "endless", 1, 1, 0));
        cluster.run(job("a", "gang", 2, 4, 0));
        cluster.pass(10 * MINUTE);
        cluster.run(job("b", "short", 1, 1, 5 * MINUTE));
        assertThat(cluster.startOf("short")).isNegative();
        cluster.pass(24 * HOUR);
        assertThat(cluster.startOf("short")).isPositive();
    }

    @Property(tries = 60, seed = "20261227")
    @Tag("scheduling")
    void noUnrelatedEventStartsAJobThatHasBeenAbleToStartForLong(@ForAll long seed) {
        RandomWorkload workload = new RandomWorkload(seed, true);
        TestCluster cluster = workload.cluster;
        Random random = new Random(seed);
        cluster.starvationLimit(30 * MINUTE);
        for (int i = 0; i < 20; i++) {
            cluster.submit(workload.nextJob(), (1 + random.nextInt(90)) * MINUTE);
            if (i == 10) {
                cluster.health("h-1", DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
            }
            cluster.pass(random.nextInt(20) * MINUTE);
            List<Job> before = cluster.running();
            long due = cluster.queue.nextPlanMillis() - cluster.now();
            forcePass(cluster);
            if (due > 10_000) {
                assertThat(cluster.running())
                        .as("step " + i)
                        .extracting(Job::getName)
                        .isEqualTo(before.stream().map(Job::getName).toList());
            }
        }
    }
}
