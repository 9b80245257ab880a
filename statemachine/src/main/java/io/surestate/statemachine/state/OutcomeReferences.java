package io.surestate.statemachine.state;

import io.surestate.api.limits.ApiLimits;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.OutcomeReference;
import io.surestate.log.v1.RequestOutcome;

/**
 * Replaces large outcomes in the live state with references to their stored rows. Rows and digests cover the whole
 * outcome, so the size from which this happens may change without a feature level. Pure.
 */
public final class OutcomeReferences {
    private OutcomeReferences() {}

    /** Returns whether the live state keeps only a reference to this outcome. */
    public static boolean isLarge(RequestOutcome request) {
        return request.getOutcome().getSerializedSize() > ApiLimits.OUTCOME_IN_HEAP_BYTES_MAX;
    }

    /** Returns what the live state keeps of a request. */
    static RequestOutcome inHeap(RequestOutcome request) {
        return isLarge(request)
                ? referring(request.toBuilder(), request.getOutcome().getSerializedSize())
                : request;
    }

    /** Returns the request with a reference in place of its outcome, which has this size in its stored row. */
    public static RequestOutcome referring(RequestOutcome.Builder request, int bytes) {
        OutcomeReference.Builder reference =
                OutcomeReference.newBuilder().setRevision(request.getRevision()).setBytes(bytes);
        return request.setOutcome(Outcome.newBuilder().setReference(reference)).build();
    }

    /** Returns the size of an outcome that is only stored, or 0 for one in the heap. */
    static long storedBytes(RequestOutcome inHeap) {
        return inHeap.getOutcome().getReference().getBytes();
    }
}
