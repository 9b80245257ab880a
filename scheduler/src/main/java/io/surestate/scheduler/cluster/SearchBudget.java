package io.surestate.scheduler.cluster;

/**
 * Bounds the failed placement searches of one pass, since the leader also serves heartbeats. Of the classes that can
 * run, the first in the queue are always searched and the rest take turns. The others are new, or did not fit the
 * cluster before it changed; thousands may be impossible, so they have a small share, and the newest do not wait for
 * the rest. Not thread-safe.
 */
final class SearchBudget {
    private static final int FAILURES_EACH = 96;
    /** Proving a request impossible costs time in proportion to the nodes. */
    private static final int UNPROVEN_NODE_SEARCHES = 4_000;

    private static final int UNPROVEN_MIN = 2;

    private int first;
    private int inTurn;
    private int unproven;
    private int unprovenMax;
    /** Classes with this serial number or a higher one are the newest. */
    private long newestFrom;

    private boolean exceeded;
    /** The releases at which the present round of turns began. */
    private long round;

    void beginPass(long releases, int nodes, long classesCreated) {
        if (inTurn < FAILURES_EACH) {
            round = releases;
        }
        first = 0;
        inTurn = 0;
        unproven = 0;
        unprovenMax = Math.max(UNPROVEN_MIN, Math.min(2 * FAILURES_EACH, UNPROVEN_NODE_SEARCHES / Math.max(1, nodes)));
        newestFrom = classesCreated - unprovenMax;
        exceeded = false;
    }

    boolean allows(RequestClass requests) {
        boolean allowed = requests.wasFeasible()
                ? first < FAILURES_EACH || (requests.failedAt() < round && inTurn < FAILURES_EACH)
                : unproven < unprovenMax || requests.serial >= newestFrom;
        exceeded |= !allowed;
        return allowed;
    }

    /** Call before the class records the failure and its feasibility. */
    void failed(RequestClass requests) {
        if (!requests.wasFeasible()) {
            unproven++;
        } else if (first < FAILURES_EACH) {
            first++;
        } else {
            inTurn++;
        }
    }

    /** Whether the pass left out some searches. */
    boolean exceeded() {
        return exceeded;
    }
}
