package io.surestate.statemachine.ledger;

import io.surestate.api.v1.AllocationState;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.value.Ids;
import java.util.Optional;

/**
 * The context in which a plan is committed.
 *
 * @param scheduler that made the plan
 * @param firstOwnId the smallest allocation id that the plan can create
 * @param hold id of the hold that reserves the allocations; empty = they are bound
 * @param limits empty = quotas, class limits and reservations are not checked
 */
record CommitContext(Caller caller, String scheduler, String firstOwnId, String hold, Optional<ExternalLimits> limits) {
    static CommitContext of(
            StateTransaction txn, Caller caller, String scheduler, String hold, Optional<ExternalLimits> limits) {
        return new CommitContext(caller, scheduler, Ids.of(txn.index(), txn.nextOrdinal()), hold, limits);
    }

    /** The state of a new allocation whose resources are free. */
    AllocationState state() {
        return hold.isEmpty() ? AllocationState.ALLOCATION_STATE_BOUND : AllocationState.ALLOCATION_STATE_HELD;
    }
}
