package io.surestate.scheduler.estimate;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.StartBasis;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.statemachine.state.JobEntry;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The starts that a simulation of the queue has found so far, and an extrapolation for the other jobs. Times are timestamps. Immutable. */
public final class ExpectedStarts {
    /**
     * An expected start.
     *
     * @param time its timestamp, or 0 if it is unknown
     * @param after the last ends that it waits for, the latest first
     * @param nodes where the simulation started the job
     */
    public record Start(long time, StartBasis basis, List<End> after, List<String> nodes) {
        public static final Start UNKNOWN = new Start(0, StartBasis.START_BASIS_UNSPECIFIED, List.of(), List.of());
    }

    /** The expected end or preemption of a job. */
    public record End(long time, Job job, Cause cause) {
        /** Why it ends, as seen by the job that waits for it. */
        public enum Cause {
            FINISHED,
            PREEMPTED,
            PREEMPTED_FOR_ANOTHER
        }

        /** Returns whether the job that waits for it preempts it. */
        public boolean preempted() {
            return cause == Cause.PREEMPTED;
        }
    }

    /** The running jobs whose end can be predicted: their size, and their size times the time that they have left. */
    private record Running(double size, double work) {}

    private final QueueSnapshot snapshot;
    private final Running running;
    private final Map<String, Start> simulated;
    private final long horizon;
    private final boolean moreWillEnd;

    private ExpectedStarts(
            QueueSnapshot snapshot, Running running, Map<String, Start> simulated, long horizon, boolean moreWillEnd) {
        this.snapshot = snapshot;
        this.running = running;
        this.simulated = simulated;
        this.horizon = horizon;
        this.moreWillEnd = moreWillEnd;
    }

    /** Returns the starts before any simulation, which are all extrapolated. */
    static ExpectedStarts extrapolated(QueueSnapshot snapshot) {
        QuotaMeter meter = new QuotaMeter(List.of());
        double sizes = 0;
        double work = 0;
        for (JobEntry entry : snapshot.state().jobs()) {
            OptionalLong end =
                    isPlaced(entry.job()) ? StartEstimates.expectedEnd(snapshot, entry.job()) : OptionalLong.empty();
            if (end.isPresent()) {
                int size = QuotaMeter.size(
                        JobFacts.request(snapshot.state(), meter, entry.job().getSpec()));
                sizes += size;
                work += (double) size * (end.getAsLong() - snapshot.now());
            }
        }
        return new ExpectedStarts(snapshot, new Running(sizes, work), Collections.emptyMap(), snapshot.now(), true);
    }

    static boolean isPlaced(Job job) {
        JobPhase phase = job.getStatus().getPhase();
        return phase == JobPhase.JOB_PHASE_RUNNING || phase == JobPhase.JOB_PHASE_NOMINATED;
    }

    /**
     * Returns the starts after a simulation that has reached this time.
     *
     * @param moreWillEnd whether a job with a predictable end still runs then
     */
    ExpectedStarts simulatedUntil(long time, Map<String, Start> starts, boolean moreWillEnd) {
        return new ExpectedStarts(snapshot, running, new LinkedHashMap<>(starts), time, moreWillEnd);
    }

    /** Returns the simulated start of a job, if it had one. */
    Start simulated(String uid) {
        return simulated.getOrDefault(uid, Start.UNKNOWN);
    }

    /**
     * Returns the expected start of a queued job. Beyond the simulated period, it extrapolates from the work ahead of
     * the job and the present throughput.
     */
    public Start of(QueueSnapshot.Position position) {
        return of(position.job().getUid(), position);
    }

    /** @param uid differs from that at the position for a draft, which gets one when the simulation submits it */
    Start of(String uid, QueueSnapshot.Position position) {
        Start start = simulated(uid);
        boolean inSample = position.position() <= SchedulingLimits.ESTIMATED_JOBS_MAX
                || snapshot.first().size() < SchedulingLimits.ESTIMATED_JOBS_MAX;
        if (start.basis() == StartBasis.START_BASIS_NOW || (inSample && (start.time() != 0 || !moreWillEnd))) {
            return start;
        }
        double wait = (running.work() + position.workAhead()) / running.size();
        return wait < JobLimits.TIME_LIMIT_MILLIS_MAX
                ? new Start(
                        Math.max(inSample ? horizon : start.time(), snapshot.now() + (long) wait),
                        StartBasis.START_BASIS_EXTRAPOLATED,
                        List.of(),
                        List.of())
                : Start.UNKNOWN;
    }
}
