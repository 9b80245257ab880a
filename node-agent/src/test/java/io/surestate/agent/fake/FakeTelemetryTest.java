package io.surestate.agent.fake;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.core.TelemetrySample;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.manifest.hardware.FakeNodes;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FakeTelemetryTest {
    private static final List<Device> GPUS =
            FakeNodes.parse("fakeNodes", "1x8").spec(0).getDevicesList();

    @Test
    void readingsDifferOverTimeAndStayWithinWhatHardwareDoes() {
        TelemetrySample first = FakeTelemetry.of(3, GPUS, 1_000_000, NodeEffect.NONE);
        assertThat(FakeTelemetry.of(3, GPUS, 1_000_999, NodeEffect.NONE)).isEqualTo(first);
        TelemetrySample next = FakeTelemetry.of(3, GPUS, 1_001_000, NodeEffect.NONE);
        assertThat(next.number()).isEqualTo(first.number() + 1);
        assertThat(next.telemetry()).isNotEqualTo(first.telemetry());
        assertThat(FakeTelemetry.of(4, GPUS, 1_000_000, NodeEffect.NONE).telemetry())
                .isNotEqualTo(first.telemetry());
        for (int step = 0; step < 1_000; step++) {
            assertThat(FakeTelemetry.of(step, GPUS, step * 1_000L, new NodeEffect(0, 0, Set.of(0, 1, 2, 3, 4, 5, 6, 7)))
                            .telemetry()
                            .getDevicesList())
                    .hasSize(8)
                    .allMatch((DeviceTelemetry device) -> device.getUseMilli() >= 0
                            && device.getUseMilli() <= 1_000
                            && device.getTemperatureCelsius() <= 70);
        }
    }

    @Test
    void onlyTheDevicesOfTasksAreBusy() {
        NodeEffect tasks = new NodeEffect(0, 0, Set.of(1)).plus(new NodeEffect(0, 0, Set.of(6)));

        assertThat(FakeTelemetry.of(3, GPUS, 0, tasks).telemetry().getDevicesList())
                .filteredOn(device -> device.getUseMilli() > 0)
                .extracting(DeviceTelemetry::getOrdinal)
                .containsExactly(1, 6);
    }

    @Test
    void tasksHeatTheirNodeAndUseItsAdapter() {
        NodeEffect tasks = new NodeEffect(90, 40, Set.of()).plus(new NodeEffect(80, 45, Set.of()));

        assertThat(FakeTelemetry.of(3, GPUS, 0, tasks).telemetry().getTemperatureCelsius())
                .isEqualTo(90);
        assertThat(FakeTelemetry.of(3, GPUS, 0, tasks).telemetry().getNetworkMilli())
                .isBetween(850, 950);
        assertThat(FakeTelemetry.of(3, GPUS, 0, NodeEffect.NONE).telemetry().getTemperatureCelsius())
                .isBetween(40, 70);
    }
}
