package io.surestate.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each run ends with the rollout of a bad version, as {@link SimServices} describes. */
@Tag("simulation")
class ServiceSimulationTest {
    @Test
    void aServiceEndsOnAVersionThatWorksWhateverIsWrongWithTheLast(@TempDir Path directory) {
        List<String> seen = LongStream.rangeClosed(1, 12)
                .mapToObj(seed -> Seeds.run(SimSettings.of(seed).with(SimFeature.SERVICES), directory))
                .flatMap(report -> report.counted().keySet().stream())
                .toList();

        assertThat(seen)
                .contains(
                        "service-survived-IS_NEVER_READY",
                        "service-survived-FAILS_EARLY",
                        "service-survived-FAILS_LATE",
                        "service-survived-FAILS_IN_MOST_REPLICAS");
    }
}
