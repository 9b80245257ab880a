package io.surestate.cli.resource;

import io.surestate.api.ConfigResources;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.ResourceManifest;
import io.surestate.api.v1.Service;
import io.surestate.cli.upload.Uploads;
import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.FileStatus;
import io.surestate.command.connect.Session;
import io.surestate.command.input.ManifestDirectory;
import io.surestate.command.input.ManifestFiles;
import io.surestate.command.input.Submitter;
import io.surestate.manifest.dialect.GivenKeys;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.manifest.kubernetes.KubernetesImport;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Reads the objects of the files and directories that {@code -f} names. */
public final class ResourceFiles {
    static final String OPTION =
            "A YAML or JSON file, a directory of them (without its subdirectories), or - for standard input. May be repeated.";

    private ResourceFiles() {}

    /** Returns the objects without any patch of the settings. A service that names no tenant gets {@code tenant}, which may be empty. */
    public static List<ConfigResource> read(List<String> names, Caller caller, InputStream in, String tenant) {
        return withKeys(names, caller, in, tenant, (file, service) -> service).stream()
                .filter(one -> !one.isPatch())
                .map(FileResource::resource)
                .toList();
    }

    /** Returns all objects, each with the keys that its file sets. Unless it only checks, it sends the directories that services name. */
    static List<FileResource> withKeys(List<String> names, CliContext context, Session session, boolean checkOnly) {
        Uploads uploads = new Uploads(session, Submitter.of(context, "ssctl"), true, List.of());
        return withKeys(names, context.caller(), context.in(), session.tenant(), (file, service) -> {
            JobSpec template = Uploads.besideFile(service.getTemplate(), file, context.caller());
            if (!Uploads.namesDirectory(template)) {
                return service;
            }
            // After its first upload, the command could not start over for a later one with many files.
            context.caller().requireOwnProcess();
            return service.toBuilder()
                    .setTemplate(uploads.resolve(template, service.getTenant(), checkOnly))
                    .build();
        });
    }

    private static List<FileResource> withKeys(
            List<String> names,
            Caller caller,
            InputStream in,
            String tenant,
            BiFunction<String, Service, Service> completion) {
        Map<String, String> sources = new HashMap<>();
        List<FileResource> all = new ArrayList<>();
        for (String file : names.stream().flatMap(name -> files(caller, name)).toList()) {
            for (FileResource given : ManifestFiles.read(
                    caller, file, in, "objects such as tenant: {name: vision}", ResourceFiles::parse)) {
                ConfigResource resource = inTenant(given.resource(), tenant);
                String earlier = ConfigResources.name(resource).isEmpty()
                        ? null
                        : sources.put(ConfigResources.path(resource), file);
                if (earlier != null) {
                    throw CliException.usage(file + ": " + Names.shown(ConfigResources.path(resource)) + " is "
                            + (earlier.equals(file) ? "there twice" : "also in " + earlier)
                            + " (expected: each object once)");
                }
                if (resource.hasService()) {
                    resource = resource.toBuilder()
                            .setService(completion.apply(file, resource.getService()))
                            .build();
                }
                all.add(new FileResource(resource, given.keys(), given.isPatch()));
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

    private static Stream<String> files(Caller caller, String name) {
        if (name.isEmpty()) {
            throw CliException.usage("-f: empty (expected: a file, a directory or -)");
        }
        return caller.status(Path.of(name)).filter(FileStatus::isDirectory).isPresent()
                ? ManifestDirectory.list(caller, Path.of(name)).stream().map(Path::toString)
                : Stream.of(name);
    }

    private static List<FileResource> parse(String source, String text) {
        List<FileResource> resources = new ArrayList<>();
        for (ManifestReader.Document document : documents(source, text)) {
            ResourceManifest manifest = (ResourceManifest) document.message();
            if (manifest.getResource().getSerializedSize() > 0) {
                resources.add(whole(manifest.getResource(), document.keys()));
            }
            for (int i = 0; i < manifest.getResourcesCount(); i++) {
                resources.add(whole(
                        manifest.getResources(i),
                        document.keys().add("resources").add(Integer.toString(i))));
            }
            if (manifest.hasSettingsPatch()) {
                resources.add(new FileResource(
                        ConfigResource.newBuilder()
                                .setSettings(manifest.getSettingsPatch())
                                .build(),
                        document.keys().add("settingsPatch"),
                        true));
            }
        }
        if (resources.stream().map(one -> ConfigResources.kind(one.resource())).anyMatch(String::isEmpty)) {
            throw new ManifestException(source + ": an object without a kind (expected: one of the keys "
                    + String.join(", ", ConfigResources.kinds()) + ")");
        }
        return resources;
    }

    private static List<ManifestReader.Document> documents(String source, String text) {
        try {
            return new ManifestReader().readDocuments(source, text, ResourceManifest.getDefaultInstance());
        } catch (ManifestException refused) {
            throw isJob(source, text)
                    ? new ManifestException(source + ": a job (expected: objects such as a service or a tenant;"
                            + " submit a job with ssctl job submit -f FILE)")
                    : refused;
        }
    }

    private static boolean isJob(String source, String text) {
        try {
            return KubernetesImport.recognizes(text)
                    ? text.matches("(?s).*\\bkind\\W+Job\\b.*")
                    : new ManifestReader().readJob(source, text).getSpec().getGroupsCount() > 0;
        } catch (ManifestException noJob) {
            return false;
        }
    }

    private static FileResource whole(ConfigResource resource, GivenKeys keys) {
        return new FileResource(resource, keys.add(ConfigResources.kind(resource)), false);
    }
}
