package io.surestate.scheduler.queue;

import io.surestate.api.Names;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/** Counts equal processors for the simple model of the simulator. No server uses it. Not thread-safe. */
public final class ProcessorCapacity implements Capacity {
    private final int total;
    private final boolean predicting;
    private final Map<Long, Running> running = new LinkedHashMap<>();
    private final TreeSet<Running> byPredictedEnd = new TreeSet<>();
    private final TreeSet<Running> byRequestedEnd = new TreeSet<>();
    private int free;

    /**
     * @param total at least 1
     * @param predicting whether predicted run times tell when running jobs end, rather than requested ones
     */
    public ProcessorCapacity(int total, boolean predicting) {
        if (total < 1) {
            throw new IllegalArgumentException(Names.message("processors", Integer.toString(total), "at least 1"));
        }
        this.total = total;
        this.predicting = predicting;
        this.free = total;
    }

    public int total() {
        return total;
    }

    public int free() {
        return free;
    }

    @Override
    public boolean tryPlace(QueuedJob job) {
        return job.processors() <= free;
    }

    @Override
    public void take(QueuedJob job, long now) {
        if (job.processors() > free) {
            throw new IllegalStateException("job " + job.id() + " does not fit");
        }
        Running started = new Running(now + job.predicted(), job.id(), now + job.requested(), job.processors());
        if (running.putIfAbsent(job.id(), started) != null) {
            throw new IllegalStateException("job " + job.id() + " runs already");
        }
        byPredictedEnd.add(started);
        byRequestedEnd.add(started.atLimit());
        free -= job.processors();
    }

    /** Frees the processors of a running job that has ended. */
    public void release(long id) {
        Running ended = running.remove(id);
        if (ended == null) {
            throw new IllegalStateException("job " + id + " does not run");
        }
        byPredictedEnd.remove(ended);
        byRequestedEnd.remove(ended.atLimit());
        free += ended.processors;
    }

    @Override
    public Optional<Reservation> reserve(QueuedJob head, long now, boolean tentative) {
        if (head.processors() > total) {
            throw new IllegalArgumentException(
                    Names.message("processors", Integer.toString(head.processors()), "at most " + total));
        }
        boolean predicted = predicting || tentative;
        correct(now);
        long available = free;
        long at = now;
        for (Running job : predicted ? byPredictedEnd : byRequestedEnd) {
            // Jobs that end at the same moment also free their processors for the head.
            if (available >= head.processors() && job.end != at) {
                break;
            }
            available += job.processors;
            at = job.end;
        }
        return Optional.of(new Spare(at, tentative ? 0 : available - head.processors(), predicted));
    }

    /** Expects each running job that has outlived its prediction to run for its requested time. */
    private void correct(long now) {
        while (!byPredictedEnd.isEmpty()
                && byPredictedEnd.first().end <= now
                && byPredictedEnd.first().end < byPredictedEnd.first().requestedEnd) {
            Running wrong = Objects.requireNonNull(byPredictedEnd.pollFirst());
            Running corrected = wrong.atLimit();
            byPredictedEnd.add(corrected);
            running.put(wrong.id, corrected);
        }
    }

    private record Running(long end, long id, long requestedEnd, int processors) implements Comparable<Running> {
        Running atLimit() {
            return new Running(requestedEnd, id, requestedEnd, processors);
        }

        @Override
        public int compareTo(Running other) {
            int byEnd = Long.compare(end, other.end);
            return byEnd != 0 ? byEnd : Long.compare(id, other.id);
        }
    }

    /** A head's start, and the processors that it leaves over then. */
    final class Spare implements Reservation {
        private final long at;
        private final boolean predicted;
        private long left;

        Spare(long at, long left, boolean predicted) {
            this.predicted = predicted;
            this.at = at;
            this.left = left;
        }

        long at() {
            return at;
        }

        @Override
        public boolean admits(QueuedJob job, long now, boolean mayOutlast) {
            return mayOutlast ? endsInTime(job, now) || job.processors() <= left : now + job.requested() < at;
        }

        @Override
        public boolean admitsAny(WaitingSizes waiting, long now, boolean mayOutlast) {
            return waiting.any(free, at - now, mayOutlast ? left : 0);
        }

        @Override
        public void started(QueuedJob job, long now) {
            left -= endsInTime(job, now) ? 0 : job.processors();
        }

        private boolean endsInTime(QueuedJob job, long now) {
            return now + (predicted ? job.predicted() : job.requested()) <= at;
        }
    }
}
