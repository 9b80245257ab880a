package io.surestate.scheduler.service;

import io.surestate.api.Services;
import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.RolloutState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.ServiceVersion;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.ReconcileService;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Compares each service with its replicas, and finds its next step. It remembers only how long the load has been low and all replicas ready, so a new leader
 * continues from the state. Times are cluster time. Not thread-safe.
 */
public final class ServicePlanner {
    /** A change of only the messages is committed at most this often. */
    private static final long MESSAGE_MILLIS = 10_000;

    private final Map<String, Memory> memories = new TreeMap<>();
    private final SplitReplicas splits = new SplitReplicas();

    private static final class Memory {
        private final LoadScaler scaler = new LoadScaler();
        private final SplitReplacement replacement = new SplitReplacement();
        private long nextMessageMillis;
    }

    /**
     * Holds what asks for a replica to be replaced, beside a new version and a vacated node.
     *
     * @param split the job's uid of a split replica
     * @param replacesSplit whether the replacement of a split replica is under way
     */
    private record Demands(int blockedStops, Optional<String> split, boolean replacesSplit) {}

    /** Returns one step for each service that is not as it should be. */
    public List<ServiceStep> plan(ClusterState state, ServiceSignals signals, long nowMillis) {
        SortedMap<String, Service> services = ReadyReplicas.services(state);
        memories.keySet().retainAll(services.keySet());
        VacatedNodes vacated = VacatedNodes.of(state);
        Map<String, Integer> blockedStops = signals.blockedStops();
        splits.advance(nowMillis);
        List<ServiceStep> steps = new ArrayList<>();
        services.forEach((key, service) -> {
            Memory memory = memories.computeIfAbsent(key, first -> new Memory());
            List<ObservedReplica> replicas = service.getStatus().getReplicasList().stream()
                    .map(replica -> ObservedReplica.of(state, replica, signals, nowMillis))
                    .map(one -> one.withSplit(splits.split(state, one).isPresent()))
                    .toList();
            ServiceStatus.Builder status = observed(service, replicas, memory.scaler, nowMillis);
            Optional<String> split = replacesSplit(service)
                    ? memory.replacement.choose(
                            replicas,
                            status.getDesired(),
                            one -> splits.hasRoom(state, one.job().orElseThrow().job(), signals.backfill(), nowMillis),
                            nowMillis)
                    : Optional.empty();
            ServiceStep step = step(
                    service,
                    status,
                    replicas,
                    vacated,
                    new Demands(
                            blockedStops.getOrDefault(key, 0),
                            split,
                            replacesSplit(service) && memory.replacement.isUnderWay()),
                    nowMillis);
            if (isDue(step, nowMillis >= memory.nextMessageMillis)) {
                memory.nextMessageMillis = nowMillis + MESSAGE_MILLIS;
                steps.add(step);
            }
        });
        return steps;
    }

    /** A rollout replaces every replica anyway. */
    private static boolean replacesSplit(Service service) {
        return service.getRollout().getReplaceSplit()
                && service.getStatus().getRollout() != RolloutState.ROLLOUT_STATE_PROGRESSING;
    }

    private static ServiceStatus.Builder observed(
            Service service, List<ObservedReplica> replicas, LoadScaler scaler, long nowMillis) {
        ServiceStatus.Builder status = withoutVersions(service.getStatus())
                .setReady(
                        (int) replicas.stream().filter(ObservedReplica::isReady).count())
                .clearReplicas()
                .clearWaitsFor()
                .clearMessage();

        if (service.hasScaling()) {
            status.setDesired(
                    scaler.desired(service.getScaling(), status.getDesired(), LoadScaler.Load.of(replicas), nowMillis));
        }
        return status;
    }

    private ServiceStep step(
            Service service,
            ServiceStatus.Builder status,
            List<ObservedReplica> observed,
            VacatedNodes vacated,
            Demands demands,
            long nowMillis) {
        RolloutProgress rollout = new RolloutProgress(
                service, status, vacated.state().meta().getFeatureLevel() >= FeatureLevels.REPLICA_BACKOFFS, nowMillis);
        rollout.startTrialIfDue();
        List<ObservedReplica> replicas = observed.stream().map(rollout::tried).toList();
        replicas.stream().filter(one -> one.job().isPresent()).forEach(one -> status.addReplicas(one.replica()));
        rollout.countFailures(replicas);
        ServiceVersion version = rollout.target();
        int wanted = Math.max(status.getDesired(), service.getMinReady() + demands.blockedStops());
        ReplicaChoice choice = new ReplicaChoice(
                service,
                new ReplicaChoice.Goal(
                        version.getNumber(),
                        status.getDesired(),
                        wanted,
                        rollout.stage(),
                        demands.split(),
                        demands.replacesSplit()),
                nowMillis);
        choice.choose(replicas, vacated);
        rollout.completeIfDone(choice.staying(), choice.starts());
        int starts = rollout.due(choice.starts());
        ServiceWaits.explain(
                service, choice, starts < choice.starts(), one -> splits.split(vacated.state(), one), status);
        ReconcileService command = ReconcileService.newBuilder()
                .setService(Services.key(service))
                .setSeenRevision(service.getStatus().getRevision())
                .setStatus(status)
                .setRevert(rollout.reverts())
                .setConfirm(rollout.confirms(replicas))
                .addAllStops(choice.stops())
                .setSubmissions(Math.min(starts, submissionsMax(version)))
                .build();
        return new ServiceStep(
                service,
                command,
                version,
                List.copyOf(vacated.surplus().keySet()),
                demands.split().isPresent());
    }

    private static int submissionsMax(ServiceVersion version) {
        int tasks = version.getTemplate().getGroupsList().stream()
                .mapToInt(TaskGroup::getCount)
                .sum();
        return Math.clamp(ServiceLimits.TASKS_PER_STEP_MAX / Math.max(1, tasks), 1, ServiceLimits.SUBMISSIONS_MAX);
    }

    private static boolean isDue(ServiceStep step, boolean evenForMessages) {
        ServiceStatus before = withoutVersions(step.service().getStatus()).build();
        ServiceStatus after = step.command().getStatus();
        return step.command().getStopsCount() + step.command().getSubmissions() > 0
                || step.command().getConfirm()
                || !(evenForMessages
                        ? before.equals(after)
                        : withoutMessages(before).equals(withoutMessages(after)));
    }

    private static ServiceStatus.Builder withoutVersions(ServiceStatus status) {
        return status.toBuilder().clearStable().clearPrevious().clearFallback();
    }

    private static ServiceStatus withoutMessages(ServiceStatus status) {
        ServiceStatus.Builder plain = status.toBuilder().clearMessage();
        plain.getReplicasBuilderList().forEach(Replica.Builder::clearMessage);
        return plain.build();
    }
}
