package io.surestate.scheduler.demand;

import io.surestate.api.limits.DemandLimits;
import java.util.Arrays;

/** What was held in consecutive hours up to an origin, and what is held at that origin. Not thread-safe. */
public final class UsageHistory {
    /** The mean of each hour. */
    final double[] means;
    /** The amount at the start of each hour, and then at the origin. */
    final double[] levels;

    /** Hours in which nothing was held. */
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

    /** The mean of an hour; 0 = the oldest. */
    public double mean(int hour) {
        return means[hour];
    }

    /** Held at the origin. */
    public double now() {
        return levels[means.length];
    }

    /** Amount times hours, counting the present amount for one hour. */
    public double area() {
        return Arrays.stream(means).sum() + now();
    }

    /**
     * What a forecast could know at the start of an hour: at most {@link DemandLimits#HISTORY_HOURS}, from the first in
     * which anything was held.
     */
    public UsageHistory knownAt(int hour) {
        int first = Math.max(0, hour - DemandLimits.HISTORY_HOURS);
        while (first < hour && means[first] == 0) {
            first++;
        }
        return new UsageHistory(Arrays.copyOfRange(means, first, hour), Arrays.copyOfRange(levels, first, hour + 1));
    }
}
