package io.surestate.manifest.hardware;

import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.YamlField;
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
        try {
            List<YamlField> documents = YamlField.documents(source.name(), source.text());
            if (documents.size() != 1) {
                throw source.problem(documents.size() + " documents (expected: one, with a list of topologies)");
            }
            return lines(source, documents.get(0), notes);
        } catch (ManifestException invalid) {
            throw new HardwareException(String.valueOf(invalid.getMessage()));
        }
    }

    private static List<SlurmLine> lines(HardwareSource source, YamlField document, Set<String> notes) {
        List<YamlField> topologies = new ArrayList<>(document.items());
        topologies.sort(Comparator.comparing(
                topology -> !topology.get("cluster_default").flag()));
        Set<String> importedTypes = new LinkedHashSet<>();
        List<SlurmLine> lines = new ArrayList<>();
        for (YamlField topology : topologies) {
            String name = topology.get("topology").text();
            if (name.isEmpty()) {
                throw source.at(topology.line(), "topology", name, "a name");
            }
            if (topology.entries().containsKey("tree") && importedTypes.add("tree")) {
                items(topology.get("tree").get("switches")).forEach(entry -> lines.add(line(source, entry, "switch")));
            } else if (topology.entries().containsKey("block") && importedTypes.add("block")) {
                items(topology.get("block").get("blocks")).forEach(entry -> lines.add(line(source, entry, "block")));
            } else {
                notes.add("topology " + name + " is ignored: only one tree and one block topology are imported");
            }
        }
        return lines;
    }

    private static List<YamlField> items(YamlField list) {
        if (!list.exists()) {
            throw list.invalid("a list");
        }
        return list.items();
    }

    private static SlurmLine line(HardwareSource source, YamlField entry, String kind) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put(kind + "name", entry.get(kind).text());
        for (String key : entry.entries().keySet()) {
            switch (key) {
                case "nodes" -> values.put("nodes", entry.get(key).text());
                case "children" -> values.put("switches", entry.get(key).text());
                default -> values.putIfAbsent(key, "");
            }
        }
        values.remove(kind);
        return new SlurmLine(source, entry.line(), values);
    }
}
