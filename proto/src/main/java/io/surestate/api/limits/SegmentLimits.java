package io.surestate.api.limits;

/** Bounds of network isolation. Apply and all agents depend on the ports, so those cannot change. */
public final class SegmentLimits {
    /** The ports from here on are reserved as source ports. Linux's ephemeral ports end at 60999. */
    public static final int FIRST_PORT = 61_184;

    public static final int LAST_PORT = 65_535;

    /** Of one job on one node, and so its connections from that node to one address and port. */
    public static final int PORTS_PER_RANGE = 256;

    public static final int RANGES = (LAST_PORT + 1 - FIRST_PORT) / PORTS_PER_RANGE;

    /** Of a job, including those of its tenant. */
    public static final int DESTINATIONS_MAX = 64;

    public static final int ADDRESSES_PER_NODE_MAX = 64;

    private SegmentLimits() {}
}
