package io.surestate.scheduler.queue;

import io.surestate.api.limits.SchedulingLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Keeps the newest {@value #KEPT} ratios of actual to requested run time for each tenant, user, kind of job and
 * request. Beyond {@link SchedulingLimits#RUN_KINDS_MAX} keys, it forgets the least recently used. Thread-safe.
 */
public final class RunHistory {
    private static final int KEPT = 16;
    /** A key is used for predictions once it has this many samples. */
    private static final int ENOUGH = 3;

    private static final long ANY = Long.MIN_VALUE;

    private final Rings<Key> ratios = new Rings<>();
    private final Rings<Integer> times = new Rings<>();

    private record Key(String tenant, long user, long kind, long requested) {}

    /** Learns from a job that ended after running for {@code ran}. */
    public synchronized void ended(QueuedJob job, long ran) {
        double ratio = job.requested() == 0 ? 1 : (double) ran / job.requested();
        keys(job).forEach(key -> ratios.push(key, ratio));
        if (job.hasUser()) {
            times.push(job.user(), (double) ran);
        }
    }

    /**
     * Returns the job's keys, most specific first. A job without a limit says nothing about how its user sets limits.
     */
    private static List<Key> keys(QueuedJob job) {
        List<Key> keys = new ArrayList<>();
        if (job.hasUser()) {
            keys.add(new Key(job.tenant(), job.user(), job.kind(), job.requested()));
            keys.add(new Key(job.tenant(), job.user(), ANY, job.requested()));
            if (job.hasLimit()) {
                keys.add(new Key(job.tenant(), job.user(), ANY, ANY));
            }
        }
        keys.add(new Key(job.tenant(), ANY, ANY, job.requested()));
        return keys;
    }

    /** Predicts a job's run time, and falls back to its requested time. */
    public synchronized long predict(Prediction prediction, QueuedJob job) {
        return switch (prediction) {
            case NONE -> job.requested();
            case MEDIAN_RATIO -> clamp(medianRatio(job) * job.requested(), job.requested());
            case LAST_TWO -> lastTwo(job);
        };
    }

    /** Replaces this history with another, which must not be used afterwards. */
    public synchronized void replaceWith(RunHistory other) {
        ratios.rings.clear();
        ratios.rings.putAll(other.ratios.rings);
        times.rings.clear();
        times.rings.putAll(other.times.rings);
    }

    private double medianRatio(QueuedJob job) {
        for (Key key : keys(job)) {
            Optional<Ring> ring = ratios.get(key).filter(known -> known.size >= ENOUGH);
            if (ring.isPresent()) {
                return ring.get().lowerMedian();
            }
        }
        return 1;
    }

    private long lastTwo(QueuedJob job) {
        return times.get(job.user())
                .filter(ring -> job.hasUser() && ring.size >= 2)
                .map(ring -> clamp((ring.newest(0) + ring.newest(1)) / 2, job.requested()))
                .orElse(job.requested());
    }

    private static long clamp(double time, long requested) {
        return Math.min(requested, Math.max(1, (long) Math.floor(time)));
    }

    /** Keeps a ring buffer for each key, with the least recently updated first. */
    private static final class Rings<K> {
        private final SequencedMap<K, Ring> rings = new LinkedHashMap<>();

        Optional<Ring> get(K key) {
            return Optional.ofNullable(rings.get(key));
        }

        void push(K key, double value) {
            Ring ring = rings.computeIfAbsent(key, _ -> new Ring());
            ring.push(value);
            rings.putLast(key, ring);
            if (rings.size() > SchedulingLimits.RUN_KINDS_MAX) {
                rings.pollFirstEntry();
            }
        }
    }

    private static final class Ring {
        private final double[] values = new double[KEPT];
        private int size;
        private int next;

        void push(double value) {
            values[next] = value;
            next = (next + 1) % KEPT;
            size = Math.min(KEPT, size + 1);
        }

        double newest(int back) {
            return values[Math.floorMod(next - 1 - back, KEPT)];
        }

        double lowerMedian() {
            double[] sorted = Arrays.copyOf(values, size);
            Arrays.sort(sorted);
            return sorted[(size - 1) / 2];
        }
    }
}
