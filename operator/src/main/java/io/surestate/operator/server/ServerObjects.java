package io.surestate.operator.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.operator.kube.Digest;
import io.surestate.operator.kube.Metadata;
import io.surestate.operator.kube.Overlay;
import io.surestate.operator.kube.Templates;
import io.surestate.operator.spec.ClusterNames;
import io.surestate.operator.spec.ClusterSpec;
import java.util.HashMap;
import java.util.Map;

/** The Kubernetes objects that a spec asks for, other than those of agents. */
record ServerObjects(ClusterNames names, ClusterSpec spec, String clusterId) {
    private static final String POD_NAME = "POD_NAME";
    private static final JsonNode ABSENT = MissingNode.getInstance();

    /** The configuration is a part of the template, so a pod never gets that of another version. */
    ObjectNode podTemplate(String tokenSha256, boolean bootstrap) {
        String host = names.host("$(" + POD_NAME + ")");
        ObjectNode config = Templates.fill(
                "server-config",
                Map.of(
                        "clusterId",
                        clusterId,
                        "peer",
                        host + ":" + ClusterNames.PEER_PORT,
                        "client",
                        host + ":" + ClusterNames.CLIENT_PORT,
                        "tokenSha256",
                        tokenSha256));
        ObjectNode pod = Templates.fill(
                "server-pod",
                Map.of(
                        "labels", labels(),
                        "image", spec.image(spec.version()),
                        "imagePullSecrets", spec.at("/imagePullSecrets"),
                        "bootstrapPod", bootstrap ? names.server(0) : ABSENT,
                        "config", Templates.asVariable(Overlay.merge(config, spec.at("/server/config")), POD_NAME),
                        "secret", names.servers()));
        if (bootstrap && spec.at("/restoreFrom").isObject()) {
            Overlay.merge(
                    pod,
                    Templates.fill(
                            "server-restore",
                            Map.of(
                                    "file",
                                    spec.at("/restoreFrom/file"),
                                    "claimName",
                                    spec.at("/restoreFrom/claimName"))));
        }
        Overlay.merge(pod, spec.at("/server/podTemplate"));
        String digest = Digest.shortOf(pod.toString());
        pod.withObject("/metadata/annotations").put(Metadata.TEMPLATE, digest);
        return pod;
    }

    static String digest(ObjectNode podTemplate) {
        return podTemplate.at("/metadata/annotations").path(Metadata.TEMPLATE).asText();
    }

    ObjectNode statefulSet(ObjectNode podTemplate, int replicas) {
        Map<String, String> dataLabels = new HashMap<>(labels());
        dataLabels.put(Workload.CLUSTER_ID, clusterId);
        return Templates.fill(
                "server-statefulset",
                Map.of(
                        "name", names.servers(),
                        "labels", labels(),
                        "dataLabels", dataLabels,
                        "replicas", replicas,
                        "template", podTemplate,
                        "storageClassName", spec.at("/storage/className"),
                        "size", spec.at("/storage/size")));
    }

    /** Servers must find each other before any is ready. */
    ObjectNode headlessService() {
        ObjectNode service = Templates.fill("service", Map.of("name", names.servers(), "labels", labels()));
        service.withObject("/spec").put("clusterIP", "None").put("publishNotReadyAddresses", true);
        return service;
    }

    ObjectNode clientService() {
        return Templates.fill("service", Map.of("name", names.cluster(), "labels", labels()));
    }

    ObjectNode disruptionBudget() {
        ObjectNode budget = Templates.fill("disruption-budget", Map.of("name", names.servers(), "labels", labels()));
        budget.withObject("/spec").put("maxUnavailable", 1);
        return budget;
    }

    String backupName() {
        return names.cluster() + "-backup";
    }

    ObjectNode backupCronJob() {
        return Templates.fill(
                "backup-cronjob",
                Map.of(
                        "name", backupName(),
                        "labels", Metadata.labels(names.cluster(), "backup"),
                        "schedule", spec.at("/backup/schedule"),
                        "claimName", spec.at("/backup/claimName"),
                        "keep", spec.at("/backup/keep").asText(),
                        "image", spec.image(spec.version()),
                        "imagePullSecrets", spec.at("/imagePullSecrets"),
                        "clusterId", clusterId,
                        "servers", String.join(",", names.endpoints()),
                        "secret", names.operator()));
    }

    private Map<String, String> labels() {
        return Metadata.labels(names.cluster(), "server");
    }
}
