package io.surestate.scheduler.cluster;

import io.surestate.api.GroupSize;
import io.surestate.api.task.DataSets;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.claim.DataSetNodes;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.ClusterState;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the nodes to try first because they have all of a job's data sets. A gang starts when its last node is ready, so it gains nothing
 * unless each of its nodes has them. An instance serves one pass.
 */
final class DataSetLocality {
    private static final int OUTER_DOMAINS_TRIED_MAX = 3;

    private final ClusterState state;
    private final NodeSignals signals;
    private final DefaultScheduler scheduler;
    private final Map<String, List<String>> idsByJob = new LinkedHashMap<>();
    private final Map<Request, List<NodeScope>> scopes = new LinkedHashMap<>();

    private record Request(NodeScope scope, List<String> ids, boolean anywhere, List<String> avoided) {}

    DataSetLocality(ClusterState state, NodeSignals signals, DefaultScheduler scheduler) {
        this.scheduler = scheduler;
        this.state = state;
        this.signals = signals;
    }

    /**
     * Returns the parts of the scope that have the data sets, best first. For a gang that is kept close, each lies within the same outer
     * domains, and the caller compares the number of innermost ones.
     */
    List<NodeScope> preferred(Job job, PendingGang gang, NodeScope scope) {
        return DataSets.areUsedBy(job.getSpec())
                ? scopes.computeIfAbsent(
                        new Request(
                                scope,
                                idsByJob.computeIfAbsent(job.getUid(), first -> DataSets.idsOf(job)),
                                GroupSize.places(job.getSpec()) == 1 || !scheduler.keepsClose(gang),
                                gang.avoided().disfavored()),
                        this::find)
                : List.of();
    }

    private List<NodeScope> find(Request request) {
        Map<List<Domain>, Set<String>> byOuterDomains = new LinkedHashMap<>();
        for (String node : DataSetNodes.of(state, signals, request.ids(), request.avoided())) {
            List<Domain> domains =
                    state.node(node).orElseThrow().node().getSpec().getDomainsList();
            List<Domain> outer = domains.subList(0, request.anywhere() ? 0 : Math.max(0, domains.size() - 1));
            byOuterDomains.computeIfAbsent(outer, first -> new TreeSet<>()).add(node);
        }
        return byOuterDomains.values().stream()
                .sorted(Comparator.comparingInt(nodes -> -nodes.size()))
                .limit(OUTER_DOMAINS_TRIED_MAX)
                .map(request.scope()::within)
                .toList();
    }
}
