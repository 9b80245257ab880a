package io.surestate.operator.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import io.surestate.operator.kube.Digest;
import io.surestate.operator.kube.Metadata;
import io.surestate.operator.kube.Overlay;
import io.surestate.operator.kube.Templates;
import io.surestate.operator.spec.ClusterNames;
import io.surestate.operator.spec.ClusterSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The Kubernetes objects of agents. Each node has a DaemonSet of its own, so that its kubelet can read no other
 * node's key.
 *
 * @param version what all servers run
 */
public record AgentObjects(ClusterNames names, ClusterSpec spec, String clusterId, String version) {
    /** Label of the pods on one node. */
    static final String AGENT = "surestate.io/agent";

    private static final String NODE = "surestate.io/node";

    /** The node of an agent's DaemonSet. */
    public static String node(DaemonSet agent) {
        return Metadata.annotation(agent, NODE);
    }

    /** Whether a pod of the DaemonSet's present template has been running for some seconds. */
    public static boolean rolledOut(DaemonSet agent) {
        DaemonSetStatus status = agent.getStatus();
        return status != null
                && agent.getMetadata().getGeneration().equals(status.getObservedGeneration())
                && Integer.valueOf(1).equals(status.getUpdatedNumberScheduled())
                && Integer.valueOf(1).equals(status.getNumberAvailable());
    }

    boolean selects(Node node) {
        JsonNode selector = spec.at("/agent/nodeSelector");
        return selector.isObject()
                && selector.properties().stream()
                        .allMatch(label -> label.getValue()
                                .asText()
                                .equals(node.getMetadata().getLabels().get(label.getKey())));
    }

    ObjectNode daemonSet(Node node) {
        String name = node.getMetadata().getName();
        ObjectNode config = Templates.fill(
                "agent-config",
                Map.of("clusterId", clusterId, "node", name, "servers", names.endpoints(), "domains", domains(node)));
        Map<String, String> labels = labels("agent", name);
        ObjectNode pod = Templates.fill(
                "agent-pod",
                Map.of(
                        "labels", labels,
                        "node", name,
                        "image", spec.image(version),
                        "imagePullSecrets", spec.at("/imagePullSecrets"),
                        "config", Templates.asVariable(Overlay.merge(config, spec.at("/agent/config")), "NODE_IP"),
                        "script", Templates.script("agent-start"),
                        "secret", names.agent(name)));
        Overlay.merge(pod, spec.at("/agent/podTemplate"));
        Map<String, String> versionLabels = new HashMap<>(labels);
        versionLabels.put(Metadata.VERSION, version);
        return Templates.fill(
                "agent-daemonset",
                Map.of(
                        "name", names.agent(name),
                        "labels", labels,
                        "versionLabels", versionLabels,
                        "annotations", Map.of(NODE, name, Metadata.TEMPLATE, Digest.shortOf(version + pod)),
                        "template", pod));
    }

    /** The pod that makes {@code kubectl drain} wait. It has the agent's image, which is thus pulled in advance. */
    ObjectNode guard(String node, ObjectNode daemonSet) {
        String image = daemonSet.at("/spec/template/spec/containers/0/image").asText();
        return Templates.fill(
                "guard-pod",
                Map.of(
                        "name",
                        names.cluster() + "-guard-" + Digest.shortOf(node + image + spec.at("/imagePullSecrets")),
                        "labels",
                        labels("guard", node),
                        "node",
                        node,
                        "image",
                        image,
                        "imagePullSecrets",
                        spec.at("/imagePullSecrets")));
    }

    /** Refuses the eviction of every guard. Pods without a scalable controller allow only {@code minAvailable}. */
    ObjectNode guardBudget() {
        ObjectNode budget = Templates.fill(
                "disruption-budget",
                Map.of("name", names.cluster() + "-guard", "labels", Metadata.labels(names.cluster(), "guard")));
        budget.withObject("/spec").put("minAvailable", 1_000_000);
        return budget;
    }

    private List<Map<String, String>> domains(Node node) {
        List<Map<String, String>> domains = new ArrayList<>();
        for (JsonNode level : spec.at("/agent/topology")) {
            String name = Metadata.label(node, level.path("nodeLabel").asText());
            if (!name.isEmpty()) {
                domains.add(Map.of("level", level.path("level").asText(), "name", name));
            }
        }
        return domains;
    }

    private Map<String, String> labels(String component, String node) {
        Map<String, String> labels = new HashMap<>(Metadata.labels(names.cluster(), component));
        labels.put(AGENT, names.agent(node));
        return labels;
    }
}
