package io.surestate.scheduler.cluster;

import io.surestate.api.GroupSize;
import io.surestate.api.Services;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Placement;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.rule.Rules;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NamedChannels;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the nodes that a replica tries first, because their domains have the fewest replicas of its service. An instance serves one pass. */
final class ReplicaSpread {
    /** Replicas of one task spread over this many domains. They never end, so each would keep a further domain from large jobs. */
    private static final int SMALL_REPLICA_DOMAINS = 3;

    private static final int SCOPES_MAX = 4;

    private final ClusterState state;
    private final NodeSignals signals;
    /** Counts the replicas of each service by innermost domain, including those that this pass has placed. */
    private final Map<String, Map<List<Domain>, Integer>> byService = new TreeMap<>();

    ReplicaSpread(ClusterState state, NodeSignals signals) {
        this.state = state;
        this.signals = signals;
    }

    /** Returns ever larger parts of the scope. */
    List<NodeScope> preferred(Job job, NodeScope scope) {
        if (!job.hasReplicaOf()
                || NamedChannels.isMember(job)
                || replicas(job).isEmpty()
                || !Rules.of(state.meta().getRulesList())
                        .of(JobType.JOB_TYPE_SERVICE)
                        .counts(Rule.APART)) {
            return List.of();
        }
        Map<List<Domain>, Integer> replicas = new LinkedHashMap<>(replicas(job));
        boolean enough = GroupSize.places(job.getSpec()) == 1 && replicas.size() >= SMALL_REPLICA_DOMAINS;
        int elsewhere = enough ? Integer.MAX_VALUE : 0;
        return Stream.concat(replicas.values().stream(), Stream.of(elsewhere))
                .distinct()
                .sorted()
                .limit(SCOPES_MAX)
                .map(most ->
                        scope.filter(node -> isSound(node) && replicas.getOrDefault(domain(node), elsewhere) <= most))
                .toList();
    }

    /** Returns whether the job is a replica whose service is in as many domains as small replicas would fill. */
    boolean isInEnoughDomains(Job job) {
        return job.hasReplicaOf() && replicas(job).size() >= SMALL_REPLICA_DOMAINS;
    }

    void placed(Job job, GangPlacement placement) {
        if (job.hasReplicaOf()) {
            count(placement.getPlacementsList().stream().map(Placement::getNode), replicas(job));
        }
    }

    private Map<List<Domain>, Integer> replicas(Job job) {
        return byService.computeIfAbsent(Services.keyOf(job), first -> {
            Map<List<Domain>, Integer> replicas = new LinkedHashMap<>();
            ReadyReplicas.serviceOf(state, job).stream()
                    .flatMap(service -> service.getStatus().getReplicasList().stream())
                    // A rollout stops the other versions, so they say nothing about where the service will be.
                    .filter(replica ->
                            replica.getVersion() == job.getReplicaOf().getVersion())
                    .flatMap(replica -> state.job(replica.getJobUid()).stream())
                    .forEach(entry ->
                            count(JobFacts.allocations(state, entry).stream().map(Allocation::getNode), replicas));
            return replicas;
        });
    }

    private void count(Stream<String> nodes, Map<List<Domain>, Integer> replicas) {
        nodes.map(this::domain)
                .filter(path -> !path.isEmpty())
                .distinct()
                .forEach(path -> replicas.merge(path, 1, Integer::sum));
    }

    private boolean isSound(String node) {
        return signals.pressure(node).isEmpty()
                && state.node(node).filter(entry -> !entry.failsStarts()).isPresent();
    }

    private List<Domain> domain(String node) {
        return state.node(node).orElseThrow().node().getSpec().getDomainsList();
    }
}
