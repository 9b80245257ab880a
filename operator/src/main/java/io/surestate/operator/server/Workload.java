package io.surestate.operator.server;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.surestate.operator.kube.Metadata;
import io.surestate.operator.spec.ClusterNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The Kubernetes objects of a cluster's servers. They are never cached: a step must see the effect of the last. */
record Workload(
        ClusterNames names, Optional<StatefulSet> statefulSet, List<Pod> pods, List<PersistentVolumeClaim> claims) {
    /** Label of the StatefulSet and the claims, so that the id lasts as long as the data. */
    static final String CLUSTER_ID = "surestate.io/cluster-id";

    /** Annotation of a claim whose server is to be removed and emptied. */
    static final String REPLACE = "surestate.io/replace";

    static Workload read(KubernetesClient kubernetes, ClusterNames names) {
        Map<String, String> labels = Metadata.labels(names.cluster(), "server");
        return new Workload(
                names,
                Optional.ofNullable(kubernetes
                        .apps()
                        .statefulSets()
                        .withName(names.servers())
                        .get()),
                kubernetes.pods().withLabels(labels).list().getItems(),
                kubernetes.persistentVolumeClaims().withLabels(labels).list().getItems());
    }

    /** Empty if the cluster has neither a StatefulSet nor a volume. */
    Optional<String> clusterId() {
        return Stream.<HasMetadata>concat(statefulSet.stream(), claims.stream())
                .map(object -> Metadata.label(object, CLUSTER_ID))
                .filter(id -> !id.isEmpty())
                .findFirst();
    }

    /** Whether the first server has still to form the cluster. */
    boolean isNew() {
        return statefulSet
                .map(set -> bootstraps(set.getSpec().getTemplate().getSpec()))
                .orElse(claims.isEmpty());
    }

    boolean hasBootstrapPod() {
        return pods.stream().anyMatch(pod -> bootstraps(pod.getSpec()));
    }

    int replicas() {
        return statefulSet.map(set -> set.getSpec().getReplicas()).orElse(0);
    }

    Optional<Pod> pod(int ordinal) {
        return named(pods, names.server(ordinal));
    }

    Optional<PersistentVolumeClaim> claim(int ordinal) {
        return named(claims, names.claim(ordinal));
    }

    private static boolean bootstraps(PodSpec pod) {
        return pod.getContainers().stream()
                .flatMap(container -> container.getEnv().stream())
                .anyMatch(variable -> variable.getName().equals("BOOTSTRAP_POD") && variable.getValue() != null);
    }

    private static <T extends HasMetadata> Optional<T> named(List<T> objects, String name) {
        return objects.stream()
                .filter(object -> object.getMetadata().getName().equals(name))
                .findFirst();
    }
}
