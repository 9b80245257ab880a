package io.surestate.scheduler.cluster.preemption;

import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.cluster.pending.LimitedRequest;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Knows the claimants for which there were no victims, and gives each turn a budget of further failures. The {@link Memory} keeps a
 * failure only briefly, so the first claimants are searched again in most turns, and the others in rounds. Not thread-safe.
 */
final class FailedClaims {
    private static final int FAILURES_MIN = 8;

    /** A search costs time in proportion to the nodes. */
    private static final int NODE_VISITS_MAX = 8_192;

    private static final Key<Claimants, Failure> NO_VICTIMS = new Key<>(Dependency.RESERVATIONS);

    /** Claimants that differ only in priority and time limit. */
    sealed interface Claimants {}

    /** @param holder is the uid of a job for which something is reserved. It may use more than the others */
    record Queued(LimitedRequest jobs, Optional<String> holder) implements Claimants {}

    /** This is a gang that restarts in place, or one whose victims do not stop. */
    record Nominated(String uid) implements Claimants {}

    record Growing(String uid, long generation, boolean waitsForDomain, List<OpenNodes.Kept> kept)
            implements Claimants {}

    /** No job of at most this priority and at least this time limit has victims. */
    private record Failure(int priority, long limit, long turn) {}

    private final UsageTracker tracker;

    /** Holds the failures of this round, whether they still hold or not. */
    private final Map<Claimants, Failure> round = new LinkedHashMap<>();

    private long turn;
    private int failures;
    private boolean unfinished;
    private boolean reliesOnEarlierTurns;

    FailedClaims(UsageTracker tracker) {
        this.tracker = tracker;
    }

    void beginTurn() {
        if (!isSpent()) {
            round.clear();
        }
        continueRound();
    }

    /** Begins a turn in which the claimants that have just failed wait for the next round, once half of the budget is spent. */
    void continueRound() {
        turn++;
        failures = 0;
        unfinished = false;
        reliesOnEarlierTurns = false;
    }

    /** Returns whether this turn has skipped a claimant for a failure that it has not seen itself. */
    boolean reliesOnEarlierTurns() {
        return reliesOnEarlierTurns;
    }

    /** Returns the shortest time limit from which the claimants of this priority are not searched in this turn. */
    long skippedFromMillis(Claimants claimants, int priority) {
        Optional<Failure> known = tracker.memory().find(NO_VICTIMS, claimants);
        Optional<Failure> failure = known.or(
                        () -> Optional.ofNullable(failures >= failuresMax() / 2 ? round.get(claimants) : null))
                .filter(some -> priority <= some.priority());
        unfinished |= failure.isPresent() && known.isEmpty();
        if (failure.isPresent() && known.filter(some -> some.turn() != turn).isPresent()) {
            reliesOnEarlierTurns = true;
            round.put(claimants, known.get());
        }
        return failure.map(Failure::limit).orElse(Long.MAX_VALUE);
    }

    void failed(Claimants claimants, int priority, long limit) {
        failures++;
        record(claimants, new Failure(priority, limit, turn));
    }

    /** Lets a present failure, if there is one, count for others that may use no more. */
    void share(Claimants claimants, Claimants others) {
        tracker.memory().find(NO_VICTIMS, claimants).ifPresent(failure -> record(others, failure));
    }

    /** Records a failure that cost no search. */
    void hasNoRights(Claimants claimants, int priority) {
        record(claimants, new Failure(priority, 0, turn));
    }

    private void record(Claimants claimants, Failure failure) {
        tracker.memory().put(NO_VICTIMS, claimants, failure);
        round.put(claimants, failure);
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
