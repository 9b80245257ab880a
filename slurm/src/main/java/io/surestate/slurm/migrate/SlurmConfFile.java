package io.surestate.slurm.migrate;

import io.surestate.api.Redaction;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HardwareSource;
import io.surestate.manifest.hardware.ImportedNodes;
import io.surestate.manifest.hardware.SlurmIncludes;
import io.surestate.manifest.hardware.SlurmLine;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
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
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Holds the lines of {@code slurm.conf}, sorted into settings, nodes and partitions. Not thread-safe. */
final class SlurmConfFile {
    private static final String PARTITION = "partitionname";

    private final HardwareSource source;
    private final String file;
    private final List<Finding> findings;
    private final Map<String, Entry> settings = new LinkedHashMap<>();
    private final Map<String, Entry> partitions = new LinkedHashMap<>();
    private final Map<String, Set<String>> featuresByNode = new LinkedHashMap<>();
    private final Map<String, SlurmLine> nodeSets = new HashMap<>();
    private final Map<String, String> partitionDefaults = new LinkedHashMap<>();
    private final Map<String, String> nodeDefaults = new LinkedHashMap<>();

    private final List<NodeLine> nodeLines = new ArrayList<>();
    /** These are the earlier lines of keys whose lines add up. */
    private final List<Entry> repeated = new ArrayList<>();

    /** Holds a NodeName line with its defaults, and the names that its nodes get. */
    record NodeLine(Entry entry, List<String> nodes) {}

    SlurmConfFile(HardwareSource source, List<Finding> findings) {
        this.source = source;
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
                case "downnodes" -> entry(line, "cluster", line.values()).report("downnodes", Advice.CORDON);
                case "frontendname" ->
                    entry(line, "cluster", line.values())
                            .report(
                                    "frontendname",
                                    "Scripts run on the job's first node, so start an agent on every node.");
                default ->
                    line.values().forEach((key, value) -> addSetting(key, entry(line, "cluster", Map.of(key, value))));
            }
        }
        if (partitions.isEmpty()) {
            throw CliException.usage(file + ": no partition (expected: a slurm.conf with PartitionName lines)");
        }
    }

    private void addSetting(String key, Entry entry) {
        Entry earlier = settings.put(key, entry);
        if (earlier != null && key.matches("(prolog|epilog)(slurmctld)?")) {
            repeated.add(earlier);
        }
    }

    private static String name(SlurmLine line) {
        return line.values().getOrDefault(line.kind(), "");
    }

    private static String place(SlurmLine line) {
        return line.source().name() + ":" + line.number();
    }

    Entry entry(SlurmLine line, String subject, Map<String, String> values) {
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
            Set<String> features =
                    Set.copyOf(Values.list(entry.take("features", "feature").orElse("")));
            nodeLines.add(new NodeLine(entry, hosts(place(line) + ": NodeName", name(line))));
            hosts(place(line) + ": NodeName", name(line)).forEach(node -> featuresByNode.put(node, features));
            if (featuresByNode.size() > NodeLimits.NODES_MAX) {
                throw Values.bad(
                        place(line) + ": NodeName", name(line), "at most " + NodeLimits.NODES_MAX + " nodes in all");
            }
        });
    }

    static List<String> hosts(String field, String list) {
        return SlurmOptions.expandHosts(field, list.toLowerCase(Locale.ROOT).replace('_', '-'));
    }

    /**
     * Holds the nodes of a partition.
     *
     * @param features are those of its node sets, which also select nodes that no line names
     */
    record Members(Set<String> nodes, Set<String> features, boolean all) {}

    /** Returns the nodes of a partition, where a name may stand for a node set. */
    Members members(Entry partition) {
        Set<String> nodes = new LinkedHashSet<>();
        Set<String> features = new TreeSet<>();
        Map<String, SlurmLine> sets = new HashMap<>();
        nodeSets.forEach((name, line) -> sets.put(name.toLowerCase(Locale.ROOT).replace('_', '-'), line));
        for (String name : hosts(partition.field("nodes"), partition.peek("nodes"))) {
            SlurmLine set = sets.get(name);
            if (set == null) {
                nodes.add(name);
            } else {
                nodes.addAll(hosts(place(set) + ": Nodes", set.values().getOrDefault("nodes", "")));
                Values.list(set.values().getOrDefault("feature", "")).forEach(feature -> {
                    features.add(feature);
                    nodes.addAll(withFeature(feature));
                });
            }
        }
        boolean all = nodes.remove("all");
        if (all) {
            nodes.addAll(featuresByNode.keySet());
        }
        return new Members(nodes, features, all);
    }

    /** Returns whether nodes may register that no line names. */
    boolean hasDynamicNodes() {
        return featuresByNode.isEmpty() || !peek("maxnodecount").isEmpty();
    }

    /** Returns the features of each node that a line names. */
    Map<String, Set<String>> featuresByNode() {
        return Collections.unmodifiableMap(featuresByNode);
    }

    List<NodeLine> nodeLines() {
        return List.copyOf(nodeLines);
    }

    /** Returns the hardware of these nodes, or nothing if their lines do not tell it. */
    List<NodeSpec> hardware(Set<String> nodes) {
        try {
            List<NodeSpec> found = ImportedNodes.of(source).stream()
                    .filter(node -> nodes.contains(node.getName()))
                    .map(Node::getSpec)
                    .toList();
            return found.size() == nodes.size() ? found : List.of();
        } catch (HardwareException unreadable) {
            return List.of();
        }
    }

    /** Passes on a file that lies beside this one, if there is one. A fault in it becomes a finding. */
    void readBeside(String name, Consumer<HardwareSource> reader) {
        try {
            source.includes().open(name).ifPresent(reader);
        } catch (HardwareException | CliException unreadable) {
            entry(file, "cluster")
                    .report(
                            "file",
                            name,
                            "It is not read. Correct it and import again: "
                                    + Redaction.of(String.valueOf(unreadable.getMessage())));
        }
    }

    String file() {
        return file;
    }

    /** Returns an entry for findings that belong to no line. */
    Entry entry(String place, String subject) {
        return new Entry(place, subject, Map.of(), findings);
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
        return Stream.concat(repeated.stream(), settings.values().stream()).toList();
    }
}
