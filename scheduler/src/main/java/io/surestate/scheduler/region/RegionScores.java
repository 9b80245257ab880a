package io.surestate.scheduler.region;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.DataLocation;
import io.surestate.api.v1.EstimateJobResponse;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Region;
import io.surestate.api.v1.RegionOffer;
import io.surestate.api.v1.StartBasis;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Weighs expected start, data, latency and price against each other, all as time. Pure. */
public final class RegionScores {
    /** This wait stands for a start that a region cannot predict. Longer waits count the same. */
    private static final long WAIT_MILLIS_MAX = 30L * 86_400_000;

    private static final int ROUND_TRIPS = 1_000;
    private static final long RUN_MILLIS_DEFAULT = 3_600_000;
    private static final long GAIN_MILLIS_MIN = 60_000;
    private static final double GAIN_FRACTION_MIN = 0.2;

    /** What a region has answered, and how fast. */
    public record Estimate(Region region, EstimateJobResponse answer, long latencyMillis) {}

    private RegionScores() {}

    /** Returns the wait that follows from a region's own explanation of a job. */
    public static long waitMillis(JobExplanation explanation, long nowMillis) {
        if (explanation.getStartBasis() == StartBasis.START_BASIS_NOW) {
            return 0;
        }
        return explanation.getExpectedStartMillis() == 0
                ? WAIT_MILLIS_MAX
                : Math.max(0, explanation.getExpectedStartMillis() - nowMillis);
    }

    /** Returns the offers, best first and refusals last. Among equals, the local region wins. */
    public static List<RegionOffer> compare(JobSpec job, List<Estimate> estimates, Map<String, Region> regions) {
        List<Estimate> willing = estimates.stream()
                .filter(each -> each.answer().getRefusal().isEmpty())
                .toList();
        double cheapest =
                willing.stream().mapToDouble(each -> price(each.region())).min().orElse(1);
        long runMillis = willing.stream()
                .mapToLong(each -> Math.min(WAIT_MILLIS_MAX, each.answer().getPredictedRunMillis()))
                .filter(predicted -> predicted > 0)
                .min()
                .orElse(job.getTimeLimitMillis() == 0 ? RUN_MILLIS_DEFAULT : job.getTimeLimitMillis());
        return estimates.stream()
                .sorted(Comparator.comparing(each -> !each.region().getLocal()))
                .map(each -> offer(job, each, regions, Math.round((price(each.region()) / cheapest - 1) * runMillis)))
                .sorted(Comparator.comparingLong(
                        offer -> offer.getRefusal().isEmpty() ? offer.getScoreMillis() : Long.MAX_VALUE))
                .toList();
    }

    /** Returns whether a job that waits should give up its place in a queue. */
    public static boolean isWorthMoving(RegionOffer present, RegionOffer other) {
        return present.getRefusal().isEmpty()
                && other.getRefusal().isEmpty()
                && present.getScoreMillis() - other.getScoreMillis()
                        >= Math.max(GAIN_MILLIS_MIN, GAIN_FRACTION_MIN * present.getScoreMillis());
    }

    private static RegionOffer offer(JobSpec job, Estimate estimate, Map<String, Region> regions, long pricePenalty) {
        RegionOffer.Builder offer =
                RegionOffer.newBuilder().setRegion(estimate.region().getName());
        String refusal = estimate.answer().getRefusal();
        if (!refusal.isEmpty()) {
            return offer.setRefusal(refusal.substring(0, Math.min(refusal.length(), ApiLimits.REASON_CHARS_MAX)))
                    .build();
        }
        long wait = Math.clamp(estimate.answer().getWaitMillis(), 0, WAIT_MILLIS_MAX);
        long transfer = job.getDataList().stream()
                .filter(data -> !data.getRegion().equals(offer.getRegion()))
                .mapToLong(data -> transferMillis(
                        data, regions.getOrDefault(data.getRegion(), estimate.region()), estimate.region()))
                .sum();
        return offer.setWaitMillis(wait)
                .setTransferMillis(transfer)
                .setLatencyMillis(estimate.latencyMillis())
                .setPricePenaltyMillis(pricePenalty)
                .setScoreMillis(wait + transfer + ROUND_TRIPS * estimate.latencyMillis() + pricePenalty)
                .build();
    }

    private static long transferMillis(DataLocation data, Region from, Region to) {
        return Math.round(data.getSizeBytes() * 8_000.0 / Math.min(from.getBitsPerSecond(), to.getBitsPerSecond()));
    }

    private static double price(Region region) {
        return Double.parseDouble(region.getPrice());
    }
}
