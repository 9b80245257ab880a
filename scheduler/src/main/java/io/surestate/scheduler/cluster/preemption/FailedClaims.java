package io.surestate.scheduler.cluster.preemption;

import io.surestate.scheduler.cluster.usage.UsageTracker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the claimants for which there were no victims, and gives each turn a budget of further failures. Each release voids what it
 * knows, so the first claimants are searched again in every turn, and the others in rounds. Not thread-safe.
 */
final class FailedClaims {
    private static final int FAILURES_MIN = 8;

    /** A search costs time in proportion to the nodes. */
    private static final int NODE_VISITS_MAX = 8_192;

    private final UsageTracker tracker;
    private final Map<Object, Failure> byClaimant = new LinkedHashMap<>();

    private Object reserved = List.of();
    private int failures;
    private boolean unfinished;

    /** No job of at most this priority and at least this time limit has victims. */
    private record Failure(long atRelease, int priority, long limit) {}

    FailedClaims(UsageTracker tracker) {
        this.tracker = tracker;
    }

    /** @param kept identifies what is reserved for queued jobs, and a change of it voids the failures as a release does */
    void beginTurn(Object kept) {
        if (!reserved.equals(kept)) {
            reserved = kept;
            byClaimant.replaceAll((claimant, failure) -> new Failure(
                    Math.min(failure.atRelease(), tracker.releaseCount() - 1), failure.priority(), failure.limit()));
        }
        if (!isSpent()) {
            // The last round is complete.
            byClaimant.values().removeIf(failure -> failure.atRelease() < tracker.releaseCount());
        }
        failures = 0;
        unfinished = false;
    }

    /** Returns the shortest time limit from which the claimant's jobs of this priority are not searched in this turn. */
    long skippedFromMillis(Object claimant, int priority) {
        Failure failure = byClaimant.get(claimant);
        if (failure == null || priority > failure.priority()) {
            return Long.MAX_VALUE;
        }
        boolean current = failure.atRelease() == tracker.releaseCount();
        boolean waitsForRound = !current && failures >= FAILURES_MIN / 2;
        unfinished |= waitsForRound;
        return current || waitsForRound ? failure.limit() : Long.MAX_VALUE;
    }

    void failed(Object claimant, int priority, long limit) {
        failures++;
        byClaimant.put(claimant, new Failure(tracker.releaseCount(), priority, limit));
    }

    /** Lets a claimant's present failure, if it has one, count for others that may use no more than it. */
    void share(Object claimant, Object others) {
        Failure failure = byClaimant.get(claimant);
        if (failure != null && failure.atRelease() == tracker.releaseCount()) {
            byClaimant.put(others, failure);
        }
    }

    /** Records a failure that cost no search. */
    void hasNoRights(Object claimant, int priority) {
        byClaimant.put(claimant, new Failure(tracker.releaseCount(), priority, 0));
    }

    /** Returns whether this turn has had all its failures. */
    boolean isSpent() {
        return failures >= failuresMax();
    }

    private int failuresMax() {
        return Math.max(
                FAILURES_MIN, NODE_VISITS_MAX / Math.max(1, tracker.nodes().size()));
    }

    /** Returns whether this turn has left claimants untried. */
    boolean isUnfinished() {
        return unfinished || isSpent();
    }
}
