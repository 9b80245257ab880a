package io.surestate.manifest.hardware;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Translates Slurm's {@code topology.yaml} into the equivalent lines of {@code topology.conf}. Source: Slurm's doc/man/man5/topology.yaml.5.
 *
 * <p>A node has one domain per level, so one tree and one block topology are imported: the cluster default, else the first of its type.
 */
final class SlurmTopologyYaml {
    private SlurmTopologyYaml() {}

    /** Whether the text starts as a YAML document or list does, which no {@code Key=value} file can. */
    static boolean matches(HardwareSource source) {
        return SourceLine.of(source).stream()
                .filter(line -> !line.isBlank() && !line.isComment())
                .limit(1)
                .anyMatch(line -> "-[%".indexOf(line.text().strip().charAt(0)) >= 0);
    }

    /** @param notes receives one note for each topology that is not imported */
    static List<SlurmLine> lines(HardwareSource source, Set<String> notes) {
        List<YamlMapping> topologies = new ArrayList<>(YamlMapping.parseList(source));
        topologies.sort(Comparator.comparing(
                topology -> !topology.text("cluster_default").matches("(?i)true|yes|on")));
        Set<String> importedTypes = new LinkedHashSet<>();
        List<SlurmLine> lines = new ArrayList<>();
        for (YamlMapping topology : topologies) {
            String name = topology.text("topology");
            if (name.isEmpty()) {
                throw source.at(topology.line(), "topology", name, "a name");
            }
            if (topology.entries().containsKey("tree") && importedTypes.add("tree")) {
                topology.mapping("tree").list("switches").forEach(entry -> lines.add(line(entry, "switch")));
            } else if (topology.entries().containsKey("block") && importedTypes.add("block")) {
                topology.mapping("block").list("blocks").forEach(entry -> lines.add(line(entry, "block")));
            } else {
                notes.add("topology " + name + " is ignored: only one tree and one block topology are imported");
            }
        }
        return lines;
    }

    private static SlurmLine line(YamlMapping entry, String kind) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put(kind + "name", entry.text(kind));
        for (String key : entry.entries().keySet()) {
            switch (key) {
                case "nodes" -> values.put("nodes", entry.text(key));
                case "children" -> values.put("switches", entry.text(key));
                default -> values.putIfAbsent(key, "");
            }
        }
        values.remove(kind);
        return new SlurmLine(entry.source(), entry.line(), values);
    }
}
