package io.surestate.statemachine.region;

import io.surestate.api.JobGates;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.state.Change;

/** Since a backup, a job that involves another region may have run in either, and one with noRequeue may have had its one start. It starts nowhere until somebody decides so. */
public final class RestoredJobs {
    private RestoredJobs() {}

    /** Changes the job if it is one of these. */
    public static void markInDoubt(StateTransaction txn, Job job) {
        if (!JobGates.isRouted(job) && !job.hasOrigin() && !job.getSpec().getNoRequeue()) {
            return;
        }
        JobEdit edit = new JobEdit(txn, job);
        Job.Builder changed = edit.job().setRevision(txn.index());
        if (JobGates.isRemote(job)) {
            changed.getStatusBuilder().getRoutingBuilder().clearHistoryId().setRestored(true);
        } else if (!job.getSpec().getHeld()) {
            changed.getSpecBuilder().setHeld(true);
            edit.event(JobEventKind.JOB_EVENT_KIND_HELD, "the cluster was restored from a backup");
        }
        txn.add(new Change.JobPut(changed.build()));
    }
}
