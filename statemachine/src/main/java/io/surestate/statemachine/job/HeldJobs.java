package io.surestate.statemachine.job;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;

/** Holds or releases one job. A held job keeps its place in the queue, and no scheduler may start it. */
public final class HeldJobs {
    private HeldJobs() {}

    /** Returns whether this would release an operator's hold without being one. */
    public static boolean isForbidden(Job job, boolean held, boolean byOperator) {
        return !held && !byOperator && job.getStatus().getHeldByOperator();
    }

    /** Holds or releases a job on request, unless that {@linkplain #isForbidden is forbidden}. An operator's own job gets an ordinary hold. */
    public static Job request(StateTransaction txn, Job job, boolean held, boolean byOperator) {
        if (isForbidden(job, held, byOperator)) {
            return job;
        }
        Job changed = setHeld(txn, job, held, "");
        if (!held
                || !byOperator
                || !isByOther(txn, job)
                || changed.getStatus().getHeldByOperator()
                || !txn.hasLevel(FeatureLevels.OPERATOR_HOLDS)) {
            return changed;
        }
        JobEdit edit = new JobEdit(txn, changed);
        edit.status().setHeldByOperator(true);
        return edit.commit();
    }

    /** Returns whether the command is known to come from someone other than the job's owner. */
    public static boolean isByOther(StateTransaction txn, Job job) {
        String actor = txn.actingPrincipal();
        return !actor.isEmpty() && !actor.equals(job.getPrincipal());
    }

    static Job setHeld(StateTransaction txn, Job job, boolean held, String why) {
        if (job.getSpec().getHeld() == held) {
            return job;
        }
        JobEdit edit = new JobEdit(txn, held ? withoutNomination(txn, job) : job);
        edit.job().setGeneration(job.getGeneration() + 1).getSpecBuilder().setHeld(held);
        edit.status().clearSpecialExit().clearHeldByOperator();
        if (!held) {
            edit.reviewSingleton();
        }
        edit.event(held ? JobEventKind.JOB_EVENT_KIND_HELD : JobEventKind.JOB_EVENT_KIND_RELEASED, why);
        return edit.commit();
    }

    /** Returns whether the job must return to the queue at the end of its attempt. */
    static boolean blocksRestart(StateTransaction txn, Job job) {
        return job.getSpec().getHeld() && txn.hasLevel(FeatureLevels.HOLD_STOPS_RESTARTS);
    }

    /** A nomination would start the next attempt in spite of the hold. */
    private static Job withoutNomination(StateTransaction txn, Job job) {
        if (!txn.hasLevel(FeatureLevels.CHANGES_REACH_ALL_ELEMENTS)
                || job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                || txn.state().nominatedFor(job.getUid()).isEmpty()) {
            return job;
        }
        JobAllocations.withdraw(txn, job.getUid(), "the job is held");
        return LiveJobs.entry(txn, job).job();
    }
}
