package io.surestate.server.share;

import io.surestate.api.access.Portals;
import java.util.HashMap;
import java.util.Map;

/** Counts what each principal holds of a {@link SharedLimit}. The people of a portal count as one. Thread-safe. */
public final class SharedCounter {
    private final SharedLimit limit;
    private final Map<String, Long> byPrincipal = new HashMap<>();
    private long used;

    public SharedCounter(SharedLimit limit) {
        this.limit = limit;
    }

    /** Takes an amount if the limit admits it, and returns whether it did. */
    public synchronized boolean tryAcquire(String principal, long amount) {
        boolean admitted = admits(principal, amount);
        if (admitted) {
            acquire(principal, amount);
        }
        return admitted;
    }

    public synchronized boolean admits(String principal, long amount) {
        return limit.admits(used, () -> of(principal), amount);
    }

    /** Takes an amount, also beyond the limit. */
    public synchronized void acquire(String principal, long amount) {
        used += amount;
        String holder = Portals.credentialHolder(principal);
        if (byPrincipal.merge(holder, amount, Long::sum) == 0) {
            byPrincipal.remove(holder);
        }
    }

    public void release(String principal, long amount) {
        acquire(principal, -amount);
    }

    public synchronized long of(String principal) {
        return byPrincipal.getOrDefault(Portals.credentialHolder(principal), 0L);
    }

    public synchronized long used() {
        return used;
    }
}
