package io.surestate.statemachine.ledger;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.HeldGang;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanMode;
import io.surestate.api.v1.PlanResult;
import io.surestate.log.v1.HoldPlan;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.value.HoldOwner;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Reserves a plan's resources, atomically, until the hold is confirmed, released or expires. */
public final class HoldPlanHandler {
    public Outcome decide(StateTransaction txn, Caller caller, HoldPlan command) {
        Optional<ExternalLimits> limits =
                ExternalLimits.of(txn, caller, command.getWindowStartsList(), command.getTtlMillis());
        return Holds.ttlRefusal(command.getTtlMillis())
                .or(() -> refusal(txn, caller, command))
                .orElseGet(() -> hold(txn, caller, command, limits));
    }

    /** Makes a hold for the built-in queue, which has heeded quotas and reservations itself. */
    static Outcome withinQueueLimits(StateTransaction txn, Caller caller, HoldPlan command) {
        return Holds.ttlRefusal(command.getTtlMillis())
                .or(() -> refusal(txn, caller, command))
                .orElseGet(() -> hold(txn, caller, command, Optional.empty()));
    }

    private static Optional<Outcome> refusal(StateTransaction txn, Caller caller, HoldPlan command) {
        boolean onlyPlacements = command.getPlan().getGangsList().stream()
                .allMatch(gang -> !gang.getNominate() && gang.getMove().isEmpty() && gang.getEvictionsCount() == 0);
        if (!onlyPlacements || command.getPlan().getGangsCount() == 0) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "plan",
                    onlyPlacements ? "empty" : "with nominations, evictions or moves",
                    "placements only"));
        }
        List<String> jobs = command.getPlan().getGangsList().stream()
                .map(GangPlacement::getJobUid)
                .filter(uid -> !uid.isEmpty())
                .toList();
        if (new TreeSet<>(jobs).size() < jobs.size()) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT, "plan", "places one job twice", "each job once"));
        }
        return tooMany(txn, owner(txn, caller)).or(() -> PlanCommit.refusal(txn, command.getPlan()));
    }

    private static HoldOwner owner(StateTransaction txn, Caller caller) {
        return txn.hasLevel(FeatureLevels.HOLDS_PER_PRINCIPAL)
                ? HoldOwner.principal(caller.tenant(), caller.principal())
                : HoldOwner.tenant(caller.tenant());
    }

    private static Optional<Outcome> tooMany(StateTransaction txn, HoldOwner owner) {
        boolean onlyActive = txn.hasLevel(FeatureLevels.ONLY_ACTIVE_HOLDS_COUNT);
        int holds = onlyActive
                ? txn.state().holdTable().activeHoldsOf(owner)
                : txn.state().holdTable().holdsOf(owner);
        return holds < LedgerLimits.HOLDS_PER_TENANT_MAX
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED,
                        "holds",
                        Integer.toString(holds + 1),
                        "at most " + LedgerLimits.HOLDS_PER_TENANT_MAX
                                + (txn.hasLevel(FeatureLevels.HOLDS_PER_PRINCIPAL)
                                        ? " of one principal"
                                        : " of one tenant")
                                + (onlyActive ? "" : ", those that ended within the last hour included")));
    }

    /** Drops the oldest ended holds beyond the limit. */
    private static void forgetOldest(StateTransaction txn, HoldOwner owner) {
        if (txn.state().holdTable().holdsOf(owner) >= LedgerLimits.HOLDS_PER_TENANT_MAX) {
            txn.state()
                    .holdTable()
                    .oldestEndedHoldOf(owner)
                    .ifPresent(oldest -> txn.add(new Change.HoldRemoved(oldest)));
        }
    }

    private static Outcome hold(
            StateTransaction txn, Caller caller, HoldPlan command, Optional<ExternalLimits> limits) {
        Plan plan = command.getPlan();
        StateTransaction branch = txn.branch();
        String id = branch.nextId();
        PlanResult result = PlanCommit.commit(
                branch, plan, PlanMode.PLAN_MODE_ALL_OR_NOTHING, CommitContext.of(branch, caller, plan, id, limits));
        if (result.getConflictsCount() > 0) {
            return Outcomes.plan(result);
        }
        Hold.Builder hold = Hold.newBuilder()
                .setId(id)
                .setTenant(caller.tenant())
                .setPrincipal(caller.principal())
                .setScheduler(plan.getScheduler())
                .setState(HoldState.HOLD_STATE_STANDING)
                .setExpiresMillis(txn.timeMillis() + command.getTtlMillis())
                .setCreatedMillis(txn.timestampMillis());
        int allocations = 0;
        for (GangPlacement gang : plan.getGangsList()) {
            allocations += gang.getPlacementsCount();
            hold.addGangs(HeldGang.newBuilder()
                    .setJobUid(gang.getJobUid())
                    .setGeneration(gang.getGeneration())
                    .setAttempt(gang.getAttempt())
                    .setName(gang.getName()));
        }
        if (txn.hasLevel(FeatureLevels.LEASES)) {
            hold.setFencingToken(Holds.nextFencingToken(branch)).addAllLabels(plan.getLabelsList());
        }
        forgetOldest(branch, owner(txn, caller));
        Hold done = branch.put(hold.setAllocations(allocations));
        txn.take(branch);
        return Outcomes.plan(result.toBuilder().setHold(done).build());
    }
}
