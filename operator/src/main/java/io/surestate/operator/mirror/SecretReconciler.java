package io.surestate.operator.mirror;

import com.google.protobuf.ByteString;
import io.fabric8.kubernetes.api.model.Secret;
import io.surestate.api.v1.DeleteSecretRequest;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SecretValue;
import io.surestate.api.v1.SecretsGrpc;
import io.surestate.api.v1.SetSecretRequest;
import io.surestate.client.ClusterClient;
import io.surestate.operator.access.Connections;
import io.surestate.operator.access.SecretStore;
import io.surestate.operator.crd.Problem;
import io.surestate.operator.crd.StatusUpdate;
import io.surestate.operator.crd.SurestateSecret;
import io.surestate.operator.kube.Metadata;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/** Copies a Kubernetes Secret to a tenant, and again when it changes. */
public final class SecretReconciler extends MirrorReconciler<SurestateSecret> {
    /** Without this label, whoever may create a SurestateSecret could read every Secret of the namespace. */
    private static final String SHARED = "surestate.io/shared";

    private static final String COPIED = "copiedVersion";
    private static final Duration PERIOD = Duration.ofSeconds(30);

    private final SecretStore secrets;

    public SecretReconciler(Connections connections, SecretStore secrets) {
        super(connections, COPIED);
        this.secrets = secrets;
    }

    @Override
    Optional<Duration> sync(SurestateSecret resource, ClusterClient client, StatusUpdate<SurestateSecret> status) {
        String name = resource.specCopy().path("secretName").asText();
        Secret source = secrets.fetch(name)
                .filter(secret -> Metadata.label(secret, SHARED).equals("true"))
                .orElseThrow(() -> new Problem(
                        "SecretMissing", "Create the Secret " + name + " with the label " + SHARED + "=true."));
        String version = name + "@" + source.getMetadata().getResourceVersion();
        if (!version.equals(resource.status(COPIED).asText())) {
            SetSecretRequest.Builder request = SetSecretRequest.newBuilder()
                    .setHeader(header(resource))
                    .setName(resource.getMetadata().getName());
            SecretStore.files(Optional.of(source))
                    .forEach((key, value) -> request.addValues(SecretValue.newBuilder()
                            .setKey(key)
                            .setValue(ByteString.copyFrom(value, StandardCharsets.ISO_8859_1))));
            client.call(SecretsGrpc.getSetSecretMethod(), request.build(), Connections.TIMEOUT);
            status.fields().put(COPIED, version);
        }
        return Optional.of(PERIOD);
    }

    @Override
    void delete(SurestateSecret resource, ClusterClient client) {
        if (!resource.status(COPIED).isMissingNode()) {
            client.call(
                    SecretsGrpc.getDeleteSecretMethod(),
                    DeleteSecretRequest.newBuilder()
                            .setHeader(header(resource))
                            .setName(resource.getMetadata().getName())
                            .build(),
                    Connections.TIMEOUT);
        }
    }

    private static RequestHeader header(SurestateSecret resource) {
        return RequestHeader.newBuilder()
                .setTenant(resource.specCopy().path("tenant").asText())
                .build();
    }
}
