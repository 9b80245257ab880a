package io.surestate.scheduler.gang;

import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.NodeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Enumerates the domains that {@code within} and {@code pack} allow: the innermost level first, in the chooser's order. */
record CandidateDomains(SearchParts parts, NodeFiller group, int tasks, NodeSet own) {
    /** The search tries at most this many candidates for {@code pack}, since each one that fails was filled almost completely. */
    private static final int CANDIDATES_MAX = 32;

    List<NodeSet> of(Topology topology, NodeSet scope) {
        List<NodeSet> outer =
                topology.getWithin().isEmpty() ? List.of(scope) : fitting(topology.getWithin(), List.of(scope));
        if (topology.getPack().isEmpty()) {
            return outer;
        }
        List<NodeSet> scopes = new ArrayList<>();
        for (String level : levels(topology)) {
            if (scopes.size() < CANDIDATES_MAX) {
                scopes.addAll(fitting(level, outer));
            }
        }
        return Stream.concat(
                        scopes.stream().limit(CANDIDATES_MAX), topology.getRequired() ? Stream.empty() : outer.stream())
                .toList();
    }

    private List<String> levels(Topology topology) {
        if (!parts.fabric().knows(topology.getPack())) {
            return List.of();
        }
        return topology.getRequired()
                ? List.of(topology.getPack())
                : parts.fabric().outwards(topology.getPack());
    }

    private List<NodeSet> fitting(String level, List<NodeSet> scopes) {
        return parts.chooser().holding(group, parts.fabric().split(level, scopes), tasks, own);
    }
}
