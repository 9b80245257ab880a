package io.surestate.statemachine.job;

import io.surestate.api.JobGates;
import io.surestate.api.TimeLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.stream.LongStream;

/**
 * When a live job's timers are due, in cluster time. The first two depend on the wall clock.
 */
public record JobTimers(
        long notBefore, long deadline, long timeLimit, long restart, long brokenSlices, long belowMinimum) {
    public static final long NEVER = Long.MAX_VALUE;

    public static JobTimers of(Job job, ClusterMeta meta) {
        JobStatus status = job.getStatus();
        if (isEnding(job) || JobGates.isRemote(job)) {
            return new JobTimers(NEVER, NEVER, NEVER, NEVER, NEVER, NEVER);
        }
        boolean limited = status.getPhase() == JobPhase.JOB_PHASE_RUNNING && status.getExpiresMillis() != 0;
        return new JobTimers(
                status.getDeferred() ? job.getSpec().getNotBeforeMillis() - meta.getWallOffsetMillis() : NEVER,
                deadline(job, meta),
                limited ? status.getExpiresMillis() : NEVER,
                InPlaceRestart.dueMillis(job),
                BrokenSlices.dueMillis(job),
                status.getReplaceUntilMillis() == 0 ? NEVER : status.getReplaceUntilMillis());
    }

    private static long deadline(Job job, ClusterMeta meta) {
        JobStatus status = job.getStatus();
        // Elements that are jobs have their own deadline.
        if (job.getSpec().getDeadlineMillis() == 0
                || (status.hasArray() && status.getArray().getQueued().isEmpty())) {
            return NEVER;
        }
        long needed = meta.getFeatureLevel() >= FeatureLevels.MIN_TIME_LIMIT
                ? TimeLimits.shortest(job.getSpec())
                : job.getSpec().getTimeLimitMillis();
        return job.getSpec().getDeadlineMillis() - meta.getWallOffsetMillis() - (hasYetToStart(job) ? needed : 0);
    }

    public static boolean hasYetToStart(Job job) {
        return job.getStatus().hasArray() || job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING;
    }

    /** Whether the job's result is decided, and only its tasks have to stop. */
    public static boolean isEnding(Job job) {
        JobStatus status = job.getStatus();
        return status.getCompleting()
                || status.getPhase() == JobPhase.JOB_PHASE_FAILING
                || status.getPhase() == JobPhase.JOB_PHASE_CANCELLING;
    }

    public long earliest() {
        return LongStream.of(notBefore, deadline, timeLimit, restart, brokenSlices, belowMinimum)
                .reduce(NEVER, Math::min);
    }
}
