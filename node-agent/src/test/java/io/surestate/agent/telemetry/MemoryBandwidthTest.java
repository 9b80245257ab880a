package io.surestate.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryBandwidthTest {
    private static final long SECOND = 1_000_000_000L;

    @TempDir
    Path root;

    private void count(String group, int domain, String bytes) throws IOException {
        Path directory = Files.createDirectories(root.resolve(group).resolve("mon_data/mon_L3_0" + domain));
        Files.writeString(directory.resolve("mbm_total_bytes"), bytes + "\n");
    }

    private void countAll(String bytes) throws IOException {
        for (String group : List.of("", "batch", "mon_groups/included")) {
            count(group, 0, bytes);
            count(group, 1, bytes);
        }
    }

    @Test
    void sumsDomainsAndControlGroupsOnce() throws IOException {
        MemoryBandwidth bandwidth = new MemoryBandwidth(root);
        countAll("1000");
        assertThat(bandwidth.sample(SECOND)).isEmpty();
        countAll("1500");
        assertThat(bandwidth.sample(3 * SECOND)).hasValue(1_000);
        assertThat(bandwidth.sample(4 * SECOND)).hasValue(0);
    }

    @ParameterizedTest
    @CsvSource({"batch, Unavailable", "batch, 5", "new, 9000"})
    void isAbsentWhenACounterIsUnavailableResetOrNew(String group, String bytes) throws IOException {
        MemoryBandwidth bandwidth = new MemoryBandwidth(root);
        countAll("1000");
        assertThat(bandwidth.sample(SECOND)).isEmpty();
        count(group, 1, bytes);
        assertThat(bandwidth.sample(2 * SECOND)).isEmpty();
    }

    @Test
    void isAbsentWithoutResctrl() {
        MemoryBandwidth bandwidth = new MemoryBandwidth(root);
        assertThat(bandwidth.sample(SECOND)).isEmpty();
        assertThat(bandwidth.sample(2 * SECOND)).isEmpty();
    }
}
