package io.surestate.scheduler.policy;

import io.surestate.scheduler.capacity.Shape;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the recently requested shapes, with decay: all counts are halved when their sum reaches a bound, and the
 * rarest shapes are evicted. Not thread-safe.
 *
 * <p>It also decides when to retrain. That is often at first, but later only when the distribution has drifted, because
 * retraining invalidates all cached scores.
 */
final class ShapeFrequencies {
    private static final int ARRIVALS_KEPT = 16_384;
    private static final int SHAPES_KEPT = 1_024;
    /** Up to this many arrivals, retraining happens at geometrically growing intervals. */
    private static final int EARLY_MAX = 8_192;

    private static final int EARLY_PART = 4;
    /** The drift is checked once in this many arrivals. */
    private static final int DRIFT_CHECK_EVERY = 1_024;
    /** Retraining needs this fraction of the arrivals to have shifted since the last training. */
    private static final double CHANGED_PART = 0.1;

    /**
     * One shape's fraction of the arrivals.
     *
     * @param weight from 0 to 1
     */
    record Part(Shape shape, double weight) {}

    private final Map<Shape, Integer> counts = new LinkedHashMap<>();
    private List<Part> learned = List.of();
    private long arrivals;
    private long nextDriftCheck = 1;
    private int total;

    /** Counts an arrival and says whether it is time to learn. */
    boolean observe(Shape shape) {
        counts.merge(shape, 1, Integer::sum);
        total++;
        if (total >= ARRIVALS_KEPT) {
            halve();
        }
        if (counts.size() > SHAPES_KEPT) {
            forgetRarest();
        }
        if (++arrivals < nextDriftCheck) {
            return false;
        }
        boolean early = arrivals <= EARLY_MAX;
        nextDriftCheck = arrivals + (early ? Math.max(1, arrivals / EARLY_PART) : DRIFT_CHECK_EVERY);
        return early || changedPart() > CHANGED_PART;
    }

    private void halve() {
        counts.replaceAll((shape, count) -> count / 2);
        counts.values().removeIf(count -> count == 0);
        recount();
    }

    private void forgetRarest() {
        List<Integer> sorted = counts.values().stream().sorted().toList();
        int median = sorted.get(sorted.size() / 2);
        counts.values().removeIf(count -> count <= median);
        recount();
    }

    private void recount() {
        total = counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Returns how far the distribution has drifted since the last training. */
    private double changedPart() {
        double missing = 0;
        for (Part part : learned) {
            double now = (double) counts.getOrDefault(part.shape, 0) / total;
            missing += Math.max(0, part.weight - now);
        }
        return missing;
    }

    /** Returns the number of arrivals from which the frequencies were counted. */
    int total() {
        return total;
    }

    /**
     * Returns all shapes with their frequencies, most frequent first and then by first arrival, and keeps them as the
     * baseline for the drift.
     */
    List<Part> trainingSet() {
        List<Part> parts = new ArrayList<>(counts.size());
        counts.forEach((shape, count) -> parts.add(new Part(shape, (double) count / total)));
        parts.sort(Comparator.comparingDouble(Part::weight).reversed());
        learned = List.copyOf(parts);
        return learned;
    }
}
