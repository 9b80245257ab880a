package io.surestate.operator.server;

import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.RaiseFeatureLevelRequest;
import io.surestate.client.ClusterClient;
import io.surestate.operator.access.Connections;
import io.surestate.operator.access.RegisteredNodes;
import io.surestate.operator.access.RegisteredNodes.RegisteredNode;
import io.surestate.operator.kube.Metadata;
import io.surestate.operator.node.AgentObjects;
import io.surestate.operator.spec.Release;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The last step of an upgrade: raises the feature level once the agents have followed the servers. */
record FeatureLevelUpgrade(KubernetesClient kubernetes, ClusterClient client, String cluster) {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelUpgrade.class);

    Progress raiseTo(Release release) {
        Optional<String> behind = nodeBehind(release);
        if (behind.isPresent()) {
            return new Progress(
                    "WaitingForAgents", "Waiting for the upgrade of the agent on " + behind.get() + ".", false);
        }
        client.call(
                ClusterGrpc.getRaiseFeatureLevelMethod(),
                RaiseFeatureLevelRequest.newBuilder()
                        .setLevel(release.featureLevel())
                        .build(),
                Connections.TIMEOUT);
        LOG.info("Step taken: action=RAISE_FEATURE_LEVEL cluster={} level={}", cluster, release.featureLevel());
        return new Progress("RaisingFeatureLevel", "The feature level is being raised.", false);
    }

    /** A node that is down does not delay the upgrade; its agent follows when it returns. */
    private Optional<String> nodeBehind(Release release) {
        Map<String, RegisteredNode> nodes = RegisteredNodes.list(client);
        return kubernetes.apps().daemonSets().withLabels(Metadata.labels(cluster, "agent")).list().getItems().stream()
                .filter(agent -> !runs(agent, release))
                .map(AgentObjects::node)
                .filter(node -> Optional.ofNullable(nodes.get(node))
                        .filter(RegisteredNode::ready)
                        .isPresent())
                .findFirst();
    }

    private static boolean runs(DaemonSet agent, Release release) {
        return Metadata.label(agent, Metadata.VERSION).equals(release.version()) && AgentObjects.rolledOut(agent);
    }
}
