package io.surestate.agent.traffic;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Turns consecutive readings of counters into the use of the busiest link. Not thread-safe. */
final class FlowMeter {
    private static final int WHOLE_MILLI = 1_000;
    private static final double NANOS_PER_SECOND = 1e9;

    /** Some drivers understate their speed, but a counter that grows so many times faster than its link has jumped. */
    private static final double USE_MAX = 16;

    private Map<String, Seen> before = Map.of();
    private long beforeNanos;

    /** The use is a fraction of the link's speed, and 0 if it was not measured. */
    private record Seen(long count, double use) {}

    /**
     * Returns the use since the last call in thousandths. A counter that was reset keeps its last use for one interval, so that the
     * reset does not end the node's pressure.
     */
    int useMilli(List<Flow> flows, long nanos) {
        double seconds = (nanos - beforeNanos) / NANOS_PER_SECOND;
        Map<String, Seen> now = new HashMap<>();
        Map<String, Double> byLink = new HashMap<>();
        for (Flow flow : flows) {
            Seen last = before.getOrDefault(flow.counter(), new Seen(flow.count(), 0));
            // The difference is also right when a counter of 64 bits wraps.
            double bits = (double) (flow.count() - last.count()) * flow.bytesPerUnit() * Byte.SIZE;
            double use = bits == 0 ? 0 : bits / seconds / flow.bitsPerSecond();
            boolean measured = use >= 0 && use <= USE_MAX;
            now.put(flow.counter(), new Seen(flow.count(), measured ? use : 0));
            byLink.merge(flow.link(), measured ? use : last.use(), Double::sum);
        }
        before = now;
        beforeNanos = nanos;
        double busiest = byLink.values().stream().reduce(0.0, Math::max);
        return (int) Math.round(WHOLE_MILLI * Math.min(1, busiest));
    }
}
