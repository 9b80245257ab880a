package io.surestate.agent.oci;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.agent.cgroup.DeviceNode;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Variables, mounts, groups, hooks and device files to add to a container, in the form of {@code containerEdits} in a CDI
 * spec.
 */
record ContainerEdits(JsonNode json) {
    /**
     * Edits that add files of the node.
     *
     * @param root the node's root directory
     * @param readOnly absolute paths to mount; those that the node lacks are left out
     * @param devices absolute paths of device files
     */
    static ContainerEdits ofHost(Path root, List<String> readOnly, List<String> devices) {
        ObjectNode edits = JsonNodeFactory.instance.objectNode();
        for (String path : readOnly) {
            if (Files.exists(below(root, path))) {
                ArrayNode options = edits.withArray("/mounts")
                        .addObject()
                        .put("hostPath", below(root, path).toString())
                        .put("containerPath", path)
                        .putArray("options");
                Stream.of("rbind", "rprivate", "ro", "nosuid", "nodev").forEach(options::add);
            }
        }
        devices.forEach(path -> edits.withArray("/deviceNodes")
                .addObject()
                .put("path", path)
                .put("hostPath", below(root, path).toString()));
        return new ContainerEdits(edits);
    }

    static Path below(Path root, String absolute) {
        return root.resolve(absolute.substring(1));
    }

    /** The paths of its device files on the node. */
    List<String> deviceFiles() {
        return all("deviceNodes").map(ContainerEdits::hostPath).toList();
    }

    boolean hasMounts() {
        return !json.path("mounts").isEmpty();
    }

    /** The first mount source or hook that the node lacks, without which no container starts. */
    Optional<String> missingFile() {
        return Stream.concat(
                        all("mounts")
                                .filter(mount ->
                                        mount.path("type").asText("bind").equals("bind"))
                                .map(mount -> mount.path("hostPath").asText()),
                        all("hooks").map(hook -> hook.path("path").asText()))
                .filter(path -> !new File(path).exists())
                .findFirst();
    }

    /** Adds the edits to a runtime configuration, each once, without the device files that are denied. */
    static void apply(Collection<ContainerEdits> edits, ObjectNode spec, Set<String> deniedFiles) {
        all(edits, "env").forEach(variable -> setVariable(spec, variable.asText()));
        all(edits, "mounts").forEach(mount -> addMount(spec, mount));
        all(edits, "additionalGids").forEach(spec.withArray("/process/user/additionalGids")::add);
        all(edits, "hooks").filter(JsonNode::isObject).forEach(hook -> addHook(spec, hook.deepCopy()));
        all(edits, "deviceNodes")
                .filter(node -> !deniedFiles.contains(hostPath(node)))
                .forEach(node -> DeviceNode.of(Path.of(hostPath(node)))
                        .ifPresent(device -> ContainerSpec.addDevice(
                                spec.withObject("/linux"), node.path("path").asText(), device)));
    }

    private Stream<JsonNode> all(String kind) {
        return json.path(kind).valueStream();
    }

    private static Stream<JsonNode> all(Collection<ContainerEdits> edits, String kind) {
        return edits.stream().flatMap(edit -> edit.all(kind)).distinct();
    }

    private static String hostPath(JsonNode deviceNode) {
        return deviceNode.path("hostPath").asText(deviceNode.path("path").asText());
    }

    static void setVariable(ObjectNode spec, String variable) {
        String prefix = variable.split("=", 2)[0] + "=";
        spec.withArray("/process/env")
                .removeIf(present -> present.asText().startsWith(prefix))
                .add(variable);
    }

    private static void addMount(ObjectNode spec, JsonNode mount) {
        ArrayNode options = spec.withArray("/mounts")
                .addObject()
                .put("destination", mount.path("containerPath").asText())
                .put("type", mount.path("type").asText("bind"))
                .put("source", mount.path("hostPath").asText())
                .putArray("options");
        mount.path("options").forEach(options::add);
        if (!mount.has("type")
                && options.valueStream().noneMatch(option -> option.asText().endsWith("bind"))) {
            options.add("bind");
        }
    }

    private static void addHook(ObjectNode spec, ObjectNode hook) {
        String stage = hook.path("hookName").asText();
        hook.remove("hookName");
        spec.withObjectProperty("hooks").withArrayProperty(stage).add(hook);
    }
}
