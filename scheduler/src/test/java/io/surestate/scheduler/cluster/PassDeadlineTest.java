package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.scheduler.virtual.VirtualCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** On a clock on which every search takes ten milliseconds, a new job does not wait for a long pass, and nothing is left out for good. */
class PassDeadlineTest {
    private final AtomicLong nanos = new AtomicLong();
    private final TestCluster cluster = new TestCluster(
                    VirtualCluster.empty(),
                    new ClusterQueue(new SplittableRandom(1), () -> nanos.addAndGet(10_000_000)))
            .nodes(1, "h", 4);

    private static Job.Builder withCores(String name, int gpus, long millicores, long limit) {
        Job.Builder job = job("t", name, 1, gpus, limit);
        job.getSpecBuilder().getGroupsBuilder(0).getResourcesBuilder().setCpuMillicores(millicores);
        return job;
    }

    @Test
    void aNewJobAtTheEndOfTheQueueStartsInAPassThatIsCutShort() {
        cluster.run(job("t", "all", 1, 4, 9 * HOUR));
        cluster.run(withCores("brief", 0, 1_000, HOUR));
        for (int i = 0; i < 600; i++) {
            cluster.submit(withCores("waits-" + i, 1, 1_000 + i, HOUR));
        }
        cluster.settle();
        cluster.cluster.finish(cluster.live("brief").getUid());
        Job.Builder fits = withCores("fits", 0, 500, 2 * HOUR);
        fits.getSpecBuilder().setPriority(-1);
        List<PassStatistics> passes = new ArrayList<>();
        cluster.observer = plan -> passes.add(cluster.queue.lastPass());

        cluster.run(fits);

        assertThat(cluster.runningNames()).containsExactly("all", "fits");
        assertThat(passes).singleElement().matches(PassStatistics::cutShort);
        assertThat(cluster.waitReason("waits-599")).isEqualTo("RESOURCES");
    }

    @Test
    void aPassThatHasPlacedAJobEndsSoonAndTheNextOnesPlaceTheRest() {
        List<Integer> gangs = new ArrayList<>();
        cluster.observer = plan -> gangs.add(plan.getGangsCount());
        for (int i = 0; i < 12; i++) {
            cluster.submit(withCores("j" + i, 0, 1_000, HOUR));
        }

        cluster.settle();

        assertThat(gangs).hasSizeGreaterThan(2);
        assertThat(cluster.running()).hasSize(12);
    }
}
