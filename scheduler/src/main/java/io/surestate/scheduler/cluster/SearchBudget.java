package io.surestate.scheduler.cluster;

import io.surestate.scheduler.cluster.pending.RequestClass;
import java.util.LinkedHashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Gives a pass its deadlines, so that a new job that fits does not wait for a long one. A pass that has placed a job ends soon after, for
 * its plan to be committed. One that has spent its time on failed searches leaves most of the others to the next pass. Of the classes that
 * are known to be feasible, the first in the queue are then still searched, and the rest in turns. The other classes are new, or did not
 * fit the cluster before it changed. Thousands of them may be impossible, so they get a small share, and the newest do not wait for the
 * rest. Not thread-safe.
 */
final class SearchBudget {
    private static final long FAILED_SEARCHES_NANOS_MAX = 50_000_000;
    private static final long COMMIT_DELAY_NANOS_MAX = 20_000_000;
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
    /** Holds the classes that have failed since the present round began. */
    private final Set<RequestClass> round = new LinkedHashSet<>();

    private final LongSupplier monotonicNanos;
    private long failedNanos;
    private OptionalLong firstPlacedAt = OptionalLong.empty();
    private long cuts;

    SearchBudget(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
    }

    void beginPass(int nodes, long classesCreated) {
        failedNanos = 0;
        firstPlacedAt = OptionalLong.empty();
        if (roundRobinFailures < FAILURES_PER_SHARE_MAX) {
            round.clear();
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

    long nanos() {
        return monotonicNanos.getAsLong();
    }

    /** Records a search that began at these {@link #nanos}. */
    void searched(long began, boolean placed) {
        if (!placed) {
            failedNanos += nanos() - began;
        } else if (firstPlacedAt.isEmpty()) {
            firstPlacedAt = OptionalLong.of(nanos());
        }
    }

    /** Returns whether the pass must end, because the jobs that it has placed have waited long enough. */
    boolean isCommitDue() {
        boolean due = firstPlacedAt.isPresent() && nanos() - firstPlacedAt.getAsLong() > COMMIT_DELAY_NANOS_MAX;
        cuts += due ? 1 : 0;
        return due;
    }

    private boolean isPastDeadline() {
        return failedNanos > FAILED_SEARCHES_NANOS_MAX;
    }

    boolean allows(RequestClass requests) {
        if (!isPastDeadline()) {
            return true;
        }
        return requests.wasFeasible()
                ? headFailures < FAILURES_PER_SHARE_MAX
                        || (!round.contains(requests) && roundRobinFailures < FAILURES_PER_SHARE_MAX)
                : unknownFeasibilityFailures < unknownFeasibilityMax || requests.serial >= newestSerialMin;
    }

    /** Records that the pass leaves out a search that the budget does not allow. */
    void skipped() {
        exceeded = true;
        cuts++;
    }

    /** Counts a failed search. Call it before the class records the failure and its feasibility. */
    void failed(RequestClass requests) {
        round.add(requests);
        if (!requests.wasFeasible()) {
            unknownFeasibilityFailures++;
        } else if (headFailures < FAILURES_PER_SHARE_MAX) {
            headFailures++;
        } else if (isPastDeadline()) {
            roundRobinFailures++;
        }
    }

    /** Returns a number that grows whenever a deadline cuts a pass short. */
    long cuts() {
        return cuts;
    }

    /** Returns whether the pass left out some searches. */
    boolean exceeded() {
        return exceeded;
    }
}
