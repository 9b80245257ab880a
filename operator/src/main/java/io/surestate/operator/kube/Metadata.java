package io.surestate.operator.kube;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;

/** The labels and annotations that the operator uses, and what it reads from any object. */
public final class Metadata {
    public static final String MANAGED_BY = "app.kubernetes.io/managed-by";
    public static final String OPERATOR = "surestate-operator";
    public static final String INSTANCE = "app.kubernetes.io/instance";
    public static final String COMPONENT = "app.kubernetes.io/component";
    public static final String VERSION = "app.kubernetes.io/version";

    /** Annotation: the digest of the pod template, by which an outdated pod is recognized. */
    public static final String TEMPLATE = "surestate.io/template";

    private Metadata() {}

    /** The labels of one component of a cluster, such as {@code server}. */
    public static Map<String, String> labels(String cluster, String component) {
        return Map.of(MANAGED_BY, OPERATOR, INSTANCE, cluster, COMPONENT, component);
    }

    /** A label's value; empty if it is absent. */
    public static String label(HasMetadata object, String key) {
        return object.getMetadata().getLabels().getOrDefault(key, "");
    }

    /** An annotation's value; empty if it is absent. */
    public static String annotation(HasMetadata object, String key) {
        return object.getMetadata().getAnnotations().getOrDefault(key, "");
    }

    /** Makes the garbage collector delete an object with {@code owner}. */
    public static OwnerReference ownedBy(HasMetadata owner) {
        return new OwnerReferenceBuilder()
                .withApiVersion(owner.getApiVersion())
                .withKind(owner.getKind())
                .withName(owner.getMetadata().getName())
                .withUid(owner.getMetadata().getUid())
                .withController(true)
                .build();
    }

    /** Whether its kubelet reports the pod ready, and it is not being deleted. */
    public static boolean ready(Pod pod) {
        return !pod.isMarkedForDeletion()
                && pod.getStatus().getConditions().stream()
                        .anyMatch(condition -> condition.getType().equals("Ready")
                                && condition.getStatus().equals("True"));
    }
}
