package io.surestate.client.scheduler;

import io.surestate.api.v1.NodeReading;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Keeps the latest reading of each node. Times are of any one clock. Not thread-safe. */
final class Readings {
    private static final Reading UNKNOWN = new Reading(Long.MAX_VALUE, 0, 0, 0, 0);

    private final Map<String, Received> byNode = new HashMap<>();
    private boolean wanted;
    private boolean fresh;
    private long nowMillis;

    private record Received(NodeReading reading, long millis) {}

    void want() {
        wanted = true;
    }

    boolean areWanted() {
        return wanted;
    }

    void add(List<NodeReading> readings, long millis) {
        readings.forEach(reading -> byNode.put(reading.getNode(), new Received(reading, millis)));
        fresh |= !readings.isEmpty();
    }

    /** Sets the time of the next rounds, and returns whether a reading has come since the last ones. */
    boolean advance(long millis) {
        boolean had = fresh;
        nowMillis = millis;
        fresh = false;
        return had;
    }

    Reading of(String node) {
        if (!wanted) {
            throw new IllegalStateException(
                    "telemetry: not asked for (expected: Scheduler.runWithTelemetry, or withTelemetry())");
        }
        Received last = byNode.get(node);
        return last == null
                ? UNKNOWN
                : new Reading(
                        last.reading().getAgeMillis() + Math.max(0, nowMillis - last.millis()),
                        last.reading().getTemperatureCelsius(),
                        last.reading().getLoadMilli(),
                        last.reading().getPowerMilli(),
                        last.reading().getFreeBitsPerSecond());
    }
}
