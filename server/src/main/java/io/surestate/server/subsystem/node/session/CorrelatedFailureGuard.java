package io.surestate.server.subsystem.node.session;

/**
 * Pauses failure detection when many nodes go silent at once, as after a leader change or network outage: while nodes
 * keep returning, for at most one lease. Leader loop only.
 */
final class CorrelatedFailureGuard {
    private static final int NODES_MIN = 10;
    private static final int DIVISOR = 5;

    private int silentBefore = Integer.MAX_VALUE;
    private long endNanos;
    private boolean believed;

    /**
     * Call once per heartbeat timeout.
     *
     * @param silent nodes now
     * @param nodes in all
     * @return whether nobody is to be suspected yet
     */
    boolean mayPass(int silent, int nodes, long nowNanos, long leaseNanos) {
        boolean waiting = silentBefore != Integer.MAX_VALUE;
        if (silent == 0) {
            silentBefore = Integer.MAX_VALUE;
            believed = false;
            return false;
        }
        if (believed || (!waiting && silent <= Math.max(NODES_MIN, nodes / DIVISOR))) {
            return false;
        }
        endNanos = waiting ? endNanos : nowNanos + leaseNanos;
        believed = silent >= silentBefore || nowNanos - endNanos >= 0;
        silentBefore = silent;
        return !believed;
    }
}
