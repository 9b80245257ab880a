package io.surestate.server.subsystem.node.telemetry;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.Telemetry;
import java.util.Arrays;

/**
 * A one-minute sliding window of a node's telemetry: sum, count and maximum in a few time buckets, without allocation
 * per sample. Recreated when the node's devices change. Not thread-safe.
 */
final class TelemetryWindow {
    static final int SLOTS = 3;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long SLOT_NANOS = NodeLimits.TELEMETRY_WINDOW_MILLIS * NANOS_PER_MILLI / SLOTS;
    private static final int NODE_FIGURES = 6;
    private static final int DEVICE_FIGURES = 8;
    private static final long ABSENT = -1;

    private final int[] ordinals;
    private final int figures;
    private final long[] sums;
    private final long[] greatest;
    private final int[] counts;
    /** Which stretch of time a slot is of; a slot of an older one is empty. */
    private final long[] stretches = new long[SLOTS];

    private final long[] now;

    TelemetryWindow(Telemetry first) {
        ordinals = new int[first.getDevicesCount()];
        for (int i = 0; i < ordinals.length; i++) {
            ordinals[i] = first.getDevices(i).getOrdinal();
        }
        figures = NODE_FIGURES + DEVICE_FIGURES * ordinals.length;
        sums = new long[SLOTS * figures];
        greatest = new long[SLOTS * figures];
        now = new long[figures];
        counts = new int[SLOTS * figures];
        Arrays.fill(stretches, Long.MIN_VALUE);
    }

    /** Whether it can take readings of these devices. */
    boolean fits(Telemetry reading) {
        if (reading.getDevicesCount() != ordinals.length) {
            return false;
        }
        for (int i = 0; i < ordinals.length; i++) {
            if (reading.getDevices(i).getOrdinal() != ordinals[i]) {
                return false;
            }
        }
        return true;
    }

    void add(Telemetry reading, long nanos) {
        long stretch = Math.floorDiv(nanos, SLOT_NANOS);
        int slot = (int) Math.floorMod(stretch, (long) SLOTS);
        if (stretches[slot] != stretch) {
            stretches[slot] = stretch;
            Arrays.fill(counts, slot * figures, (slot + 1) * figures, 0);
            Arrays.fill(sums, slot * figures, (slot + 1) * figures, 0);
            Arrays.fill(greatest, slot * figures, (slot + 1) * figures, ABSENT);
        }
        read(reading);
        for (int i = 0; i < figures; i++) {
            if (now[i] == ABSENT) {
                continue;
            }
            counts[slot * figures + i]++;
            sums[slot * figures + i] += now[i];
            greatest[slot * figures + i] = Math.max(greatest[slot * figures + i], now[i]);
        }
    }

    private void read(Telemetry reading) {
        now[0] = reading.getLoadMilli();
        now[1] = reading.getMemoryUsedBytes();
        now[2] = reading.getNetworkMilli();
        now[3] = reading.getTemperatureCelsius();
        now[4] = reading.getPowerMilli();
        now[5] = reading.hasMemoryBandwidthBytesPerSecond() ? reading.getMemoryBandwidthBytesPerSecond() : ABSENT;
        for (int i = 0; i < ordinals.length; i++) {
            DeviceTelemetry device = reading.getDevices(i);
            int at = NODE_FIGURES + DEVICE_FIGURES * i;
            now[at] = device.getUseMilli();
            now[at + 1] = device.getMemoryUsedBytes();
            now[at + 2] = device.getTemperatureCelsius();
            now[at + 3] = device.getPowerWatts();
            now[at + 4] = device.getClockMhz();
            now[at + 5] = device.getLinkBitsPerSecond();
            now[at + 6] = device.getDeviceLinkBitsPerSecond();
            now[at + 7] = device.hasMemoryBandwidthMilli() ? device.getMemoryBandwidthMilli() : ABSENT;
        }
    }

    Telemetry mean(long nanos) {
        long[] mean = new long[figures];
        long[] count = new long[figures];
        for (int slot = 0; slot < SLOTS; slot++) {
            if (recent(slot, nanos)) {
                for (int i = 0; i < figures; i++) {
                    count[i] += counts[slot * figures + i];
                    mean[i] += sums[slot * figures + i];
                }
            }
        }
        for (int i = 0; i < figures; i++) {
            mean[i] = count[i] == 0 ? ABSENT : mean[i] / count[i];
        }
        return written(mean);
    }

    Telemetry max(long nanos) {
        long[] max = new long[figures];
        Arrays.fill(max, ABSENT);
        for (int slot = 0; slot < SLOTS; slot++) {
            if (recent(slot, nanos)) {
                for (int i = 0; i < figures; i++) {
                    max[i] = Math.max(max[i], greatest[slot * figures + i]);
                }
            }
        }
        return written(max);
    }

    private boolean recent(int slot, long nanos) {
        return stretches[slot] > Math.floorDiv(nanos, SLOT_NANOS) - SLOTS;
    }

    private Telemetry written(long[] measured) {
        long[] values = Arrays.stream(measured).map(value -> Math.max(0, value)).toArray();
        Telemetry.Builder telemetry = Telemetry.newBuilder()
                .setLoadMilli((int) values[0])
                .setMemoryUsedBytes(values[1])
                .setNetworkMilli((int) values[2])
                .setTemperatureCelsius((int) values[3])
                .setPowerMilli((int) values[4]);
        if (measured[5] != ABSENT) {
            telemetry.setMemoryBandwidthBytesPerSecond(values[5]);
        }
        for (int i = 0; i < ordinals.length; i++) {
            int at = NODE_FIGURES + DEVICE_FIGURES * i;
            telemetry
                    .addDevicesBuilder()
                    .setOrdinal(ordinals[i])
                    .setUseMilli((int) values[at])
                    .setMemoryUsedBytes(values[at + 1])
                    .setTemperatureCelsius((int) values[at + 2])
                    .setPowerWatts((int) values[at + 3])
                    .setClockMhz((int) values[at + 4])
                    .setLinkBitsPerSecond(values[at + 5])
                    .setDeviceLinkBitsPerSecond(values[at + 6]);
            if (measured[at + 7] != ABSENT) {
                telemetry.getDevicesBuilder(i).setMemoryBandwidthMilli((int) values[at + 7]);
            }
        }
        return telemetry.build();
    }
}
