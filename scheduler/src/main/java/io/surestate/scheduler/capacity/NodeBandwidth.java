package io.surestate.scheduler.capacity;

import java.util.List;

/**
 * The network bandwidth of a node, as levels that lie about 9% apart, so that machines which are nearly equal count as equal.
 *
 * @param total is the level of all its NICs together, from 0 for an unknown speed to {@link #LEVEL_MAX}
 * @param unclaimed is the level of what no allocation had requested when the node's row was built
 */
record NodeBandwidth(int total, int unclaimed) {
    static final int LEVEL_MAX = 255;

    private static final NodeBandwidth UNKNOWN = new NodeBandwidth(0, 0);
    private static final int LEVELS_PER_DOUBLING = 8;

    /** The usual speeds are this one times a power of two, and so lie in the middle of a level. */
    private static final double USUAL_BITS_PER_SECOND = 100e9;

    private static final int USUAL_LEVEL = 128;

    /** A NIC that is so many times slower than the fastest serves management, or is a port without a link. */
    private static final int SLOWER_MAX = 8;

    /** @param degraded whether a port is down or slow, which halves the bandwidth, since collectives wait for their slowest port */
    static NodeBandwidth of(List<Consumable> named, boolean degraded) {
        long fastest = 0;
        for (Consumable one : named) {
            fastest = one.kind() == Consumable.Kind.NIC ? Math.max(fastest, one.capacity()) : fastest;
        }
        if (fastest == 0) {
            return UNKNOWN;
        }
        double total = 0;
        double unclaimed = 0;
        for (Consumable one : named) {
            if (one.kind() == Consumable.Kind.NIC && one.capacity() > fastest / SLOWER_MAX) {
                total += (double) one.capacity();
                unclaimed += (double) one.free();
            }
        }
        double share = degraded ? 0.5 : 1;
        return new NodeBandwidth(level(total * share), level(unclaimed * share));
    }

    private static int level(double bitsPerSecond) {
        double level =
                USUAL_LEVEL + LEVELS_PER_DOUBLING * Math.log(bitsPerSecond / USUAL_BITS_PER_SECOND) / Math.log(2);
        return (int) Math.round(Math.clamp(level, 0, LEVEL_MAX));
    }
}
