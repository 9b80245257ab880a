package io.surestate.agent.fake;

import io.surestate.agent.core.TelemetrySample;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.Nic;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Telemetry;
import java.util.List;

/** Generates varying telemetry for simulated nodes, below the pressure thresholds unless their tasks say otherwise. Stateless. */
public final class FakeTelemetry {
    private static final long READING_MILLIS = 1_000;
    private static final long ADAPTER_BITS_PER_SECOND = 400_000_000_000L;

    private FakeTelemetry() {}

    /** Returns the node with a network adapter whose use these readings give, unless it has its own. */
    public static NodeSpec.Builder withAdapter(NodeSpec spec) {
        return spec.getNicsCount() > 0
                ? spec.toBuilder()
                : spec.toBuilder().addNics(Nic.newBuilder().setName("fake0").setBitsPerSecond(ADAPTER_BITS_PER_SECOND));
    }

    /** Returns the newest of a node, which is the same for a second. */
    public static TelemetrySample of(int node, List<Device> devices, long nowMillis, NodeEffect tasks) {
        long number = 1 + nowMillis / READING_MILLIS;
        Telemetry.Builder reading = Telemetry.newBuilder()
                .setLoadMilli(figure(number, node, 0, 900))
                .setMemoryUsedBytes((long) figure(number, node, 1, 256) << 30)
                .setNetworkMilli(Math.min(1_000, 10 * tasks.networkPercent() + figure(number, node, 2, 100)))
                .setTemperatureCelsius(Math.max(tasks.celsius(), 35 + figure(number, node, 7, 10)))
                .setPowerMilli(devices.isEmpty() ? 0 : 500);
        for (Device device : devices) {
            int ordinal = device.getOrdinal();
            int limitWatts = (int) device.getMaxWatts();
            reading.addDevices(DeviceTelemetry.newBuilder()
                    .setOrdinal(ordinal)
                    .setUseMilli(tasks.devices().contains(ordinal) ? figure(number, node, 3 + ordinal, 1_000) : 0)
                    .setMemoryUsedBytes(
                            (long) figure(number, node, 4 + ordinal, (int) (device.getMemoryBytes() >> 30)) << 30)
                    .setTemperatureCelsius(40 + figure(number, node, 5 + ordinal, 30))
                    .setPowerWatts(figure(number, node, 6 + ordinal, limitWatts))
                    .setPowerLimitWatts(limitWatts)
                    .setClockMhz(1_980));
        }
        reading.getDevicesOrBuilderList()
                .forEach(device -> reading.setTemperatureCelsius(
                        Math.max(reading.getTemperatureCelsius(), device.getTemperatureCelsius())));
        return new TelemetrySample(number, reading.build());
    }

    /** 0 to {@code most}, neighbouring ones unlike each other. */
    private static int figure(long number, int node, int what, int most) {
        long mixed = (number * 31 + node) * 0x9E37_79B9_7F4A_7C15L + what * 0xC2B2_AE3D_27D4_EB4FL;
        return (int) Long.remainderUnsigned(mixed ^ (mixed >>> 29), most + 1L);
    }
}
