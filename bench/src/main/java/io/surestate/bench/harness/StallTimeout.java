package io.surestate.bench.harness;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Waits for work to complete and fails if it stalls.
 *
 * @param atMost the longest time without progress
 */
public record StallTimeout(Duration atMost) {
    public static final StallTimeout ORDINARY = new StallTimeout(Duration.ofSeconds(60));

    /**
     * Returns once nothing is outstanding.
     *
     * @param pollInterval the polling interval
     * @param problem describes the outstanding work on timeout
     * @throws BenchmarkFailed if progress stalls
     */
    public void awaitNone(LongSupplier missing, Duration pollInterval, Supplier<String> problem)
            throws InterruptedException {
        long fewest = missing.getAsLong();
        long changedNanos = System.nanoTime();
        while (fewest > 0) {
            Thread.sleep(pollInterval.toMillis());
            long now = missing.getAsLong();
            if (now < fewest) {
                fewest = now;
                changedNanos = System.nanoTime();
            } else if (System.nanoTime() - changedNanos > atMost.toNanos()) {
                throw new BenchmarkFailed("no progress for " + atMost.toSeconds() + " s: " + problem.get());
            }
        }
    }
}
