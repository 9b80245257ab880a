package io.surestate.scheduler.service;

import io.surestate.api.Words;
import io.surestate.api.v1.JobPlacement;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.RolloutState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.ServiceWait;
import io.surestate.statemachine.job.Tasks;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Says what keeps a service from its desired state, the most serious cause first. Pure. */
final class ServiceWaits {
    private ServiceWaits() {}

    private record Wait(ServiceWait code, String message) {}

    /** @param split gives the placement of a replica if it is split */
    static void explain(
            Service service,
            ReplicaChoice choice,
            boolean backsOff,
            Function<ObservedReplica, Optional<JobPlacement>> split,
            ServiceStatus.Builder status) {
        List<ObservedReplica> replicas = choice.staying();
        choice.blocked()
                .map(why -> new Wait(ServiceWait.SERVICE_WAIT_MIN_READY, why))
                .or(() -> Optional.of(
                                new Wait(ServiceWait.SERVICE_WAIT_BACKOFF, "the backoff after a failure is not over"))
                        .filter(any -> backsOff))
                .or(() -> first(replicas, one -> one.is(ReplicaState.REPLICA_STATE_PENDING))
                        .map(replica -> new Wait(
                                ServiceWait.SERVICE_WAIT_PLACEMENT,
                                "replica " + replica.getName() + " is not placed yet; ssctl job explain "
                                        + replica.getName() + " says why")))
                .or(() -> first(replicas, one -> !one.isReady())
                        .map(replica ->
                                new Wait(ServiceWait.SERVICE_WAIT_READINESS, describe(replica, "is not ready"))))
                .or(() -> first(
                                replicas,
                                one -> status.getRollout() == RolloutState.ROLLOUT_STATE_PROGRESSING
                                        && status.getVersion()
                                                != service.getStatus()
                                                        .getStable()
                                                        .getNumber()
                                        && one.replica().getVersion() == status.getVersion()
                                        && !one.isAvailable())
                        .map(replica -> new Wait(
                                ServiceWait.SERVICE_WAIT_READINESS,
                                "replica " + replica.getName() + " has not stayed ready for rollout.stableAfter yet")))
                .or(() -> first(
                                replicas,
                                one -> service.hasScaling() && one.load().isEmpty())
                        .map(replica -> new Wait(
                                ServiceWait.SERVICE_WAIT_METRICS, describe(replica, "has no reading of its load"))))
                .or(() -> replicas.stream()
                        .flatMap(one ->
                                split.apply(one).map(placement -> split(service, one.replica(), placement)).stream())
                        .findFirst())
                .ifPresent(wait -> status.setWaitsFor(wait.code()).setMessage(Tasks.cut(wait.message())));
    }

    /** Returns the wait and the message for a split replica. It is no wait unless the service would replace it. */
    private static Wait split(Service service, Replica replica, JobPlacement placement) {
        List<String> domains = placement.getDomainsList().stream()
                .map(domain -> domain.getPath().isEmpty() ? "nodes without a domain" : domain.getShortName())
                .toList();
        boolean replaces = service.getRollout().getReplaceSplit();
        return new Wait(
                replaces ? ServiceWait.SERVICE_WAIT_SPLIT : ServiceWait.SERVICE_WAIT_UNSPECIFIED,
                "replica " + replica.getName() + " is split over "
                        + (domains.size() == 2 ? String.join(" and ", domains) : domains.size() + " domains")
                        + " where " + Words.counted(placement.getFewestDomains(), "domain") + " could hold it; "
                        + (replaces
                                ? "it is replaced when there is room and all replicas have been ready for a minute"
                                : "rollout.replaceSplit would replace it"));
    }

    private static Optional<Replica> first(List<ObservedReplica> replicas, Predicate<ObservedReplica> which) {
        return replicas.stream().filter(which).map(ObservedReplica::replica).findFirst();
    }

    private static String describe(Replica replica, String problem) {
        return "replica " + replica.getName() + " " + problem
                + (replica.getMessage().isEmpty() ? "" : ": " + replica.getMessage());
    }
}
