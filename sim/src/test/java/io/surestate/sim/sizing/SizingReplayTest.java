package io.surestate.sim.sizing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.scheduler.sizing.SizeSample;
import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SizingReplayTest {
    private static final String HEADING = "process,memory,peak_rss,realtime\n";

    @TempDir
    Path directory;

    private NextflowTrace read(String text) throws IOException {
        return NextflowTrace.read(Files.writeString(directory.resolve("trace"), text), TraceBounds.ordinary());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a,4294967296,1610612736,3723500\n",
                "a,\"4,096 MB\",\"1,536.0 MB\",\"3,723,500\"\n",
                "a,4 GB,1.5 GB,1h 2m 3.5s\r\n",
                "a,4Gi,1536 MB,62m3500ms\n,,,\n",
                "a,4 GB,\"1,5 GB\",3723.5s\nb,-,-,-\n"
            })
    void readsRawAndReadableAmounts(String row) throws IOException {
        assertThat(read(HEADING + row.repeat(40)).processes())
                .containsOnlyKeys("a")
                .containsEntry("a", Collections.nCopies(40, SizeSample.ofMemory(3L << 29, 4L << 30, 3_723_500)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a,lots,1,1 | memory: \"lots",
                "a,1,1.234,1 | peak_rss: \"1.234",
                "a,1,-5,1 | peak_rss: \"-5",
                "a,1,1,1 fortnight | realtime:",
                "a,1,1,1 | a process with at least 34 tasks"
            })
    void namesWhatIsWrong(String row, String message) {
        assertThatThrownBy(() -> read(HEADING + row))
                .isInstanceOf(TraceException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aRowWithoutATimeCostsOnlyItself() throws IOException {
        NextflowTrace trace = read(HEADING + "a,4 GB,1 GB,1h\n".repeat(40) + "a,4 GB,1 GB,-\na,4 GB,1 GB,0ms\n");
        assertThat(trace.processes().get("a")).hasSize(41);
        assertThat(trace.skipped()).isEqualTo(1);
    }

    @Test
    void scoresWhatFollowsTheHistory() throws IOException {
        NextflowTrace trace = read(HEADING + "a,4 GB,1 GB,1h\n".repeat(100));
        assertThat(SizingReplay.run(trace, SizingReplay.REQUESTS, List.of(1L, 2L)))
                .isEqualTo(new SizingReplay.Result("requests", 70, 70 * 3, 0, 0));
        assertThat(SizingReplay.run(trace, SizingReplay.LEARNED, List.of(1L)).wasteGibibyteHours())
                .isEqualTo(70 / 64.0);
        // 1.15 GiB and the slack, rounded up to 75 times 16 MiB.
        assertThat(SizingReplay.run(trace, "p90*1.15", List.of(1L)).wasteGibibyteHours())
                .isEqualTo(70 * 11 / 64.0);
        assertThat(SizingReplay.run(trace, SizingReplay.BANDIT, List.of(1L)).wasteGibibyteHours())
                .isBetween(1.1, 6.0);
    }

    @Test
    void countsRetries() throws IOException {
        NextflowTrace trace = read(HEADING + "a,4 GB,1 GB,1h\n".repeat(800) + "a,4 GB,3 GB,1h\n".repeat(200));
        assertThat(SizingReplay.run(trace, "median*1.15", List.of(1L)).retried())
                .isBetween(0.17, 0.23);
    }
}
