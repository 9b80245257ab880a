package io.surestate.scheduler.cluster.backfill;

import io.surestate.api.JobGates;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.scheduler.cluster.backfill.BackfillPlanner.End;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Keeps the running jobs that have a time limit in the order of their ends, both by their limits and by their predictions. A backfill
 * reservation then costs time only for the ends that it waits for. Not thread-safe.
 */
public final class RunningEnds {

    private static final Comparator<Running> BY_LIMIT =
            Comparator.comparing(Running::expires).thenComparing(Running::uid);
    private static final Comparator<Expected> BY_TIME =
            Comparator.comparingLong(Expected::time).thenComparing(Expected::job, BY_LIMIT);

    private final Map<String, Running> byUid = new LinkedHashMap<>();
    private final TreeSet<Running> byLimit = new TreeSet<>(BY_LIMIT);
    /** Holds each job at the end that is {@link #expected} at {@link #now}. */
    private final TreeSet<Expected> byPrediction = new TreeSet<>(BY_TIME);

    private final Map<String, Held> held = new LinkedHashMap<>();

    private long now = Long.MIN_VALUE;

    /** Holds the timestamp of the cluster time zero, as of {@link #now}. */
    private long epoch;

    /** @param predicted is the timestamp at which the job is expected to end */
    private record Running(String uid, ClusterTime expires, long predicted) {}

    private record Held(JobEntry entry, List<Allocation> allocations) {
        @SuppressWarnings("ReferenceEquality") // Entries are immutable, and slow to compare.
        boolean isOf(JobEntry other) {
            return entry == other;
        }
    }

    private record Expected(long time, Running job) {}

    void set(String uid, ClusterTime expires, long predicted) {
        Running job = new Running(uid, expires, predicted);
        if (!job.equals(byUid.get(uid))) {
            clear(uid);
            byUid.put(uid, job);
            byLimit.add(job);
            byPrediction.add(expected(job));
        }
    }

    void clear(String uid) {
        Running job = byUid.remove(uid);
        if (job != null) {
            held.remove(uid);
            byLimit.remove(job);
            byPrediction.remove(expected(job));
        }
    }

    /** Returns when the job reaches its time limit. */
    Optional<ClusterTime> expires(String uid) {
        return Optional.ofNullable(byUid.get(uid)).map(Running::expires);
    }

    int size() {
        return byUid.size();
    }

    /** Returns the ends by the time limits, earliest first. */
    Iterator<End> byLimits(ClusterState state) {

        return byLimit.stream()
                .map(job -> end(state, job.expires().timestamp(state), job))
                .iterator();
    }

    /**
     * Returns the predicted ends, earliest first. A job that has outlived its prediction is expected to run until its limit.
     *
     * @param completing names the jobs that end now
     */
    Iterator<End> predicted(ClusterState state, long timestamp, Set<String> completing) {
        advance(timestamp, ClusterTime.ZERO.timestamp(state));
        Stream<Expected> due = byPrediction.stream()
                .takeWhile(end -> end.time() <= timestamp)
                .filter(end -> !completing.contains(end.job().uid()));
        Stream<Expected> ending = completing.stream()
                .flatMap(uid -> Stream.ofNullable(byUid.get(uid)))
                .map(job -> new Expected(timestamp, job));
        Stream<Expected> later = byPrediction.stream()
                .filter(end ->
                        end.time() > timestamp && !completing.contains(end.job().uid()));
        return Stream.concat(Stream.concat(due, ending).sorted(BY_TIME), later)
                .map(end -> end(state, end.time(), end.job()))
                .iterator();
    }

    private End end(ClusterState state, long time, Running job) {
        return new End(
                time,
                () -> state.job(job.uid())
                        .map(entry -> allocations(state, job.uid(), entry))
                        .orElse(List.of()));
    }

    /** A job's allocations change only with its entry, except for their shares of budgets and fabric pools. */
    private List<Allocation> allocations(ClusterState state, String uid, JobEntry entry) {
        if (JobFacts.hasItsTurn(entry.job())) {
            return state.heldBy(entry.job().getStatus().getTurn().getHold());
        }
        if (!state.domains().isEmpty()) {
            return JobFacts.allocations(state, entry);
        }
        Held known = held.get(uid);
        if (known == null || !known.isOf(entry)) {
            known = new Held(entry, JobFacts.allocations(state, entry));
            held.put(uid, known);
        }
        return known.allocations();
    }

    /** Moves the jobs whose predictions have passed to their limits. If a clock was set, it sorts all again. */
    private void advance(long timestamp, long presentEpoch) {
        boolean steady = timestamp >= now && presentEpoch == epoch;
        List<Expected> outdated = byPrediction.stream()
                .takeWhile(end -> !steady || end.time() <= timestamp)
                .toList();
        now = timestamp;
        epoch = presentEpoch;
        outdated.forEach(byPrediction::remove);
        outdated.forEach(end -> byPrediction.add(expected(end.job())));
    }

    private Expected expected(Running job) {
        long limit = epoch + job.expires().millis();
        return new Expected(job.predicted() > now ? Math.min(job.predicted(), limit) : limit, job);
    }

    /** Takes a job's latest version. */
    public void follow(Job job, ClusterState state) {
        String uid = job.getUid();
        JobStatus status = job.getStatus();
        long limit = job.getSpec().getTimeLimitMillis();
        long predicted = status.getAllocatedMillis() + status.getPredictedRunMillis();
        if (JobFacts.hasItsTurn(job) && status.getPhase() == JobPhase.JOB_PHASE_PENDING && limit != 0) {
            // It counts as started, or the job that waits for its nodes could lose its reservation meanwhile.
            ClusterTime granted = new ClusterTime(status.getTurn().getGrantedMillis());
            set(uid, granted.plus(limit), granted.timestamp(state) + status.getPredictedRunMillis());
        } else if (status.getPhase() == JobPhase.JOB_PHASE_RUNNING && status.getExpiresMillis() != 0) {
            set(uid, ClusterTime.expiryOf(job), predicted);
        } else if (JobGates.isStopping(status.getPhase())) {
            // A stopping job keeps its limit, or the job that waits for its nodes could lose its reservation.
            expires(uid).ifPresent(kept -> set(uid, kept, predicted));
        } else {
            clear(uid);
        }
    }
}
