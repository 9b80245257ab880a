package io.surestate.scheduler.demand;

/** The amount of one resource that was held in each of the latest hours. Hours count from the epoch. Not thread-safe. */
public final class HourlyUsage {
    public static final long HOUR_MILLIS = 3_600_000;

    private final float[] means;
    /** Holds the amount at the start of each hour. */
    private final float[] levels;

    private long newest;

    /** @param hours how many it keeps */
    public HourlyUsage(int hours) {
        means = new float[hours];
        levels = new float[hours];
    }

    /** Adds an amount that was held between two timestamps. What is older than the kept hours is left out. */
    public void add(long from, long to, double amount) {
        if (to <= from) {
            return;
        }
        long last = (to - 1) / HOUR_MILLIS;
        advance(last);
        for (long hour = Math.max(from / HOUR_MILLIS, oldest()); hour <= last; hour++) {
            long start = hour * HOUR_MILLIS;
            long held = Math.min(to, start + HOUR_MILLIS) - Math.max(from, start);
            means[slot(hour)] += (float) (amount * held / HOUR_MILLIS);
            levels[slot(hour)] += from <= start ? (float) amount : 0;
        }
    }

    /** An end before all kept hours means that the clock was set back, and the series starts again. */
    private void advance(long hour) {
        long stale = hour < oldest() ? means.length : Math.min(means.length, hour - newest);
        for (long i = 0; i < stale; i++) {
            means[slot(hour - i)] = 0;
            levels[slot(hour - i)] = 0;
        }
        newest = stale > 0 ? hour : newest;
    }

    private long oldest() {
        return newest - means.length + 1;
    }

    private int slot(long hour) {
        return Math.floorMod(hour, means.length);
    }

    /** Adds its hours to a history that ends at the start of this hour. */
    public void addTo(UsageHistory history, long origin) {
        long first = origin - history.hours();
        for (long hour = Math.max(first, oldest()); hour < origin && hour <= newest; hour++) {
            history.add((int) (hour - first), means[slot(hour)], levels[slot(hour)]);
        }
    }
}
