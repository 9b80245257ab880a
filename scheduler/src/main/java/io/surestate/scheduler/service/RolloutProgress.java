package io.surestate.scheduler.service;

import io.surestate.api.Ranges;
import io.surestate.api.Services;
import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaBackoff;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.RolloutState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.ServiceVersion;
import io.surestate.statemachine.job.Tasks;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Keeps the backoffs and the state of the rollout in the status of one service. Single use. */
final class RolloutProgress {
    private static final int BACKOFF_DOUBLINGS_MAX = 20;

    private final Service service;
    private final ServiceStatus.Builder status;
    private final boolean ownBackoffs;
    private final long nowMillis;
    private boolean reverts;

    /** What is known of the version that the spec describes. */
    enum Stage {
        /** It has not worked yet. */
        TRIAL,
        STABLE,
        FAILED
    }

    /** @param ownBackoffs whether the cluster's feature level stores a backoff for each replica */
    RolloutProgress(Service service, ServiceStatus.Builder status, boolean ownBackoffs, long nowMillis) {
        this.ownBackoffs = ownBackoffs;
        this.service = service;
        this.status = status;
        this.nowMillis = nowMillis;
    }

    /** Starts the trial of a version that was rolled out without replicas, once the first ones are wanted. */
    void startTrialIfDue() {
        if (stage() == Stage.TRIAL && status.getDesired() > 0) {
            status.setRollout(RolloutState.ROLLOUT_STATE_PROGRESSING);
        }
    }

    Stage stage() {
        if (hasFailed()) {
            return Stage.FAILED;
        }
        return service.getStatus().getStable().getNumber() == status.getVersion() ? Stage.STABLE : Stage.TRIAL;
    }

    /** Returns the version from which new replicas are made. */
    ServiceVersion target() {
        if (reverts) {
            return service.getStatus().getPrevious();
        }
        return hasFailed() ? service.getStatus().getStable() : Services.version(service);
    }

    /** Returns whether the stable version has failed in this step, so that the one before takes its place. */
    boolean reverts() {
        return reverts;
    }

    /** Returns whether the stable version needs its fallback no longer. */
    boolean confirms(List<ObservedReplica> replicas) {
        ServiceStatus stored = service.getStatus();
        return stored.hasFallback()
                && !reverts
                && replicas.stream()
                        .anyMatch(one ->
                                one.replica().getVersion() == stored.getStable().getNumber()
                                        && one.hasStayedReady(ServiceLimits.FALLBACK_MILLIS, nowMillis));
    }

    /** Marks the replicas of a version on trial that have stayed ready, and those that fail to. */
    ObservedReplica tried(ObservedReplica one) {
        long stableMillis = service.getRollout().hasStableAfterMillis()
                ? service.getRollout().getStableAfterMillis()
                : ServiceLimits.STABLE_AFTER_MILLIS_DEFAULT;
        return stage() == Stage.TRIAL && one.replica().getVersion() == status.getVersion()
                ? one.tried(stableMillis, nowMillis)
                : one;
    }

    private boolean hasFailed() {
        return status.getRollout() == RolloutState.ROLLOUT_STATE_FAILED;
    }

    private boolean canFallBack() {
        return stage() == Stage.TRIAL && service.getStatus().hasStable();
    }

    /** Counts the failures of the target version, as one if several come together, and stops a rollout that does not work. */
    void countFailures(List<ObservedReplica> replicas) {
        long version = target().getNumber();
        List<ObservedReplica> own = replicas.stream()
                .filter(one -> one.replica().getVersion() == version)
                .toList();
        List<ObservedReplica> failed = own.stream()
                .filter(one -> one.failure()
                        .filter(failure -> failure.blame() != ObservedReplica.Blame.NONE)
                        .isPresent())
                .toList();
        boolean recent = nowMillis - lastBackoffEnd(replicas) < ServiceLimits.BACKOFF_RESET_MILLIS;
        if (ownBackoffs) {
            backOff(failed);
        }
        failed.stream()
                .max(Comparator.comparing(one -> one.failure().orElseThrow().blame()))
                .ifPresent(one -> failed(one.replica(), one.failure().orElseThrow(), recent));
        long timeout = service.getReadiness().getStartupTimeoutMillis();
        // The rollout fails if old replicas were stopped for a version of which no replica fits.
        if (canFallBack()
                && own.stream().allMatch(one -> one.is(ReplicaState.REPLICA_STATE_PENDING))
                && replicas.stream().filter(ObservedReplica::isReady).count() < status.getDesired()) {
            own.stream()
                    .filter(one -> one.isQueued(timeout, nowMillis))
                    .findFirst()
                    .ifPresent(one -> fallBack(one.replica(), "not placed within " + Ranges.describe(timeout)));
        }
    }

    private long lastBackoffEnd(List<ObservedReplica> replicas) {
        return Stream.concat(
                        status.getBackoffsList().stream(),
                        replicas.stream().map(one -> one.replica().getBackoff()))
                .mapToLong(ReplicaBackoff::getUntilMillis)
                .reduce(status.getBackoffUntilMillis(), Math::max);
    }

    /** Adds a backoff for each of these replicas, and drops those that no replacement has needed. */
    private void backOff(List<ObservedReplica> failed) {
        Stream<ReplicaBackoff> added = failed.stream()
                .map(one -> one.replica().getBackoff())
                .map(before -> {
                    boolean inRow = isRecent(before) || status.getRollout() == RolloutState.ROLLOUT_STATE_PROGRESSING;
                    int failures = (inRow ? before.getFailures() : 0) + 1;
                    return ReplicaBackoff.newBuilder()
                            .setFailures(failures)
                            .setUntilMillis(backoffEnd(failures))
                            .build();
                });
        List<ReplicaBackoff> all = Stream.concat(
                        status.getBackoffsList().stream().filter(this::isRecent), added)
                .sorted(Comparator.comparingLong(ReplicaBackoff::getUntilMillis))
                .toList();
        status.clearBackoffs()
                .addAllBackoffs(all.subList(Math.max(0, all.size() - Math.max(1, status.getDesired())), all.size()));
    }

    private boolean isRecent(ReplicaBackoff backoff) {
        return nowMillis - backoff.getUntilMillis() < ServiceLimits.BACKOFF_RESET_MILLIS;
    }

    private long backoffEnd(int failures) {
        long backoff = ServiceLimits.BACKOFF_MILLIS_MIN << Math.min(failures - 1, BACKOFF_DOUBLINGS_MAX);
        return nowMillis + Math.min(backoff, ServiceLimits.BACKOFF_MILLIS_MAX);
    }

    /** Returns how many of so many missing replicas wait for no backoff. */
    int due(int starts) {
        long waiting = status.getBackoffsList().stream()
                .filter(one -> nowMillis < one.getUntilMillis())
                .count();
        return nowMillis < status.getBackoffUntilMillis() ? 0 : (int) Math.max(0, starts - waiting);
    }

    private void failed(Replica replica, ObservedReplica.Failure failure, boolean recent) {
        // The attempts of a version that takes long to load are far apart.
        int failures =
                (recent || status.getRollout() == RolloutState.ROLLOUT_STATE_PROGRESSING ? status.getFailures() : 0)
                        + 1;
        boolean tooMany = failures >= ServiceLimits.ROLLOUT_FAILURES_MAX;
        reverts = tooMany && stage() != Stage.TRIAL && service.getStatus().hasFallback();
        if (reverts || (canFallBack() && (tooMany || failure.blame() == ObservedReplica.Blame.NEVER_READY))) {
            fallBack(replica, failure.message());
            return;
        }
        status.setFailures(failures);
        if (!ownBackoffs) {
            status.setBackoffUntilMillis(backoffEnd(failures));
        }
        if (!hasFailed()) {
            recordFailure(replica, failure.message());
        }
    }

    private void recordFailure(Replica replica, String reason) {
        status.setLastFailure(Tasks.cut("replica " + replica.getName() + ": " + reason))
                .setLastFailedReplica(replica.getName());
    }

    private void fallBack(Replica replica, String reason) {
        recordFailure(replica, reason);
        status.setRollout(RolloutState.ROLLOUT_STATE_FAILED)
                .clearFailures()
                .clearBackoffUntilMillis()
                .clearBackoffs();
    }

    /** Completes the rollout if it is done, given the replicas that stay after this step and the number still to start. */
    void completeIfDone(List<ObservedReplica> staying, int starts) {
        if (status.getRollout() == RolloutState.ROLLOUT_STATE_PROGRESSING
                && staying.stream().allMatch(one -> one.replica().getVersion() == status.getVersion())
                && (status.getDesired() == 0 || works(staying, starts))) {
            status.setRollout(RolloutState.ROLLOUT_STATE_COMPLETE);
        }
    }

    /** Replicas that the cluster refuses or cannot place say nothing about the version. */
    private boolean works(List<ObservedReplica> staying, int starts) {
        if (stage() == Stage.STABLE) {
            return staying.stream().anyMatch(ObservedReplica::isReady);
        }
        return (starts == 0
                        || (status.getFailures() == 0
                                && !status.getLastFailure().isEmpty()))
                && staying.stream().anyMatch(ObservedReplica::isAvailable)
                && staying.stream()
                        .allMatch(one -> one.replica().getAvailable()
                                || one.isQueued(ServiceLimits.PLACEMENT_WAIT_MILLIS, nowMillis));
    }
}
