package io.surestate.agent.rdma;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** What the polls of one port have shown since the agent started. Not thread-safe. */
final class PortHistory {
    static final int FLAPS = 3;
    static final Duration FLAP_WINDOW = Duration.ofMinutes(10);

    private static final int POLLS_UNTIL_CABLED = 3;
    private static final int POLLS_UNTIL_DOWN = 2;

    /** The times of its last few losses of the link. */
    private final Deque<Long> downs = new ArrayDeque<>();

    private long linkDowns = -1;
    private long activePolls;
    private long inactivePollsInRow;

    /** Takes a poll; empty = the port is missing. */
    void add(Optional<RdmaPort> port, long nanos) {
        boolean active = port.filter(RdmaPort::isActive).isPresent();
        long count = port.map(RdmaPort::linkDowns).orElse(-1L);
        // The counter also has the losses between two polls. It may be reset, and stops at its maximum.
        long counted = count >= 0 && linkDowns >= 0 ? count - linkDowns : 0;
        long added = Math.max(counted, !active && inactivePollsInRow == 0 ? 1 : 0);
        for (long i = 0; activePolls > 0 && i < Math.min(added, FLAPS); i++) {
            downs.addLast(nanos);
        }
        while (downs.size() > FLAPS || (!downs.isEmpty() && nanos - downs.getFirst() > FLAP_WINDOW.toNanos())) {
            downs.removeFirst();
        }
        linkDowns = count;
        activePolls += active ? 1 : 0;
        inactivePollsInRow = active ? 0 : inactivePollsInRow + 1;
    }

    boolean isCabled() {
        return activePolls >= POLLS_UNTIL_CABLED;
    }

    /** After a boot, a port is down until it has come up. */
    boolean isDown() {
        return activePolls == 0 || inactivePollsInRow >= POLLS_UNTIL_DOWN;
    }

    boolean flaps() {
        return downs.size() >= FLAPS;
    }
}
