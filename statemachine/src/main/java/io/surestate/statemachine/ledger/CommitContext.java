package io.surestate.statemachine.ledger;

import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.Plan;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.value.Ids;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The context in which a plan is committed.
 *
 * @param scheduler that made the plan
 * @param labels are those of the plan
 * @param firstOwnId the smallest allocation id that the plan can create
 * @param hold id of the hold that reserves the allocations; empty = they are bound
 * @param limits empty = quotas, class limits and reservations are not checked
 */
record CommitContext(
        Caller caller,
        String scheduler,
        List<Label> labels,
        String firstOwnId,
        String hold,
        Optional<ExternalLimits> limits) {
    static CommitContext of(
            StateTransaction txn, Caller caller, Plan plan, String hold, Optional<ExternalLimits> limits) {
        return new CommitContext(
                caller,
                plan.getScheduler(),
                plan.getLabelsList(),
                Ids.of(txn.index(), txn.nextOrdinal()),
                hold,
                limits);
    }

    /** The state of a new allocation whose resources are free. */
    AllocationState state() {
        return hold.isEmpty() ? AllocationState.ALLOCATION_STATE_BOUND : AllocationState.ALLOCATION_STATE_HELD;
    }

    /** Returns the labels of a gang's named allocations, by key. */
    Collection<Label> labelsOf(GangPlacement gang) {
        Map<String, Label> byKey = new TreeMap<>();
        labels.forEach(label -> byKey.put(label.getKey(), label));
        gang.getLabelsList().forEach(label -> byKey.put(label.getKey(), label));
        return byKey.values();
    }
}
