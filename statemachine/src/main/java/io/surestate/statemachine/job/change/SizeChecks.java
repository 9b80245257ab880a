package io.surestate.statemachine.job.change;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.state.query.PoolMembers;

/** Keeps track of the jobs whose size the leader has yet to check against their classes, on the hardware of the node pools. */
final class SizeChecks {
    private SizeChecks() {}

    /** Asks for the check of a job that enters a class again, or enters another. */
    static void request(StateTransaction txn, JobEdit edit) {
        if (txn.hasLevel(FeatureLevels.LATE_SIZE_CHECKS)
                && !JobClasses.of(edit.job().getSpec()).isEmpty()
                && !PoolMembers.pools(txn.state()).isEmpty()) {
            edit.status().setSizeUnchecked(true);
        }
    }

    /** Takes the leader's result. A job that has started meanwhile goes on. */
    static void complete(StateTransaction txn, Job job, String refusal) {
        JobEdit edit = new JobEdit(txn, job);
        edit.status().clearSizeUnchecked();
        Job checked = edit.commit();
        if (!refusal.isEmpty() && JobTimers.hasYetToStart(job)) {
            new CancelJobHandler().stopUnlessEnding(txn, checked.getUid(), refusal);
        }
    }
}
