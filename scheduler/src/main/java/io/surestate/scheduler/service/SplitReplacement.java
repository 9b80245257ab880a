package io.surestate.scheduler.service;

import io.surestate.api.v1.ReplicaState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * Chooses the split replica of one service that is replaced now, if the service asks for that. The replacement then follows the rules of
 * a rollout. Times are cluster time. Not thread-safe.
 */
final class SplitReplacement {
    /** A replacement waits this long for its domain, in case another job has just taken it. */
    static final long DOMAIN_WAIT_MILLIS = 60_000;

    /** All replicas must have been ready for this long, so that an attempt which does not help is not repeated at once. */
    private static final long PAUSE_MILLIS = 60_000;

    private long nextAttemptMillis = Long.MIN_VALUE;

    /** Holds the number of replicas that the service should have had when the present attempt began. */
    private OptionalInt attemptAtSize = OptionalInt.empty();

    /**
     * Returns the job's uid of the replica.
     *
     * @param wanted is the number of replicas that the service should have
     * @param hasRoom says whether a further replica like this one would not be split
     */
    Optional<String> choose(
            List<ObservedReplica> replicas, int wanted, Predicate<ObservedReplica> hasRoom, long nowMillis) {
        List<ObservedReplica> unready =
                replicas.stream().filter(one -> !one.isReady()).toList();
        Optional<ObservedReplica> split = replicas.stream()
                .filter(one -> one.isReady() && one.replica().getSplit())
                .findFirst();
        if (!unready.isEmpty()) {
            nextAttemptMillis = nowMillis + PAUSE_MILLIS;
        }
        boolean begins = unready.isEmpty() && replicas.size() == wanted && nowMillis >= nextAttemptMillis;
        Optional<ObservedReplica> replacement = unready.stream()
                .filter(one -> unready.size() == 1 && replicas.size() == wanted + 1)
                .findFirst();
        boolean isQueued = replacement
                .filter(one -> one.is(ReplicaState.REPLICA_STATE_PENDING))
                .isPresent();
        boolean isStarting = replacement
                .filter(one -> one.is(ReplicaState.REPLICA_STATE_STARTING)
                        && !one.replica().getSplit())
                .isPresent();
        Optional<String> chosen = split.filter(one -> isStarting || ((begins || isQueued) && hasRoom.test(one)))
                .map(one -> one.replica().getJobUid());
        if (chosen.isPresent()) {
            attemptAtSize = OptionalInt.of(wanted);
        } else if (replicas.size() <= wanted || attemptAtSize.orElse(wanted) != wanted) {
            attemptAtSize = OptionalInt.empty();
        }
        return chosen;
    }

    /** Returns whether the last choice found an attempt that has begun, and whose surplus replica is not gone yet. */
    boolean isUnderWay() {
        return attemptAtSize.isPresent();
    }
}
