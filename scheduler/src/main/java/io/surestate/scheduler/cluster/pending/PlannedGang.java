package io.surestate.scheduler.cluster.pending;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.view.DomainViews;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;

/** A job that a pass has placed and that is not committed yet. */
public record PlannedGang(QueuedJob job, GangPlacement placement) {
    /** Returns the allocations that the gang will have, with ids that no other allocation has. */
    public List<Allocation> allocations(ClusterState state) {
        return DomainViews.allocations(state, placement);
    }

    /** Returns the placement with the job's predicted run time, and with its partition if that changes. */
    public GangPlacement completed(PendingJobs.Entry entry) {
        return placement.toBuilder()
                .setJobClass(entry.alternative() ? entry.job().getSpec().getJobClass() : "")
                .setPredictedRunMillis(job.predicted() < QueuedJob.UNLIMITED ? job.predicted() : 0)
                .build();
    }
}
