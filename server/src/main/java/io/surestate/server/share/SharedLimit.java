package io.surestate.server.share;

import java.util.function.LongSupplier;

/**
 * A limit on something that all principals use. Anybody may use it up to {@code common}. The rest is a reserve for
 * principals that hold little: one gets more only if its total then is no more than what was free. Pure.
 */
public record SharedLimit(long common, long max) {
    private static final int RESERVE_DIVISOR = 8;

    /** Adds a reserve of an eighth to a limit, all of which one principal alone may still use. */
    public static SharedLimit above(long common) {
        return new SharedLimit(common, common + Math.max(2, common / RESERVE_DIVISOR));
    }

    /**
     * Returns whether a principal may take so much more.
     *
     * @param used what all principals hold
     * @param own what this one holds; it is asked only if the reserve is needed
     */
    public boolean admits(long used, LongSupplier own, long more) {
        return used + more <= common || own.getAsLong() + more <= max - used;
    }
}
