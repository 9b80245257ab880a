package io.surestate.operator.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.surestate.operator.crd.SurestateCluster;
import io.surestate.operator.kube.Applier;
import io.surestate.operator.kube.Metadata;
import io.surestate.operator.kube.PodTrouble;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, updates and deletes the agents and guards of one cluster, in one reconciliation. An agent must be back
 * within its lease, so it is restarted only when its image is on the node. Not thread-safe.
 */
final class AgentRollout {
    private static final Logger LOG = LoggerFactory.getLogger(AgentRollout.class);

    /** One in so many agents is restarted at a time, so that a wrong configuration stops few. */
    private static final int UPDATING_FRACTION = 10;

    private final KubernetesClient kubernetes;
    private final SurestateCluster cluster;
    private final AgentObjects objects;
    private final Map<String, DaemonSet> agents;
    private final Map<String, List<Pod>> guards;
    private final Map<String, List<Pod>> agentPods;
    private long updatesLeft;

    AgentRollout(KubernetesClient kubernetes, NodeCaches caches, SurestateCluster cluster, AgentObjects objects) {
        this.kubernetes = kubernetes;
        this.cluster = cluster;
        this.objects = objects;
        agents = caches.agentsOf(cluster.getMetadata().getName());
        guards = caches.podsOf("guard");
        agentPods = caches.podsOf("agent");
        long updating = agents.values().stream()
                .filter(agent -> !AgentObjects.rolledOut(agent))
                .filter(agent -> isUp(Optional.ofNullable(caches.nodes().getByKey(AgentObjects.node(agent)))))
                .count();
        updatesLeft = Math.max(1, agents.size() / UPDATING_FRACTION) - updating;
    }

    /** The DaemonSets by node, as they were before this reconciliation. */
    Map<String, DaemonSet> agents() {
        return agents;
    }

    /** Makes a selected node run the present agent, and returns its DaemonSet. */
    DaemonSet run(Node node, boolean drained) {
        String name = node.getMetadata().getName();
        ObjectNode wanted = objects.daemonSet(node);
        boolean pulled = drained || guard(name, objects.guard(name, wanted));
        DaemonSet present = agents.get(name);
        if (present != null) {
            // An agent that does not run may be replaced at once, or a wrong spec could never be corrected.
            boolean mayUpdate = !AgentObjects.rolledOut(present) || (pulled && updatesLeft > 0);
            if (isCurrent(present, wanted) || !mayUpdate) {
                return present;
            }
            updatesLeft--;
        }
        DaemonSet applied = new Applier(kubernetes).apply(wanted, DaemonSet.class, cluster);
        LOG.info("Agent {}: node={} version={}", present == null ? "created" : "updated", name, objects.version());
        return applied;
    }

    boolean isCurrent(DaemonSet agent, Node node) {
        return isCurrent(agent, objects.daemonSet(node));
    }

    /** Lets {@code kubectl drain} finish. */
    void release(String node) {
        pods(guards, node).forEach(this::delete);
    }

    void remove(String node) {
        Optional.ofNullable(agents.get(node)).ifPresent(agent -> {
            kubernetes.resource(agent).delete();
            LOG.info("Agent deleted: node={}", node);
        });
    }

    /** Why the node's agent or guard does not run. */
    Optional<String> trouble(String node) {
        return Stream.concat(pods(agentPods, node), pods(guards, node))
                .flatMap(pod -> PodTrouble.of(pod).stream())
                .findFirst();
    }

    /** Whether the wanted guard runs. Until it does, an older one stays. */
    private boolean guard(String node, ObjectNode wanted) {
        String name = wanted.at("/metadata/name").asText();
        Optional<Pod> present = pods(guards, node)
                .filter(pod -> pod.getMetadata().getName().equals(name))
                .findFirst();
        if (present.isEmpty()) {
            new Applier(kubernetes).apply(wanted, Pod.class, cluster);
        }
        boolean runs = present.filter(Metadata::ready).isPresent();
        pods(guards, node)
                .filter(pod -> "Failed".equals(pod.getStatus().getPhase())
                        || (runs && !pod.getMetadata().getName().equals(name)))
                .forEach(this::delete);
        return runs;
    }

    private Stream<Pod> pods(Map<String, List<Pod>> byAgent, String node) {
        return byAgent.getOrDefault(objects.names().agent(node), List.of()).stream();
    }

    private void delete(Pod pod) {
        if (!pod.isMarkedForDeletion()) {
            kubernetes.resource(pod).delete();
        }
    }

    private static boolean isCurrent(DaemonSet agent, ObjectNode wanted) {
        return Metadata.annotation(agent, Metadata.TEMPLATE)
                .equals(wanted.at("/metadata/annotations")
                        .path(Metadata.TEMPLATE)
                        .asText());
    }

    private static boolean isUp(Optional<Node> node) {
        return node.stream()
                .flatMap(found -> found.getStatus().getConditions().stream())
                .anyMatch(condition -> condition.getType().equals("Ready")
                        && condition.getStatus().equals("True"));
    }
}
