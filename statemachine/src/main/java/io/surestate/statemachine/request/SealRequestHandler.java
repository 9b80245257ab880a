package io.surestate.statemachine.request;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RequestKey;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.log.v1.SealRequest;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import java.util.Optional;

/**
 * Seals a request id: if the request has not been applied, it never will be. The seal outlives any expiry of the
 * request.
 */
public final class SealRequestHandler {
    public Outcome decide(StateTransaction txn, Caller caller, SealRequest command) {
        RequestKey key = caller.request(command.getRequestId());
        Optional<RequestOutcome> known = txn.state().requests().outcome(key);
        if (known.isPresent()) {
            return Outcomes.request(known.get());
        }
        if (txn.state().requests().usedIdsOfOwner(key) >= ApiLimits.USED_IDS_PER_PRINCIPAL_MAX) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED,
                    "request id",
                    key.getRequestId(),
                    "at most " + ApiLimits.USED_IDS_PER_PRINCIPAL_MAX
                            + " sealed or acknowledged requests of one principal");
        }
        RequestOutcome sealed = RequestOutcome.newBuilder()
                .setKey(key)
                .setExpiresMillis(txn.timeMillis() + ApiLimits.REQUEST_TTL_MILLIS_MAX)
                .setRevision(txn.index())
                .setSealed(true)
                .build();
        txn.add(new Change.OutcomePut(sealed));
        return Outcomes.request(sealed);
    }
}
