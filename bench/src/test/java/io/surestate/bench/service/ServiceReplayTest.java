package io.surestate.bench.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.surestate.sim.trace.TraceBounds;
import io.surestate.sim.trace.TraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceReplayTest {

    private static final String HEADER = "TIMESTAMP,ContextTokens,GeneratedTokens\r\n";

    private final Assumptions assumed = new Assumptions();

    @TempDir
    private Path directory;

    /** Three requests of 100 s at once, and a last one after 360 s, on four places with one slot each. */
    private RequestTrace burst() throws IOException {
        assumed.factor = 1;
        assumed.slots = 1;
        assumed.target = 1;
        assumed.nodes = 2;
        assumed.loadSeconds = 20;
        assumed.downDelaySeconds = 30;
        assumed.resizeSeconds = 1;
        return read("2023-11-16 18:00:00.0000000,50000,3600\r\n".repeat(3) + "2023-11-16 18:06:00.0000000,0,1");
    }

    private RequestTrace read(String rows) throws IOException {
        return RequestTrace.read(
                Files.writeString(directory.resolve("trace.csv"), HEADER + rows), TraceBounds.ordinary());
    }

    @Test
    void oneFixedReplicaServesABurstInTurn() throws IOException {
        RequestTrace trace = burst();

        ReplayResult result = ReplayResult.of(trace, Split.fixed(1, assumed), assumed);

        assertThat(Demand.of(trace, assumed).peak()).isEqualTo(3);
        assertThat(result.shortShare()).isCloseTo(200 / 360.0, within(0.001));
        assertThat(result.meanWaitSeconds()).isCloseTo((100 + 200) / 4.0, within(0.1));
        assertThat(result.trainingGpuHours()).isCloseTo(12 * 0.1, within(0.001));
    }

    @Test
    void trainingLendsItsGpusForTheBurstAndGetsThemBack() throws IOException {
        RequestTrace trace = burst();
        ScaledSplit split = new ScaledSplit(1, assumed);

        ReplayResult result = ReplayResult.of(trace, split, assumed);

        assertThat(result.mostReady()).isEqualTo(3);
        assertThat(result.p99WaitSeconds())
                .as("the load time and a probe period")
                .isBetween(20.0, 25.0);
        assertThat(result.trainingGpuHours()).isStrictlyBetween(4 * 0.1, 10 * 0.1);
        assertThat(split.step(0)).isEqualTo(new Split.Shares(1, 1, 3));
    }

    @Test
    void trainingIsPausedAfterEachResize() throws IOException {
        RequestTrace trace = burst();
        assumed.resizeSeconds = 60;
        AtomicInteger steps = new AtomicInteger();

        ReplayResult result = ReplayResult.of(
                trace,
                load -> steps.getAndIncrement() < 600 ? new Split.Shares(3, 3, 1) : new Split.Shares(1, 1, 3),
                assumed);

        assertThat(result.trainingGpuHours()).isCloseTo((4 * 120 + 12 * 180) / 3_600.0, within(0.002));
    }

    @Test
    void aDailyCycleHasATenthOfItsRequestsAtMidnight() throws IOException {
        Map<Long, Long> byHour = read("2023-11-16 18:00:00,1,1\n2023-11-16 18:00:02,1,1").daily(2).requests().stream()
                .collect(Collectors.groupingBy(request -> request.millis() / 3_600_000, Collectors.counting()));

        assertThat(byHour).hasSize(48);
        assertThat(byHour.get(24L)).isBetween(360L, 400L);
        assertThat(byHour.get(36L)).isBetween(3_550L, 3_600L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "noon,1,1|timestamp",
                "2023-11-16 17:59:59,1,1|timestamp",
                "2024-11-16 18:00:00,1,1|timestamp",
                "2023-11-16 18:00:01,-1,1|contexttokens",
                "2023-11-16 18:00:01,1|line"
            })
    void aBadRowIsRefusedWithItsLine(String row, String field) {
        assertThatThrownBy(() -> read("2023-11-16 18:00:00,1,1\n" + row))
                .isInstanceOf(TraceException.class)
                .hasMessageContaining("trace.csv:3: " + field);
    }

    @Test
    void aFileWithoutRequestsIsRefused() {
        assertThatThrownBy(() -> read("")).hasMessageContaining("no requests");
    }
}
