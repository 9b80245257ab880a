package io.surestate.agent.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.Telemetry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadingsTest {
    private static Counters counters(double load, double celsius) {
        return new Counters(4, load, 5_000, celsius, 0);
    }

    @Test
    void loadIsPerCoreAndWhatIsUnknownIsNothing() {
        Telemetry known = Readings.of(counters(6, 71.6), List.of());
        assertThat(known.getLoadMilli()).isEqualTo(1_500);
        assertThat(known.getTemperatureCelsius()).isEqualTo(71);
        assertThat(known.getMemoryUsedBytes()).isEqualTo(5_000);
        Telemetry unknown = Readings.of(counters(-1, Double.NaN), List.of());
        assertThat(unknown.getLoadMilli()).isZero();
        assertThat(unknown.getTemperatureCelsius()).isZero();
    }

    @Test
    void theHottestDeviceAndThePowerOfAllTogetherCount() {
        Telemetry reading = Readings.of(
                counters(0, 60),
                List.of(
                        DeviceTelemetry.newBuilder()
                                .setTemperatureCelsius(84)
                                .setPowerWatts(700)
                                .setPowerLimitWatts(700)
                                .build(),
                        DeviceTelemetry.newBuilder()
                                .setOrdinal(1)
                                .setTemperatureCelsius(50)
                                .setPowerWatts(350)
                                .setPowerLimitWatts(700)
                                .build(),
                        DeviceTelemetry.newBuilder()
                                .setOrdinal(2)
                                .setPowerWatts(900)
                                .build()));
        assertThat(reading.getTemperatureCelsius()).isEqualTo(84);
        assertThat(reading.getPowerMilli()).isEqualTo(750);
        assertThat(reading.getDevicesCount()).isEqualTo(3);
    }

    @Test
    void thisMachineCanBeRead() {
        MachineTelemetry machine = new MachineTelemetry(System::nanoTime, List::of, Path.of("/sys"), Runnable::run);
        assertThat(machine.newest()).isEmpty();
        machine.refresh();
        assertThat(machine.newest())
                .hasValueSatisfying(read ->
                        assertThat(read.telemetry().getMemoryUsedBytes()).isPositive());
    }
}
