package io.surestate.cli.resource;

import com.google.protobuf.Message;
import io.surestate.api.ConfigResources;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.api.v1.ResourceManifest;
import io.surestate.command.Caller;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.command.input.ManifestDirectory;
import io.surestate.command.input.ManifestFiles;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.ManifestReader;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads the objects of the files and directories that {@code -f} names. */
public final class ResourceFiles {
    static final String OPTION =
            "A YAML or JSON file, a directory of them (without its subdirectories), or - for standard input. May be repeated.";

    private ResourceFiles() {}

    /** Returns the objects without any patch of the settings. A service that names no tenant gets {@code tenant}, which may be empty. */
    public static List<ConfigResource> read(List<String> names, InputStream in, String tenant) {
        return read(names, in, tenant, patch -> Optional.empty());
    }

    /** Returns the objects to put into a cluster, where a patch becomes the cluster's settings with its changes. */
    static List<ConfigResource> read(List<String> names, InputStream in, Session session) {
        return read(names, in, session.tenant(), patch -> Optional.of(patched(session, patch)));
    }

    /** The expected revision keeps a change that somebody makes meanwhile from being lost. */
    private static ConfigResource patched(Session session, ClusterSettings patch) {
        ClusterSettings present = session
                .call(
                        ConfigurationGrpc.getListResourcesMethod(),
                        ListResourcesRequest.newBuilder().addKinds("settings").build())
                .getResourcesList()
                .stream()
                .map(ConfigResource::getSettings)
                .findFirst()
                .orElseThrow(
                        () -> CliException.refused("NOT_FOUND: settings (expected: a cluster that shows them to you)"));
        return ConfigResource.newBuilder()
                .setExpectedRevision(present.getRevision())
                .setSettings(present.toBuilder().clearRevision().clearPending().mergeFrom(patch))
                .build();
    }

    private static List<ConfigResource> read(
            List<String> names,
            InputStream in,
            String tenant,
            Function<ClusterSettings, Optional<ConfigResource>> patches) {
        Map<String, String> sources = new HashMap<>();
        List<ConfigResource> all = new ArrayList<>();
        for (String file : names.stream().flatMap(ResourceFiles::files).toList()) {
            for (ConfigResource given : ManifestFiles.read(
                    Caller.SELF,
                    file,
                    in,
                    "objects such as tenant: {name: vision}",
                    (source, text) -> parse(source, text, patches))) {
                ConfigResource resource = inTenant(given, tenant);
                String earlier = ConfigResources.name(resource).isEmpty()
                        ? null
                        : sources.put(ConfigResources.path(resource), file);
                if (earlier != null) {
                    throw CliException.usage(file + ": " + Names.shown(ConfigResources.path(resource)) + " is "
                            + (earlier.equals(file) ? "there twice" : "also in " + earlier)
                            + " (expected: each object once)");
                }
                all.add(resource);
            }
            if (all.size() > ApiLimits.RESOURCES_PER_REQUEST_MAX) {
                throw CliException.usage(file + ": too many objects (expected: at most "
                        + ApiLimits.RESOURCES_PER_REQUEST_MAX + " in one command)");
            }
        }
        if (all.isEmpty()) {
            throw CliException.usage(
                    String.join(", ", names)
                            + ": no objects (expected: .yaml, .yml or .json files with objects such as tenant: {name: vision})");
        }
        return all;
    }

    private static ConfigResource inTenant(ConfigResource resource, String tenant) {
        return resource.hasService() && resource.getService().getTenant().isEmpty()
                ? resource.toBuilder()
                        .setService(resource.getService().toBuilder().setTenant(tenant))
                        .build()
                : resource;
    }

    private static Stream<String> files(String name) {
        return !name.isEmpty() && Files.isDirectory(Path.of(name))
                ? ManifestDirectory.list(Caller.SELF, Path.of(name)).stream().map(Path::toString)
                : Stream.of(name);
    }

    private static List<ConfigResource> parse(
            String source, String text, Function<ClusterSettings, Optional<ConfigResource>> patches) {
        List<ConfigResource> resources = new ArrayList<>();
        for (Message document :
                new ManifestReader().readDocuments(source, text, ResourceManifest.getDefaultInstance())) {
            ResourceManifest manifest = (ResourceManifest) document;
            if (manifest.getResource().getSerializedSize() > 0) {
                resources.add(manifest.getResource());
            }
            resources.addAll(manifest.getResourcesList());
            if (manifest.hasSettingsPatch()) {
                patches.apply(manifest.getSettingsPatch()).ifPresent(resources::add);
            }
        }
        if (resources.stream().map(ConfigResources::kind).anyMatch(String::isEmpty)) {
            throw new ManifestException(source + ": an object without a kind (expected: one of the keys "
                    + String.join(", ", ConfigResources.kinds()) + ")");
        }
        return resources;
    }
}
