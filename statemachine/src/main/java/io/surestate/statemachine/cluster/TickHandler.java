package io.surestate.statemachine.cluster;

import io.surestate.api.limits.LogLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RequestKey;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.ledger.Drains;
import io.surestate.statemachine.ledger.Holds;
import io.surestate.statemachine.node.NodeConditions;
import io.surestate.statemachine.state.Change;

/** Expires holds, drain deadlines, device probations and request outcomes, a bounded number of each per tick. */
public final class TickHandler {
    public Outcome decide(StateTransaction txn) {
        Holds.endDue(txn, LogLimits.EXPIRIES_PER_TICK_MAX);
        Drains.endDue(txn, NodeLimits.DRAINED_PER_TICK_MAX);
        NodeConditions.endProbations(txn, LogLimits.EXPIRIES_PER_TICK_MAX);
        for (RequestKey key :
                txn.state().requests().expiredOutcomes(txn.timeMillis(), LogLimits.EXPIRIES_PER_TICK_MAX)) {
            txn.add(new Change.OutcomeRemoved(key));
        }
        return Outcomes.accepted();
    }
}
