package io.surestate.server.subsystem.node.session;

import java.util.IdentityHashMap;

/** Bounds the bytes of large messages that wait in the leader's buffers for all agents together. Leader loop only. */
final class SendWindow {
    /** Up to this size a message is always sent: stalled agents delay no ordinary start or stop elsewhere. */
    private static final int SMALL_BYTES = 32 << 10;

    private final long bytesMax;
    private final IdentityHashMap<AgentLink, Integer> buffered = new IdentityHashMap<>();

    SendWindow(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Whether a message may be sent now; if so it counts until its link is ready again. */
    boolean acquire(AgentLink link, int bytes) {
        if (bytes <= SMALL_BYTES) {
            return true;
        }
        buffered.keySet().removeIf(AgentLink::ready);
        boolean open = buffered.values().stream().mapToLong(Integer::longValue).sum() < bytesMax;
        if (open) {
            buffered.merge(link, bytes, Integer::sum);
        }
        return open;
    }
}
