package io.surestate.manifest.hardware;

import io.surestate.api.Names;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.manifest.NearestKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Parses Slurm's {@code topology.yaml} or {@code topology.conf} (SwitchName, BlockName) and the {@code NodeName} lines
 * of {@code slurm.conf}. Other keys are ignored and listed in a note, unless they look like a misspelling of one of
 * these three. Node names become lower case; the name as written is the host name.
 */
final class SlurmConf implements HardwareReader {
    private static final String SWITCH = "switchname";
    private static final String BLOCK = "blockname";
    private static final String NODE = "nodename";
    /** The keys that are read, by kind of line. */
    private static final Map<String, Set<String>> KEYS =
            Map.of(SWITCH, Set.of(SWITCH, "switches", "nodes"), BLOCK, Set.of(BLOCK, "nodes"), NODE, SlurmNode.KEYS);
    /** SwitchType, a valid key, is three edits from SwitchName. */
    private static final int MISSPELLING_EDITS_MAX = 2;

    private static final int WARNINGS_MAX = 20;

    @Override
    public Hardware read(HardwareSource source) {
        SlurmTree tree = new SlurmTree();
        Map<String, NodeSpec> specs = new LinkedHashMap<>();
        Set<String> notes = new LinkedHashSet<>();
        Map<String, String> defaults = new LinkedHashMap<>();
        List<SlurmLine> lines = SlurmTopologyYaml.matches(source)
                ? SlurmTopologyYaml.lines(source, notes)
                : SlurmIncludes.expand(source);
        for (SlurmLine line : lines) {
            switch (line.kind()) {
                case SWITCH -> tree.addSwitch(line);
                case BLOCK -> tree.addBlock(line);
                case NODE -> node(line, defaults, specs, notes);
                default -> refuseMisspelling(line);
            }
        }
        tree.close();
        lines.stream()
                .flatMap(line -> line.warnings(!KEYS.containsKey(line.kind())))
                .limit(WARNINGS_MAX)
                .forEach(notes::add);
        List<String> ignored =
                lines.stream().flatMap(SlurmConf::ignoredKeys).distinct().toList();
        if (!ignored.isEmpty()) {
            notes.add("ignored keys: " + String.join(", ", ignored));
        }
        if (specs.isEmpty()) {
            notes.add("the file describes the topology only, not the nodes' hardware");
        }
        tree.nodes().forEach(node -> specs.putIfAbsent(node, NodeSpec.getDefaultInstance()));
        if (specs.isEmpty() || specs.size() > NodeLimits.NODES_MAX) {
            throw source.problem(specs.size()
                    + " nodes (expected: SwitchName=, BlockName= or NodeName= lines, or a tree or block topology, 1 to "
                    + NodeLimits.NODES_MAX + " nodes)");
        }
        return new Hardware(nodes(source, tree, specs), new ArrayList<>(notes));
    }

    private static void node(
            SlurmLine line, Map<String, String> defaults, Map<String, NodeSpec> specs, Set<String> notes) {
        if (line.value(NODE).equalsIgnoreCase("DEFAULT")) {
            defaults.putAll(line.values());
            return;
        }
        Hardware read = new SlurmNode(line, defaults).read();
        notes.addAll(read.notes());
        for (String name : HostList.expand(line.source(), line.number(), "NodeName", line.value(NODE))) {
            if (specs.put(name, read.nodes().get(0).getSpec()) != null) {
                throw line.problem("NodeName", name, "each name once");
            }
        }
        if (specs.size() > NodeLimits.NODES_MAX) {
            throw line.problem("NodeName", line.value(NODE), "at most " + NodeLimits.NODES_MAX + " nodes in all");
        }
    }

    private static void refuseMisspelling(SlurmLine line) {
        String key = line.kind();
        NearestKey.within(MISSPELLING_EDITS_MAX, key, List.of(SWITCH, BLOCK, NODE))
                .ifPresent(nearest -> {
                    if (Math.abs(nearest.length() - key.length()) <= 1 && nearest.charAt(0) == key.charAt(0)) {
                        throw line.problem("key", key, "one of SwitchName, BlockName, NodeName");
                    }
                });
    }

    private static Stream<String> ignoredKeys(SlurmLine line) {
        Set<String> read = KEYS.get(line.kind());
        return read == null
                ? Stream.of(line.kind())
                : line.values().keySet().stream().filter(key -> !read.contains(key));
    }

    private static List<Node> nodes(HardwareSource source, SlurmTree tree, Map<String, NodeSpec> specs) {
        List<Node> nodes = new ArrayList<>();
        Set<String> seen = new LinkedHashSet<>();
        specs.forEach((host, spec) -> {
            String name = host.toLowerCase(Locale.ROOT);
            Names.subdomainProblem("name", name).ifPresent(problem -> {
                throw source.problem(problem);
            });
            if (!seen.add(name)) {
                throw source.problem(Names.message("name", host, "names that differ by more than letter case"));
            }
            nodes.add(Node.newBuilder()
                    .setName(name)
                    .setSpec(spec.toBuilder().setHostname(host).addAllDomains(tree.domainsOf(host)))
                    .build());
        });
        return nodes;
    }
}
