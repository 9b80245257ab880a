package io.surestate.scheduler.demand;

import io.surestate.api.limits.DemandLimits;
import java.util.Arrays;

/** What was held in consecutive hours up to an origin, and what is held at that origin. Not thread-safe. */
public final class UsageHistory {
    /** Holds the mean of each hour. */
    final double[] means;
    /** Holds the amount at the start of each hour, followed by that at the origin. */
    final double[] levels;

    /** Creates a history of this many hours in which nothing was held. */
    public UsageHistory(int hours) {
        this(new double[hours], new double[hours + 1]);
    }

    private UsageHistory(double[] means, double[] levels) {
        this.means = means;
        this.levels = levels;
    }

    void add(int hour, double mean, double level) {
        means[hour] += mean;
        levels[hour] += level;
    }

    void addNow(double level) {
        levels[means.length] += level;
    }

    public int hours() {
        return means.length;
    }

    /** Returns the mean of an hour, where 0 is the oldest. */
    public double mean(int hour) {
        return means[hour];
    }

    /** Returns the amount that is held at the origin. */
    public double now() {
        return levels[means.length];
    }

    /** Returns the sum of amount times hours, counting the present amount for one hour. */
    public double area() {
        return Arrays.stream(means).sum() + now();
    }

    /**
     * Returns the history that a forecast could know at the start of an hour. It has at most
     * {@link DemandLimits#HISTORY_HOURS}, and begins with the first in which anything was held.
     */
    public UsageHistory knownAt(int hour) {
        int first = Math.max(0, hour - DemandLimits.HISTORY_HOURS);
        while (first < hour && means[first] == 0) {
            first++;
        }
        return new UsageHistory(Arrays.copyOfRange(means, first, hour), Arrays.copyOfRange(levels, first, hour + 1));
    }
}
