package io.surestate.scheduler.cluster;

import io.surestate.scheduler.cluster.pending.RequestClass;

/**
 * Bounds the failed placement searches of one pass, since the leader also serves heartbeats. Of the classes that are
 * known to be feasible, the first in the queue are always searched, and the rest in turns. The other classes are new,
 * or did not fit the cluster before it changed. Thousands of them may be impossible, so they get a small share, and the
 * newest do not wait for the rest. Not thread-safe.
 */
final class SearchBudget {
    private static final int FAILURES_PER_SHARE_MAX = 96;
    /** Proving a request impossible costs time in proportion to the nodes. */
    private static final int UNKNOWN_FEASIBILITY_NODE_VISITS_MAX = 4_000;

    private static final int UNKNOWN_FEASIBILITY_MIN = 2;

    /**
     * These three count the failed searches of this pass: at the head of the queue, in turns behind it, and of unknown
     * feasibility.
     */
    private int headFailures;

    private int roundRobinFailures;
    private int unknownFeasibilityFailures;
    private int unknownFeasibilityMax;
    /** Classes with this serial number or a higher one are the newest. */
    private long newestSerialMin;

    private boolean exceeded;
    /** Holds the {@link io.surestate.scheduler.cluster.usage.UsageTracker#releaseCount} at which the present round began. */
    private long roundStartedAtRelease;

    void beginPass(long releaseCount, int nodes, long classesCreated) {
        if (roundRobinFailures < FAILURES_PER_SHARE_MAX) {
            roundStartedAtRelease = releaseCount;
        }
        headFailures = 0;
        roundRobinFailures = 0;
        unknownFeasibilityFailures = 0;
        unknownFeasibilityMax = Math.max(
                UNKNOWN_FEASIBILITY_MIN,
                Math.min(2 * FAILURES_PER_SHARE_MAX, UNKNOWN_FEASIBILITY_NODE_VISITS_MAX / Math.max(1, nodes)));
        newestSerialMin = classesCreated - unknownFeasibilityMax;
        exceeded = false;
    }

    boolean allows(RequestClass requests) {
        return requests.wasFeasible()
                ? headFailures < FAILURES_PER_SHARE_MAX
                        || (requests.failedAtRelease() < roundStartedAtRelease
                                && roundRobinFailures < FAILURES_PER_SHARE_MAX)
                : unknownFeasibilityFailures < unknownFeasibilityMax || requests.serial >= newestSerialMin;
    }

    /** Records that the pass leaves out a search that the budget does not allow. */
    void skipped() {
        exceeded = true;
    }

    /** Counts a failed search. Call it before the class records the failure and its feasibility. */
    void failed(RequestClass requests) {
        if (!requests.wasFeasible()) {
            unknownFeasibilityFailures++;
        } else if (headFailures < FAILURES_PER_SHARE_MAX) {
            headFailures++;
        } else {
            roundRobinFailures++;
        }
    }

    /** Returns whether the pass left out some searches. */
    boolean exceeded() {
        return exceeded;
    }
}
