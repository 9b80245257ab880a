package io.surestate.sim.demand;

import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * A synthetic tenant that submits the same job again and again, up to five minutes late. Times are in seconds.
 *
 * @param processors of its job, and its guarantee
 */
public record PeriodicTenant(int processors, long run, long period) {
    private static final int JITTER_MAX = 300;
    private static final int PERIODS_PER_JITTER = 50;

    /** How many runs arrive during a log of this length. */
    public long runs(long span) {
        return (span + period - period / 2) / period;
    }

    /** Its job's time limit. */
    long limit() {
        return run + run / 2;
    }

    /** The same for each call; the first is half a period after {@code from}. */
    long[] arrivals(long from, long to) {
        SplittableRandom random = new SplittableRandom(1);
        long jitter = Math.min(JITTER_MAX, period / PERIODS_PER_JITTER);
        return LongStream.iterate(from + period / 2, time -> time <= to, time -> time + period)
                .map(time -> time + random.nextLong(jitter + 1))
                .toArray();
    }
}
