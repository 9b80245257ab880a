package io.surestate.operator.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.cache.Store;
import io.surestate.operator.kube.Metadata;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The objects of which there is one for each node, kept current by informers. Thread-safe. */
public record NodeCaches(Store<Node> nodes, Store<DaemonSet> agents, Store<Pod> pods) {
    /** Returns once all are listed. */
    public static NodeCaches start(KubernetesClient kubernetes) {
        return new NodeCaches(
                kubernetes.nodes().inform().getStore(),
                kubernetes
                        .apps()
                        .daemonSets()
                        .withLabel(Metadata.MANAGED_BY, Metadata.OPERATOR)
                        .inform()
                        .getStore(),
                kubernetes.pods().withLabel(AgentObjects.AGENT).inform().getStore());
    }

    /** A cluster's DaemonSets by node. */
    Map<String, DaemonSet> agentsOf(String cluster) {
        return agents.list().stream()
                .filter(agent -> Metadata.label(agent, Metadata.INSTANCE).equals(cluster))
                .collect(Collectors.toMap(AgentObjects::node, agent -> agent, (one, other) -> one));
    }

    /** The pods of one component, by the name of their node's DaemonSet. */
    Map<String, List<Pod>> podsOf(String component) {
        return pods.list().stream()
                .filter(pod -> Metadata.label(pod, Metadata.COMPONENT).equals(component))
                .collect(Collectors.groupingBy(pod -> Metadata.label(pod, AgentObjects.AGENT)));
    }
}
