package io.surestate.agent.oci;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.surestate.agent.cgroup.DeviceNode;
import io.surestate.agent.environment.GrantedDevices;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds to a container what the vendors of its devices ask for, such as driver libraries. The specs are read at each start,
 * since a driver update rewrites them. Source: Container Device Interface specification 1.0.
 *
 * @param directories of specs; a device in a later one replaces its namesake
 */
public record CdiDevices(List<Path> directories) {
    private static final Logger LOG = LoggerFactory.getLogger(CdiDevices.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ObjectMapper YAML = new YAMLMapper();
    private static final String EDITS = "containerEdits";

    private record CdiDevice(String name, JsonNode edits, JsonNode editsOfSpec) {
        /** By its name, which vendors make the UUID, or by a device file. Never one that includes another task's device. */
        boolean isAmong(GrantedDevices granted) {
            List<String> files = edits.path("deviceNodes")
                    .valueStream()
                    .map(CdiDevices::hostPath)
                    .toList();
            return files.stream().noneMatch(granted.deniedFiles()::contains)
                    && granted.visible().stream()
                            .anyMatch(device -> (!name.isEmpty() && name.equals(device.getHardwareId()))
                                    || device.getFilesList().stream().anyMatch(files::contains));
        }
    }

    void applyTo(ObjectNode spec, GrantedDevices granted) throws IOException {
        if (granted.visible().isEmpty()) {
            return;
        }
        Set<JsonNode> edits = new LinkedHashSet<>();
        for (CdiDevice device : read()) {
            if (device.isAmong(granted)) {
                edits.add(device.editsOfSpec());
                edits.add(device.edits());
            }
        }
        all(edits, "env").forEach(variable -> setVariable(spec, variable.asText()));
        all(edits, "mounts").forEach(mount -> addMount(spec, mount));
        all(edits, "additionalGids").forEach(spec.withArray("/process/user/additionalGids")::add);
        all(edits, "hooks").filter(JsonNode::isObject).forEach(hook -> addHook(spec, hook.deepCopy()));
        all(edits, "deviceNodes")
                .filter(node -> !granted.deniedFiles().contains(hostPath(node)))
                .forEach(node -> DeviceNode.of(Path.of(hostPath(node)))
                        .ifPresent(device -> ContainerSpec.addDevice(
                                spec.withObject("/linux"), node.path("path").asText(), device)));
    }

    private static Stream<JsonNode> all(Set<JsonNode> edits, String kind) {
        return edits.stream().flatMap(edit -> edit.path(kind).valueStream()).distinct();
    }

    private static String hostPath(JsonNode deviceNode) {
        return deviceNode.path("hostPath").asText(deviceNode.path("path").asText());
    }

    private static void setVariable(ObjectNode spec, String variable) {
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

    private Collection<CdiDevice> read() throws IOException {
        Map<String, CdiDevice> byName = new TreeMap<>();
        for (Path directory : directories.stream().filter(Files::isDirectory).toList()) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.{json,yaml}")) {
                for (Path file : files) {
                    JsonNode spec = parse(file);
                    for (JsonNode device : spec.path("devices")) {
                        String name = device.path("name").asText();
                        byName.put(
                                spec.path("kind").asText() + "=" + name,
                                new CdiDevice(name, device.path(EDITS), spec.path(EDITS)));
                    }
                }
            }
        }
        return byName.values();
    }

    /** One vendor's broken spec must not stop the tasks of another's devices. */
    private static JsonNode parse(Path file) {
        try {
            return (file.toString().endsWith(".json") ? JSON : YAML).readTree(file.toFile());
        } catch (IOException malformed) {
            LOG.warn("CDI spec {} ignored: {}", file, malformed.getMessage());
            return JSON.missingNode();
        }
    }
}
