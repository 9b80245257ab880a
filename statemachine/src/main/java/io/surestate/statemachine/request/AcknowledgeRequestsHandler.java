package io.surestate.statemachine.request;

import io.surestate.api.limits.ApiLimits;
import io.surestate.log.v1.AcknowledgeRequests;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RequestKey;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import java.util.Optional;

/**
 * Drops acknowledged outcomes. Their ids stay used until they expire: a late copy of the request must not take effect
 * again. Where too many ids are remembered already, the outcome is kept as it is.
 */
public final class AcknowledgeRequestsHandler {
    public Outcome decide(StateTransaction txn, Caller caller, AcknowledgeRequests command) {
        for (String id : command.getRequestIdsList()) {
            RequestKey key = caller.request(id);
            Optional<RequestOutcome> known = txn.state().requests().outcome(key).filter(RequestOutcome::hasOutcome);
            if (known.isPresent()
                    && txn.state().requests().usedIdsOfOwner(key) < ApiLimits.USED_IDS_PER_PRINCIPAL_MAX) {
                txn.add(new Change.OutcomePut(known.get().toBuilder()
                        .clearOutcome()
                        .setAcknowledged(true)
                        .build()));
            }
        }
        return Outcomes.accepted();
    }
}
