package io.surestate.cli.resource;

import com.google.protobuf.Message;
import io.surestate.api.ConfigResources;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ResourceManifest;
import io.surestate.command.Caller;
import io.surestate.command.CliException;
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
import java.util.stream.Stream;

/** Reads the objects of the files and directories that {@code -f} names. */
public final class ResourceFiles {
    static final String OPTION =
            "A YAML or JSON file, a directory of them (without its subdirectories), or - for standard input. May be repeated.";

    private ResourceFiles() {}

    /** A service that names no tenant gets {@code tenant}, which may be empty. */
    public static List<ConfigResource> read(List<String> names, InputStream in, String tenant) {
        Map<String, String> sources = new HashMap<>();
        List<ConfigResource> all = new ArrayList<>();
        for (String file : names.stream().flatMap(ResourceFiles::files).toList()) {
            for (ConfigResource given : ManifestFiles.read(
                    Caller.SELF, file, in, "objects such as tenant: {name: vision}", ResourceFiles::parse)) {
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

    private static List<ConfigResource> parse(String source, String text) {
        List<ConfigResource> resources = new ArrayList<>();
        for (Message document :
                new ManifestReader().readDocuments(source, text, ResourceManifest.getDefaultInstance())) {
            ResourceManifest manifest = (ResourceManifest) document;
            if (manifest.getResource().getSerializedSize() > 0) {
                resources.add(manifest.getResource());
            }
            resources.addAll(manifest.getResourcesList());
        }
        if (resources.stream().map(ConfigResources::kind).anyMatch(String::isEmpty)) {
            throw new ManifestException(source + ": an object without a kind (expected: one of the keys "
                    + String.join(", ", ConfigResources.kinds()) + ")");
        }
        return resources;
    }
}
