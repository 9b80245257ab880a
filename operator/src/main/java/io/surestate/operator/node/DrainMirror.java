package io.surestate.operator.node;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.surestate.api.node.Closures;
import io.surestate.api.v1.CordonNodeRequest;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.UncordonNodeRequest;
import io.surestate.client.ClusterClient;
import io.surestate.operator.access.Connections;
import io.surestate.operator.kube.Metadata;
import io.surestate.operator.kube.Templates;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out what the {@link DrainRules} of a node say. */
record DrainMirror(KubernetesClient kubernetes, ClusterClient client) {
    /** Annotation of a node that the operator has cordoned. */
    static final String CORDONED = "surestate.io/cordoned";

    /** This annotation has a line for each closure of the node in Surestate. */
    private static final String CLOSURES = "surestate.io/closures";

    private static final Logger LOG = LoggerFactory.getLogger(DrainMirror.class);
    private static final Set<String> STAYING_OWNERS = Set.of("DaemonSet", "Node", "SurestateCluster");

    void mirror(String name, Optional<Node> node, DrainRules rules) {
        if (rules.startDrain()) {
            drain(name);
            LOG.info("Drain started in Surestate: node={}", name);
        } else if (rules.endDrain()) {
            undrain(name);
            LOG.info("Drain ended in Surestate: node={}", name);
        }
        if (node.isEmpty()) {
            return;
        }
        if (rules.cordonInKubernetes() || rules.uncordonInKubernetes()) {
            setUnschedulable(node.get(), rules.cordonInKubernetes());
        } else if (rules.surestateDrains()) {
            kubernetes.pods().inAnyNamespace().withField("spec.nodeName", name).list().getItems().stream()
                    .filter(DrainMirror::evictable)
                    .forEach(pod -> kubernetes
                            .pods()
                            .inNamespace(pod.getMetadata().getNamespace())
                            .withName(pod.getMetadata().getName())
                            .evict());
        }
        showClosures(node.get(), rules.closures());
    }

    private void showClosures(Node node, String closures) {
        if (!closures.equals(Metadata.annotation(node, CLOSURES))) {
            ObjectNode patch = JsonNodeFactory.instance.objectNode();
            patch.withObject("/metadata/annotations").put(CLOSURES, closures.isEmpty() ? null : closures);
            kubernetes.resource(node).patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
        }
    }

    private void drain(String name) {
        client.call(
                NodesGrpc.getCordonNodeMethod(),
                CordonNodeRequest.newBuilder()
                        .setName(name)
                        .setOwner(Closures.KUBERNETES)
                        .setReason("drained in Kubernetes")
                        .setDrain(true)
                        .build(),
                Connections.TIMEOUT);
    }

    private void undrain(String name) {
        client.call(
                NodesGrpc.getUncordonNodeMethod(),
                UncordonNodeRequest.newBuilder()
                        .setName(name)
                        .setOwner(Closures.KUBERNETES)
                        .setDrain(true)
                        .build(),
                Connections.TIMEOUT);
    }

    /** The resource version makes the patch fail if somebody has cordoned the node since it was read. */
    private void setUnschedulable(Node node, boolean unschedulable) {
        var patch = Templates.fill(
                "node-patch",
                Map.of("resourceVersion", node.getMetadata().getResourceVersion(), "unschedulable", unschedulable));
        patch.withObject("/metadata/annotations").put(CORDONED, unschedulable ? "true" : null);
        kubernetes.resource(node).patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
        LOG.info(
                "Node {} in Kubernetes: node={}",
                unschedulable ? "cordoned" : "uncordoned",
                node.getMetadata().getName());
    }

    /** As {@code kubectl drain} without flags: pods that would not come back, or would lose local files, stay. */
    private static boolean evictable(Pod pod) {
        boolean comesBack = pod.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner ->
                        Boolean.TRUE.equals(owner.getController()) && !STAYING_OWNERS.contains(owner.getKind()));
        boolean hasLocalFiles = !Metadata.label(pod, Metadata.MANAGED_BY).equals(Metadata.OPERATOR)
                && pod.getSpec().getVolumes().stream().anyMatch(volume -> volume.getEmptyDir() != null);
        return comesBack && !hasLocalFiles && !pod.isMarkedForDeletion();
    }
}
