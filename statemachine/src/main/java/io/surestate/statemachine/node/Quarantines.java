package io.surestate.statemachine.node;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.DeviceFalls;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Quarantine;
import io.surestate.api.v1.Settings;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Updates the device quarantine of one node. An unhealthy device is quarantined until it is healthy and unallocated;
 * from the second fault on, also until it has been healthy for a hold-down time that doubles each time. A flapping
 * device thus changes capacity at most three times per hold-down. Not thread-safe.
 */
final class Quarantines {
    private static final int DOUBLINGS_MAX = 30;

    private final Settings settings;
    private final long nowMillis;
    private final long wallOffsetMillis;
    private final TreeMap<Integer, Quarantine> all = new TreeMap<>();
    private final TreeMap<Integer, DeviceFalls> faults = new TreeMap<>();

    Quarantines(NodeStatus status, ClusterMeta meta, long nowMillis) {
        this.settings = meta.getSettings();
        this.wallOffsetMillis = meta.getWallOffsetMillis();
        this.nowMillis = nowMillis;
        status.getQuarantinedList().forEach(quarantine -> all.put(quarantine.getOrdinal(), quarantine));
        status.getDeviceFallsList().forEach(fallen -> faults.put(fallen.getOrdinal(), fallen));
    }

    /** Ordinals. */
    Set<Integer> devices() {
        return new TreeSet<>(all.keySet());
    }

    /** Quarantines an unhealthy device, with a default reason if none is given. */
    void markUnhealthy(int ordinal, String reason) {
        Quarantine before = all.get(ordinal);
        if (before == null) {
            fell(ordinal);
            all.put(
                    ordinal,
                    begun(ordinal)
                            .setReason(reason.isEmpty() ? "reported unhealthy" : reason)
                            .build());
        } else {
            all.put(ordinal, before.toBuilder().clearUntilMillis().clearServed().build());
        }
    }

    /** Applies an agent's report of an unhealthy device. Memory that a task has left counts as no fault. */
    void reported(int ordinal, String reason, boolean leftoverMemory) {
        Quarantine before = all.get(ordinal);
        if (before != null && before.getLeftoverMemory() && !leftoverMemory) {
            all.remove(ordinal);
        } else if (leftoverMemory) {
            Quarantine.Builder withheld = before == null ? begun(ordinal).setLeftoverMemory(true) : before.toBuilder();
            all.put(ordinal, withheld.setReason(reason).build());
        }
        markUnhealthy(ordinal, reason);
    }

    private Quarantine.Builder begun(int ordinal) {
        return Quarantine.newBuilder().setOrdinal(ordinal).setSinceMillis(nowMillis + wallOffsetMillis);
    }

    private void fell(int ordinal) {
        DeviceFalls before = faults.getOrDefault(ordinal, DeviceFalls.getDefaultInstance());
        faults.put(
                ordinal,
                DeviceFalls.newBuilder()
                        .setOrdinal(ordinal)
                        .setFalls(isForgotten(before) ? 1 : Math.min(before.getFalls(), Integer.MAX_VALUE - 1) + 1)
                        .build());
    }

    /** The device recovered or was removed; it leaves quarantine once unallocated and past probation. */
    void markHealthy(int ordinal, boolean held) {
        Quarantine before = all.get(ordinal);
        if (before == null) {
            return;
        }
        if (before.getLeftoverMemory()) {
            all.remove(ordinal);
            return;
        }
        long holdDown = holdDownMillis(ordinal);
        if (holdDown > 0 && before.getUntilMillis() == 0) {
            all.put(
                    ordinal,
                    before.toBuilder().setUntilMillis(nowMillis + holdDown).build());
        } else if (!held && (holdDown == 0 || before.getServed())) {
            all.remove(ordinal);
            faults.computeIfPresent(
                    ordinal,
                    (same, fallen) -> fallen.toBuilder()
                            .setUsableSinceMillis(Math.max(1, nowMillis + wallOffsetMillis))
                            .setUsableSinceOffsetMillis(wallOffsetMillis)
                            .build());
        }
    }

    /** Ends the probations that would last until this cluster time at most. */
    void endUntil(long millis) {
        all.replaceAll(
                (ordinal, quarantine) -> quarantine.getUntilMillis() != 0 && quarantine.getUntilMillis() <= millis
                        ? quarantine.toBuilder().setServed(true).build()
                        : quarantine);
    }

    private long holdDownMillis(int ordinal) {
        int times =
                faults.getOrDefault(ordinal, DeviceFalls.getDefaultInstance()).getFalls();
        return times < 2
                ? 0
                : Math.min(
                        settings.getHoldDownMillis() << Math.min(times - 2, DOUBLINGS_MAX),
                        NodeLimits.HOLD_DOWN_MILLIS_MAX);
    }

    private boolean isForgotten(DeviceFalls fallen) {
        return fallen.getUsableSinceMillis() != 0
                && nowMillis - (fallen.getUsableSinceMillis() - fallen.getUsableSinceOffsetMillis())
                        >= NodeLimits.DEVICE_FALLS_REMEMBERED_MILLIS;
    }

    /** Writes the result back to the node status. */
    void into(NodeStatus.Builder status) {
        faults.values().removeIf(this::isForgotten);
        status.clearQuarantined()
                .addAllQuarantined(all.values())
                .clearDeviceFalls()
                .addAllDeviceFalls(faults.values());
    }
}
