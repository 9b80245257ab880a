package io.surestate.scheduler.cluster;

import io.surestate.api.ImageReference;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Node;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the nodes to try first because they have a job's images. A pull takes minutes and a gang may run for weeks, so
 * a gang is offered only such nodes that share a leaf domain of the fabric. An instance serves one pass.
 */
final class ImageLocality {
    private static final int DOMAINS_TRIED_MAX = 3;

    private final ClusterState state;
    private final NodeSignals signals;
    private final Map<Request, List<NodeScope>> scopes = new LinkedHashMap<>();

    private record Request(NodeScope scope, List<String> images, boolean single) {}

    ImageLocality(ClusterState state, NodeSignals signals) {
        this.state = state;
        this.signals = signals;
    }

    /** Returns the parts of the scope that have the images, best first. */
    List<NodeScope> preferred(JobSpec spec, NodeScope scope) {
        List<String> images = spec.getGroupsList().stream()
                .flatMap(group -> ImageReference.of(group).stream())
                .map(ImageReference::toString)
                .distinct()
                .toList();
        boolean single = spec.getGroupsCount() == 1 && spec.getGroups(0).getCount() == 1;
        return images.isEmpty() ? List.of() : scopes.computeIfAbsent(new Request(scope, images, single), this::find);
    }

    private List<NodeScope> find(Request request) {
        Map<List<Domain>, Set<String>> byDomain = new LinkedHashMap<>();
        for (NodeEntry entry : state.nodes()) {
            Node node = entry.node();
            if (signals.hasImages(node.getName(), request.images())
                    && signals.pressure(node.getName()).isEmpty()) {
                byDomain.computeIfAbsent(
                                request.single() ? List.of() : node.getSpec().getDomainsList(),
                                first -> new TreeSet<>())
                        .add(node.getName());
            }
        }
        return byDomain.values().stream()
                .filter(nodes -> nodes.size() < state.nodes().size())
                .sorted(Comparator.comparingInt(nodes -> -nodes.size()))
                .limit(DOMAINS_TRIED_MAX)
                .map(nodes -> request.scope().filter(nodes::contains))
                .toList();
    }
}
