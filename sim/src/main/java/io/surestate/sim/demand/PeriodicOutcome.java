package io.surestate.sim.demand;

import java.util.Arrays;
import java.util.List;

/**
 * The result of a {@link PeriodicReplay}. Times are in seconds.
 *
 * @param periodic the start delays of the periodic tenant
 * @param others those of the log's jobs, to the start of the run that completed
 * @param lostProcessorSeconds the work of runs that were preempted
 */
public record PeriodicOutcome(
        Delays periodic, Delays others, double othersSlowdown, int preemptions, double lostProcessorSeconds) {
    /** Statistics of start delays. */
    public record Delays(int jobs, double mean, double standardDeviation, double p95, double max) {
        static Delays of(List<Double> seconds) {
            double[] sorted =
                    seconds.stream().mapToDouble(each -> each).sorted().toArray();
            if (sorted.length == 0) {
                return new Delays(0, 0, 0, 0, 0);
            }
            double mean = Arrays.stream(sorted).sum() / sorted.length;
            double squares = Arrays.stream(sorted)
                    .map(each -> (each - mean) * (each - mean))
                    .sum();
            return new Delays(
                    sorted.length,
                    mean,
                    Math.sqrt(squares / sorted.length),
                    sorted[(int) Math.ceil(0.95 * sorted.length) - 1],
                    sorted[sorted.length - 1]);
        }
    }
}
