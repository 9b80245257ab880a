package io.surestate.client;

import io.grpc.Metadata;
import io.surestate.api.Headers;

/**
 * The history id of the cluster that answered last. Calls carry it, so that after a restore they fail with HISTORY_CHANGED; calls begun
 * after that failure go to the new cluster. Thread-safe.
 */
final class KnownHistory {
    /** Empty = none yet. */
    private volatile String id = "";

    /** The request headers of a call that begins now. */
    Metadata requestHeaders() {
        Metadata request = new Metadata();
        String seen = id;
        if (!seen.isEmpty()) {
            request.put(Headers.HISTORY_ID, seen);
        }
        return request;
    }

    /** Takes the reply headers of a call that succeeded. */
    void learn(Metadata reply) {
        String sent = reply.get(Headers.HISTORY_ID);
        if (sent != null && !sent.isEmpty()) {
            id = sent;
        }
    }

    void forget() {
        id = "";
    }
}
