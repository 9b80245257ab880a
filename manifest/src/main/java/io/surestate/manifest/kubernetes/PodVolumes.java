package io.surestate.manifest.kubernetes;

import io.surestate.api.v1.TaskGroup;
import io.surestate.manifest.dialect.YamlField;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Translates the volumes that a container mounts. */
record PodVolumes(ImportOptions options, ImportReport report) {
    void translate(YamlField pod, YamlField container, TaskGroup.Builder group) {
        Map<String, YamlField> volumes = new HashMap<>();
        pod.get("volumes")
                .items()
                .forEach(volume -> volumes.put(volume.get("name").text(), volume));
        pod.ignore("volumes");
        for (YamlField mount : container.get("volumeMounts").items()) {
            YamlField volume = volumes.get(mount.get("name").text());
            if (volume == null) {
                throw mount.get("name").invalid("the name of a volume");
            }
            mount(volume, mount, group);
        }
    }

    private void mount(YamlField volume, YamlField mount, TaskGroup.Builder group) {
        String target = path("/" + mount.get("mountPath").text());
        String subPath = mount.get("subPath").text();
        boolean readOnly = mount.get("readOnly").flag() || isReadOnly(volume);
        report.ignore(mount, "mountPropagation");
        Optional<String> source = source(volume).map(root -> path(root + "/" + subPath));
        boolean empty = source.isEmpty() && volume.entries().containsKey("emptyDir");
        if (empty && (target.equals("/dev/shm") || (options.noImage() && target.equals("/tmp")))) {
            // Every task has it.
            return;
        }
        if (volume.get("downwardAPI").exists()) {
            // Its files differ for each pod, so no directory can stand in for it.
            report.refuse(volume.get("downwardAPI"), "a variable with a fieldRef, or $JOB_COMPLETION_INDEX");
        } else if (source.isEmpty() && volume.get("secret").exists() && !options.noImage()) {
            secretFiles(volume.get("secret"), subPath, target, group);
        } else if (source.isEmpty() && !empty) {
            report.refuse(volume, "--volume " + name(volume) + "=PATH, a directory on the nodes");
        } else if (options.noImage()) {
            if (!source.equals(Optional.of(target))) {
                report.refuse(
                        mount,
                        "an image, or the volume at " + target + " on the nodes and --volume " + name(volume) + "="
                                + target);
            } else if (readOnly) {
                report.warn(mount, "not read-only without an image");
            }
        } else if (source.isPresent()) {
            group.addMountsBuilder().setSource(source.get()).setTarget(target).setReadOnly(readOnly);
        } else {
            group.addEmptyDirs(target);
        }
    }

    /** Only the servers know a secret's keys, so the volume or its mount must name them. */
    private void secretFiles(YamlField secret, String subPath, String target, TaskGroup.Builder group) {
        report.ignore(secret, "defaultMode");
        Map<String, String> keyByPath = new TreeMap<>();
        secret.get("items")
                .items()
                .forEach(item -> keyByPath.put(
                        path(item.get("path").text()), item.get("key").text()));
        if (keyByPath.isEmpty() && !subPath.isEmpty()) {
            keyByPath.put(subPath, subPath);
        }
        keyByPath.keySet().removeIf(file -> !subPath.isEmpty() && !(file + "/").startsWith(subPath + "/"));
        if (keyByPath.isEmpty()) {
            report.refuse(
                    secret,
                    "items that name each key, or a subPath that names one; or --volume "
                            + secret.get("secretName").text() + "=PATH, a directory on the nodes");
        }
        keyByPath.forEach((file, key) -> group.addSecretsBuilder()
                .setName(secret.get("secretName").text())
                .setKey(key)
                .setOptional(secret.get("optional").flag())
                .setPath(path(target + "/" + file.substring(subPath.length()))));
    }

    private static boolean isReadOnly(YamlField volume) {
        return Stream.of("configMap", "secret")
                        .anyMatch(kind -> volume.get(kind).exists())
                || Stream.of("persistentVolumeClaim", "nfs")
                        .anyMatch(kind -> volume.get(kind).get("readOnly").flag());
    }

    private Optional<String> source(YamlField volume) {
        String byVolume = options.volumes()
                .getOrDefault(
                        volume.get("name").text(),
                        volume.get("hostPath").get("path").text());
        return Optional.of(options.volumes().getOrDefault(name(volume), byVolume))
                .filter(path -> !path.isEmpty());
    }

    /** Prefers the name that is the same in all Jobs. */
    private static String name(YamlField volume) {
        return Stream.of(
                        volume.get("persistentVolumeClaim").get("claimName"),
                        volume.get("configMap").get("name"),
                        volume.get("secret").get("secretName"))
                .filter(YamlField::isSet)
                .findFirst()
                .orElse(volume.get("name"))
                .text();
    }

    static String path(String text) {
        return text.replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
    }
}
