package io.surestate.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RegionSimulationTest {
    private static void play(long seeds) {
        Map<String, Integer> counts = new TreeMap<>();
        for (long seed = 1; seed <= seeds; seed++) {
            RegionSimulation.Result result = RegionSimulation.run(seed);
            assertThat(result.problems()).as("seed " + seed).isEmpty();
            result.counts().forEach((kind, times) -> counts.merge(kind, times, Integer::sum));
        }
        System.out.println(seeds + " schedules: " + counts);
        assertThat(counts).containsKeys("remote-start", "local-start", "rerouted", "timeout", "backup", "cancel");
    }

    @Tag("slow")
    @Test
    void noJobStartsTwiceOrIsLost() {
        play(100);
    }

    @Test
    @Tag("regions")
    void norInTenThousandSchedules() {
        play(Long.getLong("schedules", 10_000));
    }
}
