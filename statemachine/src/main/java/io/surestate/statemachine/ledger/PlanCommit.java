package io.surestate.statemachine.ledger;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanMode;
import io.surestate.api.v1.PlanResult;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.Reserves;
import io.surestate.statemachine.decision.StateTransaction;
import java.util.Optional;

/**
 * Turns a scheduler's plan into allocations. Plans of the built-in scheduler and of external ones take this same path
 * during apply. Schedulers therefore need no lock: each plans on the state that it has seen, and the order of the log
 * decides who gets a resource that two of them chose.
 *
 * <p>These rules always hold:
 *
 * <ul>
 *   <li>A gang is committed whole, with its evictions, or leaves no trace.
 *   <li>Each gang is checked against the present state, which includes the gangs before it in the plan.
 *   <li>With {@code PLAN_MODE_PER_GROUP}, the gangs without a conflict are committed. Otherwise one conflict discards
 *       the whole plan.
 *   <li>Only hard constraints are checked. Whether a placement is a good one is left to the scheduler.
 * </ul>
 *
 * <p>A handler first asks {@link #refusal} whether the plan is too large or names an impossible revision. {@link
 * #commit} then runs a {@code GangCommit} for each gang, in a branch of the transaction: {@code Evictor} stops its
 * victims, {@code GangCheck} looks for conflicts, and {@code AllocationWriter} writes its allocations. A gang that
 * needs what its victims still hold is nominated, and starts when they have ended. {@code ConflictAdvice} adds to each
 * conflict the revision that the scheduler should see before it tries again.
 */
final class PlanCommit {
    private PlanCommit() {}

    /** Validates the plan as a whole, before its gangs. */
    static Optional<Outcome> refusal(StateTransaction txn, Plan plan) {
        long placements = plan.getGangsList().stream()
                .mapToLong(GangPlacement::getPlacementsCount)
                .sum();
        long evictions = plan.getGangsList().stream()
                .mapToLong(GangPlacement::getEvictionsCount)
                .sum();
        if (plan.getSeenRevision() < 0 || plan.getSeenRevision() >= txn.index()) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "seenRevision",
                    Long.toString(plan.getSeenRevision()),
                    "0 to " + (txn.index() - 1) + ", the newest revision"));
        }
        long live = txn.state().counts().allocations() + placements;
        return tooMany("placements", placements, LedgerLimits.PLACEMENTS_PER_PLAN_MAX, ErrorCode.ERROR_CODE_TOO_LARGE)
                .or(() -> tooMany(
                        "evictions", evictions, LedgerLimits.PLACEMENTS_PER_PLAN_MAX, ErrorCode.ERROR_CODE_TOO_LARGE))
                .or(() -> tooMany(
                        "live allocations",
                        live,
                        Reserves.limit(txn.state().meta(), LedgerLimits.LIVE_ALLOCATIONS_MAX),
                        ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED));
    }

    private static Optional<Outcome> tooMany(String what, long value, long most, ErrorCode code) {
        return value <= most
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(code, what, Long.toString(value), "at most " + most));
    }

    /** Commits as many gangs as the plan's mode allows. */
    static PlanResult commit(StateTransaction txn, Plan plan, PlanMode mode, CommitContext commitContext) {
        StateTransaction all = txn.branch();
        Turns.releaseFor(all, plan, commitContext.caller());
        PlanResult.Builder result = PlanResult.newBuilder().setRevision(txn.index());
        for (int i = 0; i < plan.getGangsCount(); i++) {
            GangCommit.Result gang = GangCommit.commit(all, plan.getGangs(i), i, commitContext);
            gang.committed().ifPresent(result::addCommitted);
            result.addAllConflicts(gang.conflicts());
        }
        if (mode == PlanMode.PLAN_MODE_PER_GROUP || result.getConflictsCount() == 0) {
            txn.take(all);
        } else {
            result.clearCommitted();
        }
        return new ConflictAdvice(txn)
                .ofPlan(result.build(), plan, commitContext.caller().tenant());
    }
}
