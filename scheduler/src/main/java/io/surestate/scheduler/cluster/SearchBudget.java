package io.surestate.scheduler.cluster;

/**
 * Bounds the failed placement searches of one pass, since the leader also serves heartbeats. The first classes in the
 * queue are always searched, new ones have a share of their own, and the rest take turns. Not thread-safe.
 */
final class SearchBudget {
    private static final int FAILURES_EACH = 96;

    private int first;
    private int fresh;
    private int inTurn;
    private boolean exceeded;
    /** The releases at which the present round of turns began. */
    private long round;

    void beginPass(long releases) {
        if (inTurn < FAILURES_EACH) {
            round = releases;
        }
        first = 0;
        fresh = 0;
        inTurn = 0;
        exceeded = false;
    }

    boolean allows(RequestClass requests) {
        boolean allowed = first < FAILURES_EACH
                || (requests.failedAt() < 0
                        ? fresh < FAILURES_EACH
                        : requests.failedAt() < round && inTurn < FAILURES_EACH);
        exceeded |= !allowed;
        return allowed;
    }

    /** Call before the class records the failure. */
    void failed(RequestClass requests) {
        if (first < FAILURES_EACH) {
            first++;
        } else if (requests.failedAt() < 0) {
            fresh++;
        } else {
            inTurn++;
        }
    }

    /** Whether the pass left out some searches. */
    boolean exceeded() {
        return exceeded;
    }
}
