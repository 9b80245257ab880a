package io.surestate.agent.oci;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.manifest.Quantity;
import io.surestate.manifest.config.ConfigFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the specs in which vendors say what containers need to use their devices. They are read each time, since a driver
 * update rewrites them. Source: Container Device Interface specification 1.0.
 *
 * @param directories a device in a later one replaces its namesake
 */
public record CdiSpecs(List<Path> directories) {
    /** A spec for eight partitioned GPUs is a fraction of this, and a much larger one would exhaust the agent's heap. */
    private static final long BYTES_MAX = 512 << 10;

    private static final String EDITS = "containerEdits";

    /**
     * One device of a spec.
     *
     * @param common the edits that every device of its spec needs
     */
    record Entry(Path file, String kind, String name, ContainerEdits own, ContainerEdits common) {}

    /**
     * The content of the directories.
     *
     * @param entries by kind and name
     * @param ignored each file that is no spec, with the reason; it must not stop other vendors' tasks
     */
    record Content(List<Entry> entries, List<String> ignored) {}

    /** Says whether NVIDIA's DRA driver for compute domains has written a spec, as it does when it starts. */
    public boolean hasComputeDomainDriver() {
        try {
            return read().entries().stream()
                    .anyMatch(entry -> entry.kind().startsWith(CdiSelection.NVIDIA_COMPUTE_DOMAIN));
        } catch (IOException unreadable) {
            return false;
        }
    }

    Content read() throws IOException {
        Map<String, Entry> byName = new TreeMap<>();
        List<String> ignored = new ArrayList<>();
        for (Path directory : directories.stream().filter(Files::isDirectory).toList()) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.{json,yaml}")) {
                for (Path file : files) {
                    try {
                        entries(file).forEach(entry -> byName.put(entry.kind() + "=" + entry.name(), entry));
                    } catch (IOException unusable) {
                        ignored.add(file + " " + unusable.getMessage());
                    }
                }
            }
        }
        return new Content(List.copyOf(byName.values()), List.copyOf(ignored));
    }

    private static List<Entry> entries(Path file) throws IOException {
        JsonNode spec = parse(file);
        if (!spec.path("devices").isArray()) {
            throw new IOException("has no list of devices");
        }
        return spec.path("devices")
                .valueStream()
                .map(device -> new Entry(
                        file,
                        spec.path("kind").asText(),
                        device.path("name").asText(),
                        new ContainerEdits(device.path(EDITS)),
                        new ContainerEdits(spec.path(EDITS))))
                .toList();
    }

    private static JsonNode parse(Path file) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) > BYTES_MAX) {
            throw new IOException("is no file of at most " + Quantity.formatBytes(BYTES_MAX));
        }
        try {
            return ConfigFile.tree(file);
        } catch (IOException unusable) {
            throw new IOException("is malformed: " + unusable.getMessage(), unusable);
        }
    }
}
