package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationRef;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ErrorCode;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.ReleaseAllocations;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Releases named allocations for their owner. Idempotent. A stale epoch, a task's allocation or another tenant's fails
 * the whole request. Releasing one nomination of a gang releases all.
 */
public final class ReleaseAllocationsHandler {
    public Outcome decide(StateTransaction txn, Caller caller, ReleaseAllocations command) {
        Map<String, Allocation> meant = new TreeMap<>();
        txn.state()
                .named(caller.tenant(), command.getName())
                .forEach(allocation -> meant.put(allocation.getId(), allocation));
        for (AllocationRef ref : command.getAllocationsList()) {
            Optional<Allocation> found = txn.state().allocation(ref.getNode(), ref.getId());
            if (found.isPresent() && found.get().getEpoch() != ref.getEpoch()) {
                return Outcomes.rejected(
                        ErrorCode.ERROR_CODE_STALE_EPOCH,
                        "epoch of allocation " + ref.getId(),
                        Long.toString(ref.getEpoch()),
                        Long.toString(found.get().getEpoch()));
            }
            found.ifPresent(allocation -> meant.put(allocation.getId(), allocation));
            found.filter(AllocationStates::isNomination)
                    .filter(allocation -> !allocation.hasTask())
                    .ifPresent(allocation -> Nominations.gangOf(txn.state(), allocation)
                            .forEach(member -> meant.put(member.getId(), member)));
        }
        return meant.values().stream()
                .flatMap(allocation -> refusal(caller, allocation).stream())
                .findFirst()
                .orElseGet(() -> release(txn, caller, meant.values()));
    }

    private static Outcome release(StateTransaction txn, Caller caller, Collection<Allocation> meant) {
        meant.forEach(allocation -> txn.release(allocation, "released by " + releaser(txn, caller, allocation)));
        return Outcomes.released(meant.size());
    }

    private static String releaser(StateTransaction txn, Caller caller, Allocation allocation) {
        return txn.hasLevel(FeatureLevels.LEASES) && !caller.principal().equals(allocation.getPrincipal())
                ? caller.principal()
                : "its owner";
    }

    private static Optional<Outcome> refusal(Caller caller, Allocation allocation) {
        String what = "allocation " + allocation.getId();
        if (!caller.mayTouch(allocation.getTenant())) {
            return refused(ErrorCode.ERROR_CODE_PERMISSION_DENIED, what, "of another tenant", "one of your own");
        }
        if (allocation.hasTask()) {
            return refused(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    what,
                    "of a task",
                    "a named one; a task's ends with its task: cancel the job, or evict it by a plan");
        }
        return allocation.getState() == AllocationState.ALLOCATION_STATE_HELD
                ? refused(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        what,
                        "HELD",
                        "one that no hold keeps; release hold " + allocation.getHold())
                : Optional.empty();
    }

    private static Optional<Outcome> refused(ErrorCode code, String what, String value, String expected) {
        return Optional.of(Outcomes.rejected(code, what, value, expected));
    }
}
