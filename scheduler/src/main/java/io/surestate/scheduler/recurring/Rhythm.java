package io.surestate.scheduler.recurring;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/**
 * Regular arrivals, and when the next is expected. Times are in milliseconds.
 *
 * @param margin the next arrival is expected within this time before or after {@code next}
 */
public record Rhythm(long period, long next, long margin) {
    /** A rhythm needs this many arrivals on time. */
    public static final int ARRIVALS_MIN = 5;

    private static final long DAY = 86_400_000;
    private static final int WEEK_DAYS = 7;
    private static final long PERIOD_MIN = 5_000;
    private static final long PERIOD_MAX = 8 * DAY;
    private static final long MARGIN_MIN = 1_000;
    /** An arrival is on time if it deviates by at most this fraction of the period. */
    private static final double TOLERANCE = 0.1;
    /** This fraction of the arrivals must be on time, and this fraction of the periods must have one. */
    private static final double REGULAR = 0.7;
    /** The margin is this many mean deviations of the past arrivals. */
    private static final double MARGIN_DEVIATIONS = 4;
    /** The margin is at least this fraction of the period. */
    private static final double MARGIN_PART_MIN = 0.005;
    /** One of this many latest arrivals must be on time. */
    private static final int ANCHORS = 3;

    /**
     * Returns the rhythm of all these ascending times, or else that of the latest ones, in case the schedule has
     * changed.
     */
    public static Optional<Rhythm> of(long[] times) {
        if (times.length < ARRIVALS_MIN) {
            return Optional.empty();
        }
        Optional<Rhythm> ofAll = fit(times);
        Optional<Rhythm> ofLatest = fit(Arrays.copyOfRange(times, times.length - ARRIVALS_MIN, times.length));
        return ofAll.filter(all -> all.end() > times[times.length - 1]).or(() -> ofLatest);
    }

    private static Optional<Rhythm> fit(long[] times) {
        long[] gaps = IntStream.range(1, times.length)
                .mapToLong(i -> times[i] - times[i - 1])
                .sorted()
                .toArray();
        double period = usualGap(gaps);
        if (period < PERIOD_MIN || period > PERIOD_MAX) {
            return Optional.empty();
        }
        NavigableMap<Long, Long> onTime = new TreeMap<>();
        for (int anchor = times.length - 1; anchor >= times.length - ANCHORS; anchor--) {
            NavigableMap<Long, Long> found = onTime(times, times[anchor], period);
            onTime = found.size() > onTime.size() ? found : onTime;
        }
        long periods = onTime.lastKey() - onTime.firstKey() + 1;
        boolean regular = onTime.size() >= ARRIVALS_MIN && onTime.size() >= REGULAR * Math.max(times.length, periods);
        return regular ? Optional.of(through(onTime)) : Optional.empty();
    }

    /** Returns the mean of the gaps near the median, in which the jitter of consecutive arrivals cancels. */
    private static double usualGap(long[] ascending) {
        long median = ascending[(ascending.length - 1) / 2];
        return Arrays.stream(ascending)
                .filter(gap -> Math.abs(gap - median) <= 2 * TOLERANCE * median)
                .average()
                .orElseThrow();
    }

    /** Returns the first arrival that is on time in each period, by the number of periods from the anchor. */
    private static NavigableMap<Long, Long> onTime(long[] times, long anchor, double period) {
        NavigableMap<Long, Long> found = new TreeMap<>();
        for (long time : times) {
            double periods = (time - anchor) / period;
            if (Math.abs(periods - Math.rint(periods)) <= TOLERANCE) {
                found.putIfAbsent(Math.round(periods), time);
            }
        }
        return found;
    }

    /** Returns the least-squares line through the arrivals. */
    private static Rhythm through(NavigableMap<Long, Long> onTime) {
        long last = onTime.lastEntry().getValue();
        double meanNumber =
                onTime.keySet().stream().mapToLong(number -> number).average().orElseThrow();
        double meanTime = onTime.values().stream()
                .mapToLong(time -> time - last)
                .average()
                .orElseThrow();
        double covariance = 0;
        double variance = 0;
        for (Map.Entry<Long, Long> arrival : onTime.entrySet()) {
            double number = arrival.getKey() - meanNumber;
            covariance += number * (arrival.getValue() - last - meanTime);
            variance += number * number;
        }
        double period = covariance / variance;
        LongUnaryOperator expected = number -> last + Math.round(meanTime + period * (number - meanNumber));
        double deviation = onTime.entrySet().stream()
                .mapToLong(arrival -> Math.abs(arrival.getValue() - expected.applyAsLong(arrival.getKey())))
                .average()
                .orElseThrow();
        double margin = Math.min(TOLERANCE * period, Math.max(MARGIN_PART_MIN * period, MARGIN_DEVIATIONS * deviation));
        long next = onTime.lastKey() + 1;
        while (Math.abs(period - DAY) < TOLERANCE * DAY && isDayOff(onTime, next)) {
            next++;
        }
        return new Rhythm(Math.round(period), expected.applyAsLong(next), Math.max(MARGIN_MIN, Math.round(margin)));
    }

    /** Returns whether a daily job left out this weekday in both of the last two weeks. */
    private static boolean isDayOff(NavigableMap<Long, Long> onTime, long day) {
        return onTime.firstKey() < day - 2 * WEEK_DAYS
                && !onTime.containsKey(day - WEEK_DAYS)
                && !onTime.containsKey(day - 2 * WEEK_DAYS);
    }

    public long start() {
        return next - margin;
    }

    public long end() {
        return next + margin;
    }
}
