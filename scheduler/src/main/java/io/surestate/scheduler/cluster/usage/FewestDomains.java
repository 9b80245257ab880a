package io.surestate.scheduler.cluster.usage;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.AvoidedNodes;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds how many innermost domains gangs would need if the usable nodes were empty, and caches the answers. Not thread-safe. */
public final class FewestDomains {
    private static final int ANSWERS_MAX = 1_024;

    private record Request(List<JobSpec> variants, AvoidedNodes avoided) {}

    private final DefaultScheduler scheduler = DefaultScheduler.probing();
    private final Map<Request, Integer> answers = new LinkedHashMap<>();

    private boolean severalDomains;

    /** Takes the nodes of this state, and forgets all answers. */
    public FewestDomains show(ClusterState state) {
        answers.clear();
        // Nodes that are out of service count, or a drain in one partition could end the waits in another.
        severalDomains = state.nodes().stream()
                        .map(entry -> entry.node().getSpec().getDomainsList())
                        .distinct()
                        .limit(2)
                        .count()
                > 1;
        if (severalDomains) {
            scheduler.show(PlacementViews.usable(state));
        }
        return this;
    }

    /** Limits a gang to the accepted number of domains, or to as many as it needs. A gang that cannot fit gets no limit. */
    public PendingGang limit(PendingGang gang, int accepted) {
        if (!severalDomains) {
            return gang;
        }
        if (answers.size() >= ANSWERS_MAX) {
            answers.clear();
        }
        AvoidedNodes avoided = gang.avoided();
        AvoidedNodes never = new AvoidedNodes(avoided.excluded(), List.of(), avoided.oversized(), avoided.files());
        int needed =
                answers.computeIfAbsent(new Request(gang.variants(), never), unknown -> needed(gang.avoiding(never)));
        return needed == 0 ? gang : gang.withDomainsMax(Math.max(accepted, needed));
    }

    private int needed(PendingGang gang) {
        // Any limit makes the search pack the gang.
        PendingGang packed = gang.withDomainsMax(Integer.MAX_VALUE)
                .withVariants(gang.variants().stream()
                        .map(FewestDomains::withoutSpares)
                        .toList());
        int domains = scheduler.take(packed, NodeScope.ALL).isPresent() ? scheduler.lastDomains() : 0;
        scheduler.undo();
        return domains;
    }

    /** A gang can start without its spares, so they are no reason to split its tasks. */
    private static JobSpec withoutSpares(JobSpec spec) {
        JobSpec.Builder bare = spec.toBuilder();
        bare.getGroupsBuilderList().forEach(TaskGroup.Builder::clearSpares);
        return bare.build();
    }
}
