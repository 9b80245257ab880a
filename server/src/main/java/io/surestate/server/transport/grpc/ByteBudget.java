package io.surestate.server.transport.grpc;

import io.surestate.server.error.Refused;

/** Bytes that calls share. Thread-safe. */
public final class ByteBudget {
    private final String name;
    private final long smallBytes;
    private final long bytesMax;
    private long used;

    /** @param smallBytes a call that takes no more is never refused, so that large calls cannot lock out ordinary ones */
    public ByteBudget(String name, long smallBytes, long bytesMax) {
        this.name = name;
        this.smallBytes = smallBytes;
        this.bytesMax = bytesMax;
    }

    boolean counts(long bytes) {
        return bytes > smallBytes;
    }

    long bytesMax() {
        return bytesMax;
    }

    /**
     * Changes what one call takes. The last call may exceed the limit, so that a large one is not starved.
     *
     * @throws Refused if the others take all of it; nothing has changed then
     */
    public void resize(long from, long to) {
        if (counts(from) || counts(to)) {
            change(counts(from) ? from : 0, counts(to) ? to : 0);
        }
    }

    private synchronized void change(long from, long to) {
        if (to > from && used - from >= bytesMax) {
            throw Refused.exhausted("server memory: over " + (bytesMax >> 20) + "Mi of " + name
                    + " (expected: try again, with fewer large calls at a time, or raise SURESTATED_HEAP)");
        }
        used += to - from;
    }
}
