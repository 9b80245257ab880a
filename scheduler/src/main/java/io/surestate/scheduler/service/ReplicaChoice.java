package io.surestate.scheduler.service;

import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.Service;
import io.surestate.log.v1.ReplicaStop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses which replicas of one service stop, and how many start. A ready replica that must be replaced stops once its replacement is
 * ready, and has stayed so if it is of a new version. Only if that cannot start otherwise does it stop first, as far as the service allows. Single use.
 */
final class ReplicaChoice {
    /** A replica that takes longer to stop is not waited for. */
    private static final long STOP_MILLIS_MAX = 60_000;

    private static final String SPLIT = "it has more domains than it needs";

    /** Sorts the least useful replicas first, and the newest first among equals. */
    private static final Comparator<ObservedReplica> STOP_ORDER = Comparator.comparing(ObservedReplica::isReady)
            .thenComparing(one -> !one.replica().getSplit())
            .thenComparing(ObservedReplica::isAvailable)
            .thenComparing(one -> !one.is(ReplicaState.REPLICA_STATE_PENDING))
            .thenComparing(one -> one.replica().getJobUid(), Comparator.reverseOrder());

    private final Service service;
    private final Goal goal;
    private final long nowMillis;
    private final List<ObservedReplica> current = new ArrayList<>();
    /** Holds the ready replicas that are to be replaced, in the order in which they stop. */
    private final List<Leaving> leaving = new ArrayList<>();

    private final List<ReplicaStop> stops = new ArrayList<>();
    private boolean releasing;

    /**
     * What the service should have.
     *
     * @param desired the number of replicas that its spec or its load asks for
     * @param replicas that number, or more while a preemption or a budget waits
     * @param rollout whether the version is new, so that only its available replicas count, or replaces one that has failed
     * @param split the job's uid of the split replica that is to be replaced
     * @param replacesSplit whether a surplus replica stems from such a replacement, and not from scaling
     */
    record Goal(
            long version,
            int desired,
            int replicas,
            RolloutProgress.Stage rollout,
            Optional<String> split,
            boolean replacesSplit) {}

    private record Leaving(ObservedReplica replica, String reason, boolean vacates) {}

    ReplicaChoice(Service service, Goal goal, long nowMillis) {
        this.service = service;
        this.goal = goal;
        this.nowMillis = nowMillis;
    }

    void choose(List<ObservedReplica> replicas, VacatedNodes vacated) {
        replicas.forEach(one -> classify(one, vacated.reason(one)));
        current.sort(STOP_ORDER);
        long stable = service.getStatus().getStable().getNumber();
        leaving.sort(Comparator.comparing((Leaving next) -> !next.vacates())
                .thenComparing(next -> next.replica().replica().getVersion() == stable));
        while (current.size() > goal.replicas()) {
            ObservedReplica surplus = current.remove(0);
            stop(surplus, surplus.replica().getSplit() && goal.replacesSplit() ? SPLIT : "the service was scaled down");
        }
        while (!leaving.isEmpty() && ready() > goal.replicas()) {
            stop(leaving.remove(0));
        }
        long unplaced = releasing ? 0 : unplaced().count();
        boolean noSurge = service.getRollout().getMaxSurge() == 0;
        for (Leaving next : List.copyOf(leaving)) {
            if ((unplaced > 0 || (noSurge && !next.vacates())) && ready() > floor(next)) {
                leaving.remove(next);
                stop(next);
                unplaced--;
            }
        }
    }

    private void classify(ObservedReplica one, Optional<String> vacate) {
        if (one.is(ReplicaState.REPLICA_STATE_STOPPING)) {
            releasing |= one.job().isPresent()
                    && nowMillis - one.replica().getSinceMillis() < service.getStopDelayMillis() + STOP_MILLIS_MAX;
            return;
        }
        boolean outdated = one.replica().getVersion() != goal.version();
        String reason = vacate.orElse(
                goal.rollout() == RolloutProgress.Stage.FAILED
                        ? "its rollout has failed"
                        : "replaced by version " + goal.version());
        if (one.failure().isPresent()) {
            stop(one, one.failure().get().message());
        } else if (!outdated
                && vacate.isEmpty()
                && goal.split().equals(Optional.of(one.replica().getJobUid()))) {
            leaving.add(new Leaving(one, SPLIT, false));
        } else if (!outdated && vacate.isEmpty()) {
            current.add(one);
        } else if (!one.isReady()) {
            stop(one, reason);
        } else {
            leaving.add(new Leaving(one, reason, vacate.isPresent()));
        }
    }

    private int floor(Leaving next) {
        return next.vacates()
                ? service.getMinReady()
                : Math.max(
                        service.getMinReady(),
                        goal.desired() - service.getRollout().getMaxUnavailable());
    }

    private void stop(Leaving next) {
        stop(next.replica(), next.reason());
    }

    private void stop(ObservedReplica one, String reason) {
        releasing |= !one.is(ReplicaState.REPLICA_STATE_PENDING);
        stops.add(ReplicaStop.newBuilder()
                .setJobUid(one.replica().getJobUid())
                .setReason(reason)
                .build());
    }

    private Stream<ObservedReplica> unplaced() {
        return current.stream().filter(one -> one.isQueued(ServiceLimits.PLACEMENT_WAIT_MILLIS, nowMillis));
    }

    private long ready() {
        return leaving.size()
                + current.stream()
                        .filter(one ->
                                goal.rollout() == RolloutProgress.Stage.TRIAL ? one.isAvailable() : one.isReady())
                        .count();
    }

    List<ReplicaStop> stops() {
        return stops;
    }

    List<ObservedReplica> staying() {
        return Stream.concat(current.stream(), leaving.stream().map(Leaving::replica))
                .toList();
    }

    /** Replicas that are stopping do not count against the surge, and neither do those on vacated nodes. */
    int starts() {
        long outdated = leaving.stream().filter(next -> !next.vacates()).count();
        return (int) Math.max(
                0,
                goal.replicas()
                        - current.size()
                        - Math.max(0, outdated - service.getRollout().getMaxSurge()));
    }

    /** Describes what waits for a queued replica to be placed and ready, if anything does. */
    Optional<String> blocked() {
        Optional<String> cause = leaving.stream()
                .findFirst()
                .map(next -> (next.vacates()
                                ? next.reason() + ", which"
                                : goal.split().isPresent() ? "a split replica" : "the rollout")
                        + " waits for a replacement, since "
                        + (floor(next) == service.getMinReady() ? "minReady" : "maxUnavailable")
                        + " lets no more replicas stop")
                .or(() -> Optional.of(
                                "a preemption or a power budget waits for a replacement, since minReady lets no more replicas stop")
                        .filter(any -> goal.replicas() > goal.desired()));
        return releasing
                ? Optional.empty()
                : unplaced()
                        .findFirst()
                        .flatMap(one -> cause.map(
                                why -> why + "; replica " + one.replica().getName() + " is queued"));
    }
}
