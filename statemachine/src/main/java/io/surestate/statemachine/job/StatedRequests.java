package io.surestate.statemachine.job;

import io.surestate.api.JobClasses;
import io.surestate.api.TimeLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.StatedRequest;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.JobEntry;
import java.util.Optional;

/** Keeps what a job's user asked for apart from what the cluster made of it, so that it can be replayed under other rules. Pure. */
public final class StatedRequests {
    private StatedRequests() {}

    public static StatedRequest of(Job job) {
        return job.getStatus().hasStated() ? job.getStatus().getStated() : in(job.getSpec());
    }

    private static StatedRequest in(JobSpec spec) {
        return StatedRequest.newBuilder()
                .setJobClass(JobClasses.named(spec))
                .setQos(spec.getQos())
                .setTimeLimitMillis(spec.getTimeLimitMillis())
                .build();
    }

    /** Returns the admitted job with a record of the request, if its spec differs from that or may come to. */
    public static Job record(ClusterMeta meta, Job request, Job admitted) {
        StatedRequest stated = in(request.getSpec());
        boolean differs = !stated.equals(in(admitted.getSpec())) || TimeLimits.canBeLowered(admitted.getSpec());
        return differs && meta.getFeatureLevel() >= FeatureLevels.STATED_REQUESTS
                ? admitted.toBuilder()
                        .setStatus(admitted.getStatus().toBuilder().setStated(stated))
                        .build()
                : admitted;
    }

    /** Notes since when a job that is about to be written has been free to start, once it has been changed. */
    static void noteRelease(StateTransaction txn, Job.Builder job) {
        JobStatus.Builder status = job.getStatusBuilder();
        if (job.getGeneration() <= 1 && status.getRequeues() == 0) {
            return;
        }
        Optional<Job> before = txn.state().job(job.getUid()).map(JobEntry::job);
        // A job that is not live returns from the history.
        if (status.getStartedMillis() == 0
                && before.map(old -> isRelease(old.getSpec(), job.getSpec())).orElse(true)) {
            status.setReleasedMillis(txn.timestampMillis());
        } else if (status.getReleasedMillis() == 0
                && before.filter(old -> old.getGeneration() == 1).isPresent()) {
            status.setReleasedMillis(job.getCreatedMillis());
        }
    }

    private static boolean isRelease(JobSpec before, JobSpec after) {
        return (before.getHeld() && !after.getHeld())
                || before.getNotBeforeMillis() != after.getNotBeforeMillis()
                || !before.getDependencies().equals(after.getDependencies());
    }
}
