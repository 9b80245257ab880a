package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.scheduler.cluster.memory.Memory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Compares the plans and the reasons on busy racks with recorded digests, so that work on the scheduler's speed or structure cannot change
 * them unnoticed. After an intended change of a rule, run it with {@code -Dplans.write} to record them again.
 */
class RecordedPlansTest {
    private static final Path RECORDED = Path.of("src/test/resources/recorded-plans.txt");
    private static final int SEEDS = 12;

    @Example
    void theFirstSitesHaveTheRecordedPlansAndReasons() throws IOException {
        assertThat(List.of(line(0), line(1)))
                .isEqualTo(Files.readAllLines(RECORDED).subList(0, 2));
    }

    @Example
    @Tag("scheduling")
    void allSitesHaveTheRecordedPlansAndReasons() throws IOException {
        List<String> lines =
                IntStream.range(0, SEEDS).mapToObj(RecordedPlansTest::line).toList();
        if (System.getProperty("plans.write") != null) {
            Files.write(RECORDED, lines);
        }
        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(RECORDED));
    }

    private static String line(int seed) {
        BusyRacks site = new BusyRacks(seed, new ClusterQueue(new SplittableRandom(1))).play();
        return "seed %d: %d plans %08x, %d victims, %d reasons %08x"
                .formatted(
                        seed,
                        site.plans.size(),
                        site.plans.hashCode(),
                        site.cluster.preemptions.size(),
                        site.reasons.size(),
                        site.reasons.hashCode());
    }

    @Property(tries = 10, seed = "20270103")
    @Tag("scheduling")
    void aQueueThatRepeatsEverySearchMakesTheSamePlans(@ForAll long seed) {
        assertThat(new BusyRacks(seed, new ClusterQueue(new SplittableRandom(1))).play().plans)
                .isEqualTo(new BusyRacks(seed, new ClusterQueue(new SplittableRandom(1)).withMemory(Memory::off))
                        .play()
                        .plans);
    }
}
