package io.surestate.server.subsystem.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.NodeTelemetry;
import io.surestate.api.v1.Telemetry;
import java.util.List;
import org.junit.jupiter.api.Test;

class TelemetryCacheTest {
    private static final long SECOND = 1_000_000_000L;

    private long now = 1_000 * SECOND;
    private final TelemetryCache board = new TelemetryCache(() -> now);

    private static Telemetry reading(int load, int... uses) {
        Telemetry.Builder reading = Telemetry.newBuilder().setLoadMilli(load);
        for (int i = 0; i < uses.length; i++) {
            reading.addDevices(DeviceTelemetry.newBuilder()
                    .setOrdinal(2 * i)
                    .setUseMilli(uses[i])
                    .setEccCorrected(7));
        }
        return reading.build();
    }

    private NodeTelemetry reported() {
        return board.reported("n").orElseThrow();
    }

    @Test
    void tellsTheLastTheMeanAndTheGreatestOfTheLastMinute() {
        for (int load = 100; load <= 500; load += 100) {
            board.recordTelemetry("n", reading(load, load, 0));
            now += 5 * SECOND;
        }
        assertThat(reported().getLast()).isEqualTo(reading(500, 500, 0));
        assertThat(reported().getMean().getLoadMilli()).isEqualTo(300);
        assertThat(reported().getMax().getLoadMilli()).isEqualTo(500);
        assertThat(reported().getMax().getDevices(0).getUseMilli()).isEqualTo(500);
        assertThat(reported().getMax().getDevices(1).getOrdinal()).isEqualTo(2);
        assertThat(reported().getAgeMillis()).isEqualTo(5_000);
    }

    @Test
    void whatIsOlderThanAMinuteIsForgotten() {
        board.recordTelemetry("n", reading(900));
        now += 61 * SECOND;
        board.recordTelemetry("n", reading(100));
        assertThat(reported().getMean().getLoadMilli()).isEqualTo(100);
        assertThat(reported().getMax().getLoadMilli()).isEqualTo(100);
        now += 61 * SECOND;
        assertThat(reported().getMax().getLoadMilli()).isZero();
        assertThat(reported().getLast().getLoadMilli()).isEqualTo(100);
    }

    @Test
    void otherDevicesBeginANewWindow() {
        board.recordTelemetry("n", reading(900, 900));
        board.recordTelemetry("n", reading(100, 100, 300));
        assertThat(reported().getMean()).isEqualTo(reported().getMax());
        assertThat(reported().getMean().getDevicesCount()).isEqualTo(2);
    }

    @Test
    void aDecisionKeepsTheNodeButNotItsDevices() {
        board.recordTelemetry("n", reading(700, 1, 2));
        assertThat(board.of("n")).isEqualTo(reading(700));
        assertThat(board.of("unknown")).isEqualTo(Telemetry.getDefaultInstance());
    }

    @Test
    void aHotDeviceIsPressure() {
        board.recordTelemetry(
                "n", Telemetry.newBuilder().setTemperatureCelsius(90).build());
        assertThat(board.strain("n")).isEqualTo(1);
        assertThat(reported().getStrain()).isEqualTo(1);
    }

    @Test
    void linksBetweenDevicesAreKeptForAMinuteAndAddedUpForANode() {
        for (long gigabits : List.of(8L, 24L)) {
            board.recordTelemetry(
                    "n",
                    Telemetry.newBuilder()
                            .addDevices(link(0, gigabits))
                            .addDevices(link(1, gigabits))
                            .build());
        }
        assertThat(reported().getMean().getDevices(1).getDeviceLinkBitsPerSecond())
                .isEqualTo(16_000_000_000L);
        assertThat(reported().getMax().getDevices(1).getDeviceLinkBitsPerSecond())
                .isEqualTo(24_000_000_000L);
        assertThat(board.gauges(node -> false).lines())
                .contains(
                        "surestate_node_device_link_bytes_per_second{node=\"n\"} 6.0E9",
                        "surestate_node_device_link_errors{node=\"n\"} 4.0");
    }

    private static DeviceTelemetry link(int ordinal, long gigabits) {
        return DeviceTelemetry.newBuilder()
                .setOrdinal(ordinal)
                .setDeviceLinkBitsPerSecond(gigabits * 1_000_000_000)
                .setDeviceLinkErrors(2)
                .build();
    }

    @Test
    void pagesGoByName() {
        for (int i = 0; i < 5; i++) {
            board.recordTelemetry("n" + i, reading(i));
        }
        assertThat(board.after("", 2)).extracting(NodeTelemetry::getNode).containsExactly("n0", "n1");
        assertThat(board.after("n1", 9)).extracting(NodeTelemetry::getNode).containsExactly("n2", "n3", "n4");
        board.forget("n3");
        assertThat(board.after("n2", 9)).extracting(NodeTelemetry::getNode).containsExactly("n4");
    }

    @Test
    void gaugesHaveOneLineANode() {
        assertThat(board.gauges(node -> false)).isEmpty();
        board.recordTelemetry("a", reading(700, 500, 100));
        board.recordTelemetry("b", reading(100));
        assertThat(board.gauges(node -> false).lines())
                .contains(
                        "# TYPE surestate_node_load_ratio gauge",
                        "surestate_node_load_ratio{node=\"a\"} 0.7",
                        "surestate_node_load_ratio{node=\"b\"} 0.1",
                        "surestate_node_device_use_ratio{node=\"a\"} 0.3");
    }

    @Test
    void powerIsExportedOnlyWhereItWasMeasured() {
        Telemetry.Builder idle = reading(1, 1).toBuilder().setPowerMilli(0);
        board.recordTelemetry("unmeasured", idle.build());
        idle.getDevicesBuilder(0).setPowerLimitWatts(700);
        board.recordTelemetry("idle", idle.build());
        board.recordTelemetry("busy", idle.setPowerMilli(500).build());
        assertThat(board.gauges(node -> false).lines().filter(line -> line.startsWith("surestate_node_power_ratio")))
                .containsExactly(
                        "surestate_node_power_ratio{node=\"busy\"} 0.5",
                        "surestate_node_power_ratio{node=\"idle\"} 0.0");
    }

    @Test
    void memoryBandwidthCountsOnlyWhereItWasMeasured() {
        board.recordTelemetry("n", reading(1, 1, 1));
        assertThat(reported().getMean().hasMemoryBandwidthBytesPerSecond()).isFalse();
        assertThat(board.gauges(node -> false).lines()).noneMatch(line -> line.matches("surestate.*bandwidth.*"));
        for (int value : List.of(0, 600)) {
            Telemetry.Builder measured = reading(1, 1, 1).toBuilder().setMemoryBandwidthBytesPerSecond(value);
            measured.getDevicesBuilder(0).setMemoryBandwidthMilli(value);
            board.recordTelemetry("n", measured.build());
            assertThat(reported().getMax().hasMemoryBandwidthBytesPerSecond()).isTrue();
        }
        assertThat(reported().getMean().getMemoryBandwidthBytesPerSecond()).isEqualTo(300);
        assertThat(reported().getMean().getDevices(0).getMemoryBandwidthMilli()).isEqualTo(300);
        assertThat(reported().getMax().getDevices(1).hasMemoryBandwidthMilli()).isFalse();
        assertThat(board.of("n")).isEqualTo(reading(1));
        assertThat(board.gauges(node -> false).lines())
                .contains(
                        "surestate_node_memory_bandwidth_bytes_per_second{node=\"n\"} 600.0",
                        "surestate_node_device_memory_bandwidth_ratio{node=\"n\"} 0.6");
    }

    @Test
    void unknownReadingsHaveNoSeries() {
        board.recordTelemetry("hung", Telemetry.getDefaultInstance());
        board.recordTelemetry("plain", Telemetry.getDefaultInstance());

        assertThat(board.gauges("hung"::equals)
                        .lines()
                        .filter(line -> line.matches("surestate_node_(device_use|temperature|device.*hung).*")))
                .containsExactly(
                        "surestate_node_temperature_celsius{node=\"plain\"} 0.0",
                        "surestate_node_device_use_ratio{node=\"plain\"} 0.0");
    }
}
