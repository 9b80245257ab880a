package io.surestate.scheduler.capacity;

import io.surestate.api.Names;

/** Tracks CPU only as a sum of millicores, as planned nodes and published experiments describe it. */
final class FlatCores implements Cores {
    private final long capacityMilli;
    private long freeMilli;

    FlatCores(long capacityMilli, long freeMilli) {
        if (freeMilli < 0 || freeMilli > capacityMilli) {
            throw new IllegalArgumentException(
                    Names.message("freeMilli", Long.toString(freeMilli), "0-" + capacityMilli));
        }
        this.capacityMilli = capacityMilli;
        this.freeMilli = freeMilli;
    }

    @Override
    public long capacityMilli() {
        return capacityMilli;
    }

    @Override
    public long freeMilli() {
        return freeMilli;
    }

    @Override
    public boolean fits(long milli) {
        return milli <= freeMilli;
    }

    @Override
    public boolean fitsIn(long milli, int numaNode) {
        return fits(milli);
    }

    @Override
    public CoreShares choose(long milli, int numaNode) {
        return CoreShares.flat(milli);
    }

    @Override
    public void change(Fit fit, int sign) {
        long milli = sign * fit.cpuMilli();
        long next = freeMilli + milli;
        if (next < 0 || next > capacityMilli) {
            throw new IllegalArgumentException(
                    Names.message("cpuMilli", Long.toString(milli), "free stays in 0-" + capacityMilli));
        }
        freeMilli = next;
    }

    @Override
    public long fitKey() {
        return freeMilli;
    }
}
