package io.surestate.statemachine.state.value;

import java.util.Arrays;

/** An immutable sorted map from a small number (core id, device ordinal) to thousandths of that thing. Absent = 0. */
public final class Shares {
    /** No shares at all. */
    public static final Shares NONE = new Shares(new int[0], new int[0]);

    private final int[] ids;
    private final int[] milli;

    private Shares(int[] ids, int[] milli) {
        this.ids = ids;
        this.milli = milli;
    }

    /** Takes ownership of both arrays: ascending ids and their amounts. */
    public static Shares adopt(int[] ids, int[] milli) {
        for (int i = 1; i < ids.length; i++) {
            Invariants.check(ids[i - 1] < ids[i], "ids ascend: %d before %d", ids[i - 1], ids[i]);
        }
        return new Shares(ids, milli);
    }

    /** How many ids there are. */
    public int size() {
        return ids.length;
    }

    /** The id at a position, ascending from 0 to {@link #size()} - 1. */
    public int idAt(int position) {
        return ids[position];
    }

    public int milliAt(int position) {
        return milli[position];
    }

    /** Thousandths of this id; 0 for an unknown one. */
    public int milli(int id) {
        int at = positionOf(id);
        return at < 0 ? 0 : milli[at];
    }

    public boolean has(int id) {
        return positionOf(id) >= 0;
    }

    /** The position of an id; negative if absent. */
    public int positionOf(int id) {
        // Most sets of cores have no gaps.
        int guess = ids.length == 0 ? -1 : id - ids[0];
        if (guess < 0 || id > ids[ids.length - 1]) {
            return -1;
        }
        return guess < ids.length && ids[guess] == id ? guess : Arrays.binarySearch(ids, id);
    }

    public long totalMilli() {
        long total = 0;
        for (int m : milli) {
            total += m;
        }
        return total;
    }

    /** Per id the sum; ids that come to 0 are dropped. */
    Shares plus(Shares other) {
        return merged(other, 1);
    }

    /** Per id the difference, never below 0 (a broken invariant); ids that come to 0 are dropped. */
    Shares minus(Shares other) {
        return merged(other, -1);
    }

    /** Subtracts the allocated amounts, clamping at 0. Keeps all ids. */
    Shares leftAfter(Shares held) {
        if (held.ids.length == 0) {
            return this;
        }
        int[] left = milli.clone();
        int h = 0;
        for (int i = 0; i < ids.length; i++) {
            while (h < held.ids.length && held.ids[h] < ids[i]) {
                h++;
            }
            if (h < held.ids.length && held.ids[h] == ids[i]) {
                left[i] = Math.max(0, milli[i] - held.milli[h]);
            }
        }
        return new Shares(ids, left);
    }

    private Shares merged(Shares other, int sign) {
        if (ids.length == 0 && other.ids.length == 0) {
            return this;
        }
        int[] outIds = new int[ids.length + other.ids.length];
        int[] outMilli = new int[outIds.length];
        int n = 0;
        int a = 0;
        int b = 0;
        int lowest = 0;
        while (a < ids.length || b < other.ids.length) {
            boolean takeA = b == other.ids.length || (a < ids.length && ids[a] <= other.ids[b]);
            boolean takeB = a == ids.length || (b < other.ids.length && other.ids[b] <= ids[a]);
            int id = takeA ? ids[a] : other.ids[b];
            int sum = (takeA ? milli[a++] : 0) + (takeB ? sign * other.milli[b++] : 0);
            lowest = Math.min(lowest, sum);
            if (sum != 0) {
                outIds[n] = id;
                outMilli[n++] = sum;
            }
        }
        Invariants.check(lowest == 0, "shares never below 0: %s less %s", this, other);
        return new Shares(Arrays.copyOf(outIds, n), Arrays.copyOf(outMilli, n));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Shares that && Arrays.equals(ids, that.ids) && Arrays.equals(milli, that.milli);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(ids) + Arrays.hashCode(milli);
    }

    @Override
    public String toString() {
        return Arrays.toString(ids) + "=" + Arrays.toString(milli);
    }
}
