package io.surestate.operator.mirror;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import io.javaoperatorsdk.operator.api.reconciler.Cleaner;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.DeleteControl;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.surestate.api.v1.ErrorCode;
import io.surestate.client.ClusterClient;
import io.surestate.client.SurestateException;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.ManifestWriter;
import io.surestate.operator.access.Connections;
import io.surestate.operator.crd.Problem;
import io.surestate.operator.crd.StatusUpdate;
import io.surestate.operator.crd.SurestateCluster;
import io.surestate.operator.crd.SurestateResource;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one object of the cluster that {@code spec.clusterName} names, and reports that as the condition Synced. */
abstract class MirrorReconciler<R extends SurestateResource> implements Reconciler<R>, Cleaner<R> {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorReconciler.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String CLUSTER_NAME = "clusterName";
    private static final Duration RETRY = Duration.ofSeconds(3);

    private final Connections connections;
    private final String[] statusFields;

    MirrorReconciler(Connections connections, String... statusFields) {
        this.connections = connections;
        this.statusFields = statusFields.clone();
    }

    /** Makes the cluster agree with the resource, and says when to look again. */
    abstract Optional<Duration> sync(R resource, ClusterClient client, StatusUpdate<R> status);

    /** Removes from the cluster what {@link #sync} has made. */
    abstract void delete(R resource, ClusterClient client);

    @Override
    public final UpdateControl<R> reconcile(R resource, Context<R> context) {
        StatusUpdate<R> status = new StatusUpdate<>(resource, Instant.now(), statusFields);
        status.fields().put("observedGeneration", resource.getMetadata().getGeneration());
        status.keep("Complete");
        status.keep("Failed");
        Problem problem;
        try {
            Optional<Duration> next = sync(resource, connections.to(cluster(resource)), status);
            status.condition("Synced", true, "Synced", "");
            return next.map(status::again).orElseGet(status::done);
        } catch (Problem found) {
            problem = found;
        } catch (ManifestException malformed) {
            problem = new Problem("InvalidSpec", String.valueOf(malformed.getMessage()));
        } catch (SurestateException failed) {
            problem = new Problem(
                    failed.detail().getRetryable() ? "ClusterUnavailable" : "Refused",
                    failed.detail().getMessage());
        }
        status.condition("Synced", false, problem.reason(), problem.message());
        return status.again(RETRY);
    }

    @Override
    public final DeleteControl cleanup(R resource, Context<R> context) {
        SurestateCluster cluster = context.getClient()
                .resources(SurestateCluster.class)
                .withName(cluster(resource))
                .get();
        if (cluster == null || cluster.isMarkedForDeletion()) {
            return DeleteControl.defaultDelete();
        }
        try {
            delete(resource, connections.to(cluster(resource)));
        } catch (Problem | SurestateException failed) {
            if (!(failed instanceof SurestateException refused && refused.code() == ErrorCode.ERROR_CODE_NOT_FOUND)) {
                LOG.warn(
                        "Deletion postponed: {} {}: {}",
                        resource.getKind(),
                        resource.getMetadata().getName(),
                        failed.getMessage());
                return DeleteControl.noFinalizerRemoval().rescheduleAfter(RETRY);
            }
        }
        return DeleteControl.defaultDelete();
    }

    /** The spec as the manifest of the object, which is named as the resource is. */
    static ObjectNode manifest(SurestateResource resource) {
        ObjectNode manifest = resource.specCopy();
        if (manifest.has("name")) {
            throw new Problem("InvalidSpec", "spec.name: the object is named by metadata.name. Remove it.");
        }
        manifest.remove(CLUSTER_NAME);
        return manifest.put("name", resource.getMetadata().getName());
    }

    /** A message as {@code ssctl -o json} prints it. */
    static JsonNode json(Message message) {
        StringWriter text = new StringWriter();
        try {
            try (JsonGenerator out = JSON.createGenerator(text)) {
                new ManifestWriter().write(message, out);
            }
            return JSON.readTree(text.toString());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static String cluster(SurestateResource resource) {
        return resource.specCopy().path(CLUSTER_NAME).asText();
    }
}
