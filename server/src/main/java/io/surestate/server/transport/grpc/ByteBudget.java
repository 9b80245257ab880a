package io.surestate.server.transport.grpc;

import io.surestate.server.error.Refused;
import io.surestate.server.share.SharedLimit;
import java.util.HashMap;
import java.util.Map;

/**
 * Bytes that calls share. When they are taken, a reserve of a further quarter serves principals that hold little. It is
 * counted apart, because the last call may exceed the common part by more than that. Thread-safe.
 */
public final class ByteBudget {
    private static final int RESERVE_DIVISOR = 4;

    private final String name;
    private final long smallBytes;
    private final long bytesMax;
    private final SharedLimit reserve;
    private final Map<String, Long> byPrincipal = new HashMap<>();
    private long commonBytes;
    private long reserveBytes;

    /** @param smallBytes a call that takes no more is never refused, so that large calls cannot lock out ordinary ones */
    public ByteBudget(String name, long smallBytes, long bytesMax) {
        this.name = name;
        this.smallBytes = smallBytes;
        this.bytesMax = bytesMax;
        this.reserve = new SharedLimit(0, bytesMax / RESERVE_DIVISOR);
    }

    boolean counts(long bytes) {
        return bytes > smallBytes;
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Returns an empty lease for a call. */
    public Lease lease(CallOwner owner) {
        return new Lease(owner);
    }

    /** What one call or message takes. Its user must order the calls of its methods. */
    public final class Lease {
        private final CallOwner owner;
        private long bytes;
        private long counted;
        private String principal = "";
        private boolean inReserve;

        private Lease(CallOwner owner) {
            this.owner = owner;
        }

        public long bytes() {
            return bytes;
        }

        /**
         * Changes the size. The last call may exceed the limit, so that a large one is not starved.
         *
         * @throws Refused if the others take all of it; nothing has changed then
         */
        public void resize(long to) {
            if (counted > 0 || counts(to)) {
                change(this, counts(to) ? to : 0);
            }
            bytes = to;
        }
    }

    private synchronized void change(Lease lease, long to) {
        count(lease, -1);
        try {
            if (to > lease.counted) {
                String principal = lease.owner.principal();
                boolean needsReserve = commonBytes >= bytesMax;
                if (needsReserve && !reserve.admits(reserveBytes, () -> byPrincipal.getOrDefault(principal, 0L), to)) {
                    throw Refused.exhausted("server memory: over " + (bytesMax >> 20) + "Mi of " + name
                            + " (expected: try again, with fewer large calls at a time, or raise SURESTATED_HEAP)");
                }
                lease.principal = principal;
                lease.inReserve = needsReserve;
            }
            lease.counted = to;
        } finally {
            count(lease, 1);
        }
    }

    private void count(Lease lease, int sign) {
        long bytes = sign * lease.counted;
        if (lease.inReserve) {
            reserveBytes += bytes;
        } else {
            commonBytes += bytes;
        }
        if (byPrincipal.merge(lease.principal, bytes, Long::sum) == 0) {
            byPrincipal.remove(lease.principal);
        }
    }
}
