package io.surestate.statemachine.ledger;

import io.surestate.api.Names;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Turn;
import io.surestate.log.v1.ClaimTurns;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.state.JobEntry;
import java.util.Optional;

/** Claims and withdraws the turns of an external scheduler's jobs. It passes over all other jobs, since any may just have ended. */
public final class ClaimTurnsHandler {
    public Outcome decide(StateTransaction txn, Caller caller, ClaimTurns command) {
        if (!txn.hasLevel(FeatureLevels.TURNS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.TURNS);
        }
        int jobs = command.getClaimCount() + command.getWithdrawCount();
        if (jobs > LedgerLimits.TURNS_PER_REQUEST_MAX) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_TOO_LARGE,
                    "jobs",
                    Integer.toString(jobs),
                    "at most " + LedgerLimits.TURNS_PER_REQUEST_MAX);
        }
        for (String uid : command.getWithdrawList()) {
            find(txn, caller, command, uid)
                    .filter(job -> job.getStatus().hasTurn() && Turns.mayEnd(txn, caller, job))
                    .ifPresent(job -> Turns.withdraw(txn, job));
        }
        for (String uid : command.getClaimList()) {
            find(txn, caller, command, uid).filter(ClaimTurnsHandler::mayClaim).ifPresent(job -> {
                JobEdit edit = new JobEdit(txn, job);
                edit.status().setTurn(Turn.newBuilder().setClaimant(caller.principal()));
                edit.commit();
            });
        }
        return Outcomes.accepted();
    }

    private static Optional<Job> find(StateTransaction txn, Caller caller, ClaimTurns command, String uid) {
        return txn.state()
                .job(uid)
                .map(JobEntry::job)
                .filter(job -> command.getAllTenants() || caller.mayTouch(job.getTenant()))
                .filter(job -> command.getScheduler().isEmpty()
                        || command.getScheduler().equals(job.getSpec().getScheduler()));
    }

    private static boolean mayClaim(Job job) {
        String scheduler = job.getSpec().getScheduler();
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                && !job.getStatus().hasTurn()
                && !job.getStatus().hasArray()
                && !scheduler.isEmpty()
                && !scheduler.equals(Names.SCHEDULER_DEFAULT);
    }
}
