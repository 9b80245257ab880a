package io.surestate.agent.oci;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the specs in which vendors say what containers need to use their devices. They are read each time, since a driver
 * update rewrites them. Source: Container Device Interface specification 1.0.
 *
 * @param directories a device in a later one replaces its namesake
 */
public record CdiSpecs(List<Path> directories) {
    private static final Logger LOG = LoggerFactory.getLogger(CdiSpecs.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ObjectMapper YAML = new YAMLMapper();
    private static final String EDITS = "containerEdits";

    /**
     * One device of a spec.
     *
     * @param common the edits that every device of its spec needs
     */
    record Entry(Path file, String kind, String name, ContainerEdits own, ContainerEdits common) {}

    /** All entries, by kind and name. A spec that cannot be read has none, so that it does not stop other vendors' tasks. */
    List<Entry> read() throws IOException {
        Map<String, Entry> byName = new TreeMap<>();
        for (Path directory : directories.stream().filter(Files::isDirectory).toList()) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.{json,yaml}")) {
                for (Path file : files) {
                    JsonNode spec = parse(file);
                    for (JsonNode device : spec.path("devices")) {
                        Entry entry = new Entry(
                                file,
                                spec.path("kind").asText(),
                                device.path("name").asText(),
                                new ContainerEdits(device.path(EDITS)),
                                new ContainerEdits(spec.path(EDITS)));
                        byName.put(entry.kind() + "=" + entry.name(), entry);
                    }
                }
            }
        }
        return List.copyOf(byName.values());
    }

    private static JsonNode parse(Path file) {
        try {
            return (file.toString().endsWith(".json") ? JSON : YAML).readTree(file.toFile());
        } catch (IOException malformed) {
            LOG.debug("CDI spec {} ignored: {}", file, malformed.getMessage());
            return JSON.missingNode();
        }
    }
}
