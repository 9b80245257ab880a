package io.surestate.scheduler.gang;

import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.fabric.FabricDomain;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Enumerates the domains that a topology constraint allows, best first: innermost level, then tightest fit. */
final class CandidateDomains {
    /** The search tries at most this many candidates, since each one that fails was filled almost completely. */
    private static final int CANDIDATES_MAX = 32;

    private final Fabric fabric;
    private final TaskCapacity count;

    CandidateDomains(Fabric fabric, TaskCapacity count) {
        this.fabric = fabric;
        this.count = count;
    }

    List<NodeSet> of(Topology topology, NodeSet scope, long tasks) {
        List<NodeSet> outer =
                topology.getWithin().isEmpty() ? List.of(scope) : fitting(topology.getWithin(), scope, tasks);
        if (topology.getPack().isEmpty()) {
            return outer;
        }
        List<NodeSet> scopes = new ArrayList<>();
        for (String level : levels(topology)) {
            outer.forEach(within -> scopes.addAll(fitting(level, within, tasks)));
        }
        if (!topology.getRequired()) {
            scopes.addAll(outer);
        }
        return scopes.subList(0, Math.min(scopes.size(), CANDIDATES_MAX));
    }

    private List<String> levels(Topology topology) {
        if (!fabric.has(topology.getPack())) {
            return List.of();
        }
        return topology.getRequired() ? List.of(topology.getPack()) : fabric.outwards(topology.getPack());
    }

    private List<NodeSet> fitting(String level, NodeSet scope, long tasks) {
        return fabric.domains(level, scope).stream()
                .map(FabricDomain::nodes)
                .filter(nodes -> count.in(nodes) >= tasks)
                .sorted(Comparator.comparingLong(count::in))
                .toList();
    }
}
