package io.surestate.statemachine.job.limits;

import io.surestate.api.Ranges;
import io.surestate.api.SlurmAnnotations;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.CheckpointPolicy;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TenantLimits;
import io.surestate.statemachine.state.ClusterState;
import java.util.Optional;

/** Bounds the times for which a job keeps its resources after it was asked to stop. Only the leader applies them. Pure. */
public final class GraceLimits {
    private final Job job;
    private final TenantLimits limits;

    public GraceLimits(ClusterState state, Job job) {
        this.job = job;
        this.limits = state.policy().limits(job.getTenant());
    }

    /** Describes a {@code stopGrace} that the job's tenant does not allow. */
    public Optional<String> problem() {
        long asked = job.getSpec().getStopGraceMillis();
        long most = maxStopGraceMillis();
        return most == 0 || asked <= most
                ? Optional.empty()
                : Optional.of("stopGrace: " + Ranges.describe(asked) + " (expected: at most " + Ranges.describe(most)
                        + ", the maxStopGrace of tenant " + job.getTenant() + ")");
    }

    /** Returns the time between SIGTERM and SIGKILL. An agent may grant more to a job that sets none. */
    public long graceMillis() {
        JobSpec spec = job.getSpec();
        boolean ofSbatch =
                spec.getAnnotationsList().stream().anyMatch(one -> one.getKey().equals(SlurmAnnotations.JOB_NAME));
        long byDefault = ofSbatch ? JobLimits.STOP_GRACE_MILLIS_SBATCH : JobLimits.STOP_GRACE_MILLIS;
        return stopMillis(spec.getStopGraceMillis() == 0 ? byDefault : spec.getStopGraceMillis());
    }

    /** Returns how long a planned stop can take: the last checkpoint, the stop delay of a replica, and the grace period. */
    public long longestStopMillis() {
        CheckpointPolicy checkpoint = job.getSpec().getCheckpoint();
        return (checkpoint.getSignalValue() == 0 ? 0 : checkpointMillis(checkpoint.getGraceMillis()))
                + stopMillis(job.getReplicaOf().getStopDelayMillis())
                + graceMillis();
    }

    /** Returns what the job gets of a time before SIGTERM, or between that and SIGKILL. */
    public long stopMillis(long asked) {
        return cut(asked, maxStopGraceMillis());
    }

    /** Returns what the job gets of a time for a last checkpoint. */
    public long checkpointMillis(long asked) {
        return cut(asked, limits.getMaxCheckpointGraceMillis());
    }

    private long maxStopGraceMillis() {
        return limits.hasMaxStopGraceMillis()
                ? limits.getMaxStopGraceMillis()
                : JobLimits.STOP_GRACE_LIMIT_MILLIS_DEFAULT;
    }

    /** A grace period must not multiply a short time limit either. */
    private long cut(long asked, long most) {
        long allowed = most == 0 ? asked : Math.min(asked, most);
        long timeLimit = job.getSpec().getTimeLimitMillis();
        return timeLimit == 0 ? allowed : Math.min(allowed, Math.max(timeLimit, JobLimits.STOP_GRACE_MILLIS_SBATCH));
    }
}
