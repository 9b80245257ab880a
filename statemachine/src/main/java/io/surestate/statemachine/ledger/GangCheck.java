package io.surestate.statemachine.ledger;

import io.surestate.api.GroupSize;
import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.HeldGang;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.JobTransition;

/** Checks a plan's preconditions on its job: phase, attempt, generation, scheduler and backoff. */
final class GangCheck {
    private final Conflicts conflicts;

    GangCheck(Conflicts conflicts) {
        this.conflicts = conflicts;
    }

    /** Adds the first conflict. */
    void check(Job job, HeldGang gang, String scheduler, Caller caller, StateTransaction txn) {
        long timeMillis = txn.timeMillis();
        JobPhase phase = job.getStatus().getPhase();
        boolean fits = phase == JobPhase.JOB_PHASE_PENDING || (phase == JobPhase.JOB_PHASE_RUNNING && takesMore(job));
        boolean asSeen =
                check(job, gang, scheduler, caller, fits ? "" : takesMore(job) ? "PENDING or RUNNING" : "PENDING");
        if (asSeen
                && phase == JobPhase.JOB_PHASE_PENDING
                && txn.hasLevel(FeatureLevels.BATCH_JOBS)
                && JobGates.isGated(job)) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_JOB,
                    "job",
                    job.getUid(),
                    "one that is not held and waits for neither notBefore nor dependencies");
        } else if (asSeen && job.getStatus().getNotBeforeMillis() > timeMillis) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_JOB,
                    "cluster time",
                    Long.toString(timeMillis),
                    job.getStatus().getNotBeforeMillis() + " or later, the end of the wait before this attempt");
        }
    }

    /** As {@link #check}, for a plan that places the missing tasks of a restart in place. It need not wait for the backoff. */
    void checkReplacement(Job job, HeldGang gang, String scheduler, Caller caller) {
        var _ = check(job, gang, scheduler, caller, "");
    }

    /** As {@link #check}, for a plan that moves a running job. */
    void checkMove(Job job, HeldGang gang, String scheduler, Caller caller) {
        boolean asSeen = check(job, gang, scheduler, caller, JobTransition.EVICT.isAllowedFor(job) ? "" : "RUNNING");
        if (asSeen && job.getSpec().getNoRequeue()) {
            conflicts.add(ConflictKind.CONFLICT_KIND_JOB, "job", job.getUid(), "one without noRequeue");
        }
    }

    /**
     * Returns true if there is no conflict.
     *
     * @param phaseExpected empty if the job's phase is acceptable
     */
    private boolean check(Job job, HeldGang gang, String scheduler, Caller caller, String phaseExpected) {
        if (!caller.mayTouch(job.getTenant())) {
            conflicts.add(ConflictKind.CONFLICT_KIND_TENANT, "tenant of job", caller.tenant(), job.getTenant());
        } else if (job.getStatus().hasArray()) {
            conflicts.add(ConflictKind.CONFLICT_KIND_JOB, "job", job.getUid(), "an element, not the array");
        } else if (JobGates.isRemote(job)) {
            conflicts.add(ConflictKind.CONFLICT_KIND_JOB, "job", job.getUid(), "one that is not in another region");
        } else if (!phaseExpected.isEmpty()) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_JOB,
                    "job phase",
                    job.getStatus().getPhase().name().replace("JOB_PHASE_", ""),
                    phaseExpected);
        } else if (gang.getGeneration() != job.getGeneration()) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_JOB,
                    "job generation",
                    Long.toString(gang.getGeneration()),
                    Long.toString(job.getGeneration()));
        } else if (gang.getAttempt() != job.getStatus().getAttempt()) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_JOB,
                    "job attempt",
                    Integer.toString(gang.getAttempt()),
                    Integer.toString(job.getStatus().getAttempt()));
        } else if (!named(scheduler).equals(named(job.getSpec().getScheduler()))) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_SCHEDULER,
                    "scheduler",
                    named(scheduler),
                    named(job.getSpec().getScheduler()));
        } else {
            return true;
        }
        return false;
    }

    private static boolean takesMore(Job job) {
        return job.getSpec().getGroupsList().stream()
                .anyMatch(group -> GroupSize.changesWhileRunning(group) || group.getSpares() > 0);
    }

    private static String named(String scheduler) {
        return scheduler.isEmpty() ? Names.SCHEDULER_DEFAULT : scheduler;
    }
}
