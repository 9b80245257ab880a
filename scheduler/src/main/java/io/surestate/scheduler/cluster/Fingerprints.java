package io.surestate.scheduler.cluster;

import io.surestate.scheduler.PlacementView.Reserved;
import java.util.Set;

/**
 * Identifies what is reserved by 64 bits, since a pass compares that for every request. A set's own hash code is the sum of its
 * members', which is equal for n1 and n2, and for n0 and n3. Pure.
 */
final class Fingerprints {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private Fingerprints() {}

    /** Returns the fingerprint of a sequence with one more number. That of nothing but zeros is 0. */
    static long with(long sequence, long next) {
        return Long.rotateLeft(sequence * MULTIPLIER, Integer.SIZE) + next;
    }

    /** Returns a number other than 0. */
    static long of(long holder, Reserved reserved) {
        return with(with(with(of(reserved.nodes()), of(reserved.consumables())), holder), 0) | 1;
    }

    private static long of(Set<String> names) {
        long all = 0;
        for (String name : names) {
            for (int at = 0; at < name.length(); at++) {
                all = with(all, name.charAt(at));
            }
            all = with(all, 0);
        }
        return all;
    }
}
