package io.surestate.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Seeds that each switch on a random subset of the features, and check liveness too. {@code -DswarmSeeds} names others, as in {@link Seeds}. */
class SwarmTest {
    private static final String FEW = "3";
    private static final long ALL = 60;

    @TempDir
    private Path directory;

    static LongStream seeds() {
        return Seeds.parse(System.getProperty("swarmSeeds", FEW));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theFeaturesWorkTogether(long seed) {
        assertThat(Seeds.run(SimSettings.swarm(seed), directory).starts()).isPositive();
    }

    @Test
    @Tag("simulation")
    void everyFeatureIsUsedWithManyMoreSeeds() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, ALL)
                .forEach(seed -> seen.addAll(
                        Seeds.run(SimSettings.swarm(seed), directory).counted().keySet()));
        assertThat(seen)
                .contains(
                        "budget",
                        "fabricpool",
                        "jobclass",
                        "pool-on",
                        "pool-boots-without-devices",
                        "deleted",
                        "delete-refused",
                        "input-read",
                        "imex-channel",
                        "stall-with-suspect",
                        "stall-without-suspect",
                        "restart-in-place",
                        "waited-for-lost-node",
                        "attachment-handed-over",
                        "service-converged",
                        "service-ROLLOUT_STATE_COMPLETE",
                        "service-ROLLOUT_STATE_FAILED",
                        "restart-awaits-replacement",
                        "job-hold",
                        "job-element-hold",
                        "job-throttle",
                        "job-requeue-finished",
                        "job-release",
                        "job-requeue",
                        "job-signal",
                        "job-priority",
                        "job-time-limit");
    }
}
