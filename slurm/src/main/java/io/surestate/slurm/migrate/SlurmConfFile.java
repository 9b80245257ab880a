package io.surestate.slurm.migrate;

import io.surestate.api.HostRanges;
import io.surestate.api.Names;
import io.surestate.api.limits.NodeLimits;
import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.manifest.hardware.HardwareSource;
import io.surestate.manifest.hardware.SlurmIncludes;
import io.surestate.manifest.hardware.SlurmLine;
import io.surestate.slurm.options.SlurmOptions;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Holds the lines of {@code slurm.conf}, sorted into settings, nodes and partitions. Not thread-safe. */
final class SlurmConfFile {
    private static final String PARTITION = "partitionname";

    private final String file;
    private final List<Finding> findings;
    private final Map<String, Entry> settings = new LinkedHashMap<>();
    private final Map<String, Entry> partitions = new LinkedHashMap<>();
    private final Map<String, Set<String>> featuresByNode = new LinkedHashMap<>();
    private final Map<String, SlurmLine> nodeSets = new HashMap<>();
    private final Map<String, String> partitionDefaults = new LinkedHashMap<>();
    private final Map<String, String> nodeDefaults = new LinkedHashMap<>();

    SlurmConfFile(HardwareSource source, List<Finding> findings) {
        this.file = source.name();
        this.findings = findings;
        for (SlurmLine line : SlurmIncludes.expand(source)) {
            if (line.kind().equals(PARTITION)) {
                // A warning about a partition's line is an error, because the fault could hide an access list.
                line.warnings(false)
                        .filter(warning -> !warning.matches("(?is).*tresbillingweights.*"))
                        .findFirst()
                        .ifPresent(warning -> {
                            throw CliException.usage(warning);
                        });
            }
            switch (line.kind()) {
                case PARTITION -> addPartition(line);
                case "nodename" -> addNodes(line);
                case "nodeset" -> nodeSets.put(name(line), line);
                case "downnodes" ->
                    entry(line, "cluster", line.values()).report("downnodes", "Cordon them with ssctl node cordon.");
                default ->
                    line.values()
                            .forEach((key, value) -> settings.put(key, entry(line, "cluster", Map.of(key, value))));
            }
        }
        if (partitions.isEmpty()) {
            throw CliException.usage(file + ": no partition (expected: a slurm.conf with PartitionName lines)");
        }
    }

    private static String name(SlurmLine line) {
        return line.values().getOrDefault(line.kind(), "");
    }

    private static String place(SlurmLine line) {
        return line.source().name() + ":" + line.number();
    }

    private Entry entry(SlurmLine line, String subject, Map<String, String> values) {
        return new Entry(place(line), subject, values, findings);
    }

    /** Returns the line's values over the defaults, or empty if the line only sets defaults. */
    private static Optional<Map<String, String>> withDefaults(SlurmLine line, Map<String, String> defaults) {
        boolean isDefault = name(line).equalsIgnoreCase("default");
        Map<String, String> values = isDefault ? defaults : new LinkedHashMap<>(defaults);
        values.putAll(line.values());
        return isDefault ? Optional.empty() : Optional.of(values);
    }

    private void addPartition(SlurmLine line) {
        withDefaults(line, partitionDefaults).ifPresent(values -> {
            if (partitions.put(name(line), entry(line, "partition " + name(line), values)) != null) {
                throw Values.bad(place(line) + ": PartitionName", name(line), "each name once");
            }
        });
    }

    private void addNodes(SlurmLine line) {
        withDefaults(line, nodeDefaults).ifPresent(values -> {
            Entry entry = entry(line, "nodes", values);
            String key = values.containsKey("feature") ? "feature" : "features";
            Set<String> features = Set.copyOf(Values.list(entry.peek(key)));
            hosts(place(line) + ": NodeName", name(line)).forEach(node -> featuresByNode.put(node, features));
            if (featuresByNode.size() > NodeLimits.NODES_MAX) {
                throw Values.bad(
                        place(line) + ": NodeName", name(line), "at most " + NodeLimits.NODES_MAX + " nodes in all");
            }
            entry.reportAsUnneeded("nodename", "Each agent finds its node's hardware.");
            if (name(line).contains("_")) {
                entry.report(
                        "nodename", "A node's name has no underscore; give its agent a nodeName with - in its place.");
            }
            if (!features.isEmpty()) {
                entry.report(
                        key,
                        "Set them as labels in the configuration of the agents on " + Names.shown(name(line)) + ".");
            }
            if (Values.list(entry.peek("gres")).stream().anyMatch(gres -> !gres.matches("gpu(:.*)?"))) {
                entry.report("gres", "Agents find GPUs; declare the others as consumables in their configuration.");
            }
            if (!entry.peek("weight").isEmpty()) {
                entry.report("weight", "Placement chooses nodes by fit and topology.");
            }
        });
    }

    private static List<String> hosts(String field, String list) {
        return SlurmOptions.expandHosts(field, list.toLowerCase(Locale.ROOT).replace('_', '-'));
    }

    /** Returns the nodes of a partition, where a name may stand for a node set. */
    Set<String> takeNodes(Entry partition) {
        Set<String> nodes = new LinkedHashSet<>();
        Map<String, SlurmLine> sets = new HashMap<>();
        nodeSets.forEach((name, line) -> sets.put(name.toLowerCase(Locale.ROOT).replace('_', '-'), line));
        for (String name :
                hosts(partition.field("nodes"), partition.take("nodes").orElse(""))) {
            SlurmLine set = sets.get(name);
            if (set != null) {
                nodes.addAll(hosts(place(set) + ": Nodes", set.values().getOrDefault("nodes", "")));
                nodes.addAll(withFeature(set.values().getOrDefault("feature", "")));
            } else {
                nodes.addAll(name.equals("all") ? featuresByNode.keySet() : List.of(name));
            }
        }
        List<String> undefined =
                nodes.stream().filter(node -> !featuresByNode.containsKey(node)).toList();
        if (!undefined.isEmpty()) {
            partition.report(
                    "nodes", HostRanges.of(undefined), "They are carried over, but no NodeName line has them.");
        }
        return nodes;
    }

    private List<String> withFeature(String feature) {
        return featuresByNode.entrySet().stream()
                .filter(node -> node.getValue().contains(feature))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the partitions by name, in the order of the file. */
    Map<String, Entry> partitions() {
        return Collections.unmodifiableMap(partitions);
    }

    /** Returns the line of a cluster-wide key, or an empty one if the file leaves it at its default. */
    Entry setting(String key) {
        return settings.computeIfAbsent(key, absent -> new Entry(file, "cluster", Map.of(), findings));
    }

    /** Returns the value of a cluster-wide key in lower case, without counting it as carried over. */
    String peek(String key) {
        return setting(key).peek(key).toLowerCase(Locale.ROOT);
    }

    /** Returns whether Slurm enforces the {@code limits}, or the access to {@code qos}, of its accounting database. */
    boolean enforces(String what) {
        List<String> words = Values.list(peek("accountingstorageenforce").replace("2", "limits"));
        return words.contains(what) || words.contains("all") || (what.equals("limits") && words.contains("safe"));
    }

    /** Returns the weight of a factor of Slurm's priority formula, or 0 if that is not in use. */
    int weight(String factor) {
        String key = "priorityweight" + factor;
        boolean multifactor = !peek("prioritytype").contains("basic");
        return multifactor && !peek(key).isEmpty() ? Entry.count(setting(key).field(key), peek(key)) : 0;
    }

    Collection<Entry> settings() {
        return List.copyOf(settings.values());
    }
}
