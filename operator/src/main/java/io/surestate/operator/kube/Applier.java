package io.surestate.operator.kube;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.surestate.operator.crd.Problem;
import java.net.HttpURLConnection;
import java.util.List;

/** Creates and updates objects by server-side apply. Thread-safe. */
public final class Applier {
    private final KubernetesClient kubernetes;

    public Applier(KubernetesClient kubernetes) {
        this.kubernetes = kubernetes;
    }

    /** Applies a filled template as an object of {@code owner}; a {@link Problem} if it is not valid. */
    public <T extends HasMetadata> T apply(ObjectNode json, Class<T> type, HasMetadata owner) {
        T object;
        try {
            object = kubernetes.getKubernetesSerialization().convertValue(json, type);
        } catch (IllegalArgumentException malformed) {
            throw refused(type.getSimpleName(), String.valueOf(malformed.getMessage()));
        }
        object.getMetadata().setOwnerReferences(List.of(Metadata.ownedBy(owner)));
        return apply(object);
    }

    /** Applies an object; a {@link Problem} if the API server refuses it. */
    public <T extends HasMetadata> T apply(T object) {
        try {
            return kubernetes
                    .resource(object)
                    .fieldManager(Metadata.OPERATOR)
                    .forceConflicts()
                    .serverSideApply();
        } catch (KubernetesClientException failed) {
            if (isRefusal(failed)) {
                throw refused(
                        object.getKind() + " " + object.getMetadata().getName(),
                        failed.getStatus().getMessage());
            }
            throw failed;
        }
    }

    /** The API server reports an unknown field as an internal error. */
    private static boolean isRefusal(KubernetesClientException failed) {
        return failed.getStatus() != null
                && (failed.getCode() == HttpURLConnection.HTTP_BAD_REQUEST
                        || failed.getCode() == HttpURLConnection.HTTP_FORBIDDEN
                        || "Invalid".equals(failed.getStatus().getReason())
                        || String.valueOf(failed.getStatus().getMessage()).contains("typed patch object"));
    }

    private static Problem refused(String what, String why) {
        return new Problem("ObjectRefused", "Kubernetes refused the " + what + ". Correct the spec: " + why);
    }
}
