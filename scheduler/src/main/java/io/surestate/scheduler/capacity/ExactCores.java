package io.surestate.scheduler.capacity;

import io.surestate.api.Names;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * Tracks the free thousandths of each core. A task has its whole cores to itself. The fraction of its request goes to
 * the fullest core that has room, so that whole cores stay whole.
 */
final class ExactCores implements Cores {
    private static final int WHOLE_MILLI = 1000;

    private final CoreLayout layout;
    private final int[] ids;
    private final int[] free;
    private final int[] numaNodes;
    private long freeMilli;
    private int wholeFree;
    private int partialMax;

    /** @param freeMilli gives the free thousandths of the core with an id */
    ExactCores(CoreLayout layout, IntUnaryOperator freeMilli) {
        this.layout = layout;
        this.ids = layout.ids;
        this.numaNodes = layout.numaNodes;
        this.free = new int[ids.length];
        for (int i = 0; i < ids.length; i++) {
            free[i] = freeMilli.applyAsInt(ids[i]);
            if (free[i] < 0 || free[i] > WHOLE_MILLI) {
                throw new IllegalArgumentException(Names.message("free", Integer.toString(free[i]), "0-1000"));
            }
        }
        summarize();
    }

    private void summarize() {
        long sum = 0;
        int whole = 0;
        int partial = 0;
        for (int milli : free) {
            sum += milli;
            if (milli == WHOLE_MILLI) {
                whole++;
            } else if (milli > partial) {
                partial = milli;
            }
        }
        freeMilli = sum;
        wholeFree = whole;
        partialMax = partial;
    }

    @Override
    public long capacityMilli() {
        return (long) ids.length * WHOLE_MILLI;
    }

    @Override
    public long freeMilli() {
        return freeMilli;
    }

    @Override
    public boolean fits(long milli) {
        long whole = milli / WHOLE_MILLI;
        int fraction = (int) (milli % WHOLE_MILLI);
        return whole + (fraction > partialMax ? 1 : 0) <= wholeFree;
    }

    @Override
    public boolean fitsIn(long milli, int numaNode) {
        int whole = 0;
        int partial = 0;
        for (int i = 0; i < free.length; i++) {
            if (numaNodes[i] == numaNode && free[i] == WHOLE_MILLI) {
                whole++;
            } else if (numaNodes[i] == numaNode) {
                partial = Math.max(partial, free[i]);
            }
        }
        int fraction = (int) (milli % WHOLE_MILLI);
        return milli / WHOLE_MILLI + (fraction > partial ? 1 : 0) <= whole;
    }

    @Override
    public CoreShares choose(long milli, int numaNode) {
        int whole = (int) (milli / WHOLE_MILLI);
        int fraction = (int) (milli % WHOLE_MILLI);
        int[] taken = new int[ids.length];
        takeWhole(taken, takeWhole(taken, whole, numaNode, true), numaNode, false);
        if (fraction > 0) {
            taken[sharedCore(taken, fraction, numaNode)] = fraction;
        }
        int count = 0;
        int[] chosen = new int[whole + (fraction == 0 ? 0 : 1)];
        int[] shares = new int[chosen.length];
        for (int i = 0; i < ids.length; i++) {
            if (taken[i] > 0) {
                chosen[count] = ids[i];
                shares[count++] = taken[i];
            }
        }
        return new CoreShares(Arrays.stream(shares).asLongStream().sum(), chosen, shares);
    }

    /** Picks whole cores inside or outside the NUMA node; returns how many are still needed. */
    private int takeWhole(int[] taken, int wanted, int numaNode, boolean inside) {
        int left = wanted;
        for (int i = 0; i < ids.length && left > 0; i++) {
            if (free[i] == WHOLE_MILLI && (numaNodes[i] == numaNode) == inside) {
                taken[i] = WHOLE_MILLI;
                left--;
            }
        }
        return left;
    }

    /** Returns the fullest core that fits the fraction, preferring the NUMA node, then already shared cores. */
    private int sharedCore(int[] taken, int fraction, int numaNode) {
        int best = -1;
        for (int i = 0; i < free.length; i++) {
            boolean usable = taken[i] == 0 && free[i] >= fraction;
            if (usable && (best < 0 || before(i, best, numaNode))) {
                best = i;
            }
        }
        return best;
    }

    private boolean before(int one, int other, int numaNode) {
        boolean oneInside = numaNodes[one] == numaNode;
        return oneInside == (numaNodes[other] == numaNode) ? free[one] < free[other] : oneInside;
    }

    @Override
    public void change(Fit fit, int sign) {
        if (fit.coreCount() == 0 && fit.cpuMilli() > 0) {
            throw new IllegalArgumentException(
                    Names.message("cpuMilli", Long.toString(fit.cpuMilli()), "shares of named cores"));
        }
        for (int i = 0; i < fit.coreCount(); i++) {
            int next = next(fit, i, sign);
            if (next < 0 || next > WHOLE_MILLI) {
                throw new IllegalArgumentException(Names.message(
                        "core " + fit.coreId(i), Integer.toString(fit.coreMilli(i)), "free stays in 0-1000"));
            }
        }
        for (int i = 0; i < fit.coreCount(); i++) {
            free[position(fit.coreId(i))] = next(fit, i, sign);
        }
        summarize();
    }

    private int next(Fit fit, int index, int sign) {
        return free[position(fit.coreId(index))] + sign * fit.coreMilli(index);
    }

    private int position(int id) {
        int position = layout.position(id);
        if (position < 0) {
            throw new IllegalArgumentException(Names.message("core", Integer.toString(id), "a core of the node"));
        }
        return position;
    }

    @Override
    public long fitKey() {
        return (freeMilli * (free.length + 1) + wholeFree) * (WHOLE_MILLI + 1) + partialMax;
    }
}
