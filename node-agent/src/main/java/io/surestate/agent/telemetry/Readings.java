package io.surestate.agent.telemetry;

import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.Telemetry;
import java.util.List;

/** Computes telemetry from a sample of the counters. Pure. */
final class Readings {
    private static final int WHOLE_MILLI = 1_000;
    private static final double LOAD_MILLI_MAX = 1_000_000;
    private static final double CELSIUS_MAX = 1_000;

    private Readings() {}

    static Telemetry of(Counters now, List<DeviceTelemetry> devices) {
        return Telemetry.newBuilder()
                .setLoadMilli((int) bounded(WHOLE_MILLI * now.load() / now.cores(), LOAD_MILLI_MAX))
                .setMemoryUsedBytes(Math.max(0, now.memoryUsedBytes()))
                .setNetworkMilli(now.networkMilli())
                .setTemperatureCelsius(Math.max(
                        (int) bounded(now.celsius(), CELSIUS_MAX),
                        devices.stream()
                                .mapToInt(DeviceTelemetry::getTemperatureCelsius)
                                .max()
                                .orElse(0)))
                .setPowerMilli(power(devices))
                .addAllDevices(devices)
                .build();
    }

    /** Of the devices that tell both, together. */
    private static int power(List<DeviceTelemetry> devices) {
        long drawn = 0;
        long limit = 0;
        for (DeviceTelemetry device : devices) {
            if (device.getPowerLimitWatts() > 0) {
                drawn += device.getPowerWatts();
                limit += device.getPowerLimitWatts();
            }
        }
        return limit == 0 ? 0 : (int) bounded(WHOLE_MILLI * (double) drawn / limit, LOAD_MILLI_MAX);
    }

    private static double bounded(double value, double most) {
        return Double.isNaN(value) ? 0 : Math.max(0, Math.min(most, value));
    }
}
