package io.surestate.scheduler.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class JobTreeTest {

    private static SortedJob job(long id, long submitted, long requested) {
        return new SortedJob(QueuedJob.requesting(id, 0, submitted, requested, 1), "", JobQueue.ONE_PART, false);
    }

    private static List<SortedJob> unskipped(JobTree tree, Predicate<JobRange> skipped) {
        MergedTrees merged = new MergedTrees(SortedJob.BY_ARRIVAL, group -> skipped);
        merged.add(tree);
        return merged.take(Integer.MAX_VALUE);
    }

    @Property(tries = 30, seed = "20261231")
    void yieldsWhatASortedSetWouldAfterAFilter(@ForAll long seed) {
        Random random = new Random(seed);
        JobTree tree = new JobTree(SortedJob.BY_ARRIVAL);
        List<SortedJob> jobs = new ArrayList<>();
        for (int id = 0; id < 300; id++) {
            if (!jobs.isEmpty() && random.nextInt(3) == 0) {
                tree.remove(jobs.remove(random.nextInt(jobs.size())));
            } else {
                jobs.add(job(id, random.nextInt(50), random.nextInt(20)));
                tree.add(jobs.get(jobs.size() - 1));
            }
            int gap = random.nextInt(21);
            jobs.sort(SortedJob.BY_ARRIVAL);
            assertThat(unskipped(tree, range -> range.requestedMin() > gap))
                    .isEqualTo(jobs.stream()
                            .filter(entry -> entry.job.requested() <= gap)
                            .toList());
            assertThat(unskipped(tree, range -> range.predictedMax() < gap))
                    .isEqualTo(jobs.stream()
                            .filter(entry -> entry.job.predicted() >= gap)
                            .toList());
        }
    }

    @Test
    void findsOneShortJobAmongManyLongOnesWithFewTests() {
        JobTree tree = new JobTree(SortedJob.BY_ARRIVAL);
        IntStream.range(0, 50_000).forEach(id -> tree.add(job(id, id, id == 31_000 ? 1 : 100)));
        int[] tests = {0};

        List<SortedJob> found = unskipped(tree, range -> {
            tests[0]++;
            return range.requestedMin() > 1;
        });

        assertThat(found).extracting(entry -> entry.job.id()).containsExactly(31_000L);
        assertThat(tests[0]).isLessThan(300);
    }
}
