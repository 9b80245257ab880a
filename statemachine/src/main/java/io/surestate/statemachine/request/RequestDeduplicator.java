package io.surestate.statemachine.request;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RequestKey;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import java.util.Optional;

/** Deduplicates client requests by id and stores their outcomes. */
public final class RequestDeduplicator {
    private final OutcomeTruncator cutter = new OutcomeTruncator();

    /** The stored outcome or an early refusal; empty if the command must be applied. */
    public Optional<Outcome> answer(ClusterState state, Envelope envelope, long timeMillis) {
        Optional<RequestOutcome> known = state.requests().outcome(envelope.getRequest());
        return known.isPresent() && (!known.get().hasOutcome() || known.get().getExpiresMillis() > timeMillis)
                ? Optional.of(again(known.get(), envelope))
                : known.filter(outcome -> outcome.getFingerprint().equals(envelope.getFingerprint()))
                        .map(RequestOutcome::getOutcome)
                        .or(() -> refusal(state, envelope, timeMillis));
    }

    /** The response to a duplicate request id. */
    private static Outcome again(RequestOutcome known, Envelope envelope) {
        String id = envelope.getRequest().getRequestId();
        if (known.getSealed()) {
            return refused(
                    ErrorCode.ERROR_CODE_REQUEST_SEALED,
                    id,
                    "an id that was not sealed; this one was at revision " + known.getRevision());
        }
        if (known.getAcknowledged()) {
            return refused(
                    ErrorCode.ERROR_CODE_REQUEST_ACKNOWLEDGED,
                    id,
                    "a new id; this request took effect at revision " + known.getRevision()
                            + " and its outcome was acknowledged");
        }
        return known.getFingerprint().equals(envelope.getFingerprint())
                ? known.getOutcome()
                : refused(ErrorCode.ERROR_CODE_REQUEST_ID_REUSED, id, "an id that was not used with another body");
    }

    private static Optional<Outcome> refusal(ClusterState state, Envelope envelope, long timeMillis) {
        String id = envelope.getRequest().getRequestId();
        if (envelope.getExpiresMillis() <= timeMillis) {
            return Optional.of(refused(
                    ErrorCode.ERROR_CODE_REQUEST_EXPIRED,
                    id,
                    "an expiry after cluster time " + timeMillis + ", not " + envelope.getExpiresMillis()));
        }
        return full(state, envelope.getRequest()) && !frees(envelope)
                ? Optional.of(refused(
                        ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED,
                        id,
                        "at most " + ApiLimits.REQUESTS_PER_PRINCIPAL_MAX
                                + " unexpired outcomes of one principal; acknowledge those that arrived"))
                : Optional.empty();
    }

    private static boolean full(ClusterState state, RequestKey key) {
        return state.requests().outcomesOfOwner(key) >= ApiLimits.REQUESTS_PER_PRINCIPAL_MAX;
    }

    /** Requests that free resources are idempotent and never refused at the outcome limit. */
    private static boolean frees(Envelope envelope) {
        return switch (envelope.getCommandCase()) {
            case CANCEL_JOB,
                    RELEASE_HOLD,
                    RELEASE_ALLOCATIONS,
                    FENCE_NODE,
                    CORDON_NODE,
                    UNCORDON_NODE,
                    CHANGE_CORDONS,
                    REVOKE_TOKEN -> true;
            case CHANGE_JOBS ->
                envelope.getChangeJobs().getChangesList().stream()
                        .noneMatch(change -> change.hasUpdate() || change.hasAmend());
            default -> false;
        };
    }

    /** Stores a request's outcome and returns it as stored. */
    public Outcome keep(StateTransaction txn, Envelope envelope, Outcome outcome) {
        RequestKey key = envelope.getRequest();
        Outcome kept = cutter.cut(outcome);
        if (!full(txn.state(), key) || txn.state().requests().outcome(key).isPresent()) {
            txn.add(new Change.OutcomePut(RequestOutcome.newBuilder()
                    .setKey(key)
                    .setFingerprint(envelope.getFingerprint())
                    .setExpiresMillis(envelope.getExpiresMillis())
                    .setRevision(txn.index())
                    .setOutcome(kept)
                    .build()));
        }
        return kept;
    }

    private static Outcome refused(ErrorCode code, String id, String expected) {
        return Outcomes.rejected(code, "request id", id, expected);
    }
}
