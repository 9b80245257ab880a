package io.surestate.agent.core;

import java.util.Map;
import java.util.TreeMap;

/**
 * The node's lease, as the agent counts it. Agent thread only; times in milliseconds on the boot clock.
 *
 * <p>Counted from the moment at which the acknowledged heartbeat was sent: the leader cannot have counted from an
 * earlier one.
 */
final class Lease {
    private static final int IN_FLIGHT_MAX = 64;

    private final TreeMap<Long, Long> sentMillis = new TreeMap<>();
    private long deadlineMillis;
    private long lastSequence;
    private long lastUnawaited;

    Lease(long deadlineMillis) {
        this.deadlineMillis = deadlineMillis;
    }

    /** A heartbeat leaves now. Returns its sequence. */
    long sent(long nowMillis) {
        lastSequence++;
        sentMillis.put(lastSequence, nowMillis);
        if (sentMillis.size() > IN_FLIGHT_MAX) {
            sentMillis.pollFirstEntry();
        }
        return lastSequence;
    }

    /**
     * A heartbeat was acknowledged.
     *
     * @param leaseMillis 0 = not renewed
     */
    void acknowledged(long sequence, long leaseMillis) {
        Long sent = sentMillis.get(sequence);
        if (sent == null) {
            return;
        }
        sentMillis.headMap(sequence, true).clear();
        if (leaseMillis > 0) {
            deadlineMillis = Math.max(deadlineMillis, sent + leaseMillis);
        }
    }

    /** A leader may ignore the heartbeats so far, so none of them counts as unanswered. An answer still renews the lease. */
    void awaitNoAnswer() {
        lastUnawaited = lastSequence;
    }

    /** Moment at which the oldest heartbeat without an answer was sent, or {@code otherwise}. */
    long oldestUnansweredMillis(long otherwise) {
        Map.Entry<Long, Long> first = sentMillis.higherEntry(lastUnawaited);
        return first == null ? otherwise : first.getValue();
    }

    /** Heartbeats of a stream that is gone are answered by nobody. */
    void streamGone() {
        sentMillis.clear();
    }

    boolean valid(long nowMillis) {
        return nowMillis < deadlineMillis;
    }

    long deadlineMillis() {
        return deadlineMillis;
    }
}
