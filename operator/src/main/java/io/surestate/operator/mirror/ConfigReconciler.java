package io.surestate.operator.mirror;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.api.ConfigResources;
import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.DeleteResourcesRequest;
import io.surestate.api.v1.DiffResourcesRequest;
import io.surestate.api.v1.GetResourceRequest;
import io.surestate.api.v1.ResourceManifest;
import io.surestate.api.v1.ResourceRef;
import io.surestate.client.ClusterClient;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.operator.access.Connections;
import io.surestate.operator.crd.StatusUpdate;
import io.surestate.operator.crd.SurestateResource;
import java.time.Duration;
import java.util.Optional;

/** Applies the object of a resource kind, again if somebody changes it, and shows it in {@code status.object}. */
abstract class ConfigReconciler<R extends SurestateResource> extends MirrorReconciler<R> {
    private static final Duration PERIOD = Duration.ofSeconds(30);

    /** A cluster has one object of this kind, which cannot be deleted. */
    private static final String SETTINGS = "settings";

    /** A cluster has at most one object of this kind. */
    private static final String ACCESS = "access";

    private final String kind;

    ConfigReconciler(String kind, Connections connections) {
        super(connections, "name", "object");
        this.kind = kind;
    }

    @Override
    final Optional<Duration> sync(R resource, ClusterClient client, StatusUpdate<R> status) {
        ConfigResource wanted = parse(resource);
        String name = resource.status("name").asText();
        if (name.isEmpty() || differs(client, wanted)) {
            String applied = client.call(
                            ConfigurationGrpc.getApplyResourcesMethod(),
                            ApplyResourcesRequest.newBuilder()
                                    .addResources(wanted)
                                    .build(),
                            Connections.TIMEOUT)
                    .getResults(0)
                    .getName();
            // A token is named by its hash, so a new hash revokes the old token.
            if (!applied.equals(name)) {
                delete(resource, client);
            }
            name = applied;
        }
        status.fields().put("name", name);
        ConfigResource stored = client.call(
                        ConfigurationGrpc.getGetResourceMethod(),
                        GetResourceRequest.newBuilder()
                                .setKind(kind)
                                .setName(name)
                                .build(),
                        Connections.TIMEOUT)
                .getResource();
        status.fields().set("object", json(ConfigResources.object(stored)));
        return Optional.of(PERIOD);
    }

    @Override
    final void delete(R resource, ClusterClient client) {
        String name = resource.status("name").asText();
        if (!name.isEmpty() && !kind.equals(SETTINGS)) {
            client.call(
                    ConfigurationGrpc.getDeleteResourcesMethod(),
                    DeleteResourcesRequest.newBuilder()
                            .addResources(ResourceRef.newBuilder().setKind(kind).setName(name))
                            .setIgnoreMissing(true)
                            .build(),
                    Connections.TIMEOUT);
        }
    }

    private ConfigResource parse(R resource) {
        ObjectNode object = manifest(resource);
        if (kind.equals(SETTINGS) || kind.equals(ACCESS)) {
            object.remove("name");
        }
        ResourceManifest.Builder parsed = ResourceManifest.newBuilder();
        new ManifestReader().read("spec", object.objectNode().set(kind, object).toString(), parsed);
        return parsed.getResource();
    }

    /** A read, so that a steady state writes no log entries. */
    private static boolean differs(ClusterClient client, ConfigResource wanted) {
        return client.call(
                                ConfigurationGrpc.getDiffResourcesMethod(),
                                DiffResourcesRequest.newBuilder()
                                        .addResources(wanted)
                                        .build(),
                                Connections.TIMEOUT)
                        .getDiffsCount()
                > 0;
    }
}
