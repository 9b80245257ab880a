package io.surestate.slurm.migrate;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.Names;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Node;
import io.surestate.command.input.Values;
import io.surestate.manifest.dialect.Documents;
import io.surestate.manifest.hardware.HardwareSource;
import io.surestate.manifest.hardware.ImportedNodes;
import io.surestate.manifest.hardware.SlurmIncludes;
import io.surestate.manifest.hardware.SlurmLine;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts the NodeName lines, {@code gres.conf} and the topology to keys of each node's agent. Single use. */
final class NodeImport {
    /** This is the subdirectory of the agents' files, which {@code ssctl apply} passes over. */
    static final String DIRECTORY = "agents";

    private static final Pattern LABEL = Pattern.compile("(?!name(?:=|$))[A-Za-z0-9][\\w./-]{0,62}(=[\\w./-]{0,253})?");
    private static final Pattern GPU_TYPE = Pattern.compile("gpu:(?![0-9]+[KMGT]?(?:\\(|$)|no_consume)([^:(]+).*");
    private static final Pattern MIG_PROFILE = Pattern.compile(".*[0-9]g\\.[0-9]+gb.*");

    private final SlurmConfFile conf;
    private final Map<String, Agent> agents = new TreeMap<>();

    private static final class Agent {
        final Map<String, String> labels = new TreeMap<>();
        final Set<String> gpuTypes = new TreeSet<>();
        List<Domain> domains = List.of();
        boolean isRenamed;
    }

    NodeImport(SlurmConfFile conf) {
        this.conf = conf;
    }

    /** Returns the text of a file for each node that needs any key, by the file's path. */
    SortedMap<String, String> files() {
        conf.nodeLines().forEach(line -> addNodes(line.entry(), line.nodes()));
        conf.readBeside("gres.conf", source -> SlurmIncludes.expand(source).forEach(this::addGres));
        conf.readBeside("topology.yaml", this::addTopology);
        if (agents.values().stream().allMatch(agent -> agent.domains.isEmpty())) {
            conf.readBeside("topology.conf", this::addTopologyIfUsed);
        }
        Entry all = conf.entry(conf.file(), "nodes");
        if (conf.hasDynamicNodes()) {
            all.report(
                    "nodename",
                    "dynamic",
                    "No line names the nodes that register by themselves. Set their features as labels in their agents' configuration.");
        }
        if (conf.peek("defcpupergpu").isEmpty()
                && conf.nodeLines().stream()
                        .anyMatch(line -> line.entry().peek("gres").contains("gpu"))) {
            conf.setting("defcpupergpu").report("defcpupergpu", "NONE", Advice.GPU_SHARE);
        }
        SortedMap<String, String> files = new TreeMap<>();
        agents.forEach((name, agent) -> {
            if (agent.gpuTypes.size() > 1) {
                all.report(
                        "gres",
                        name,
                        "A GPU type selects nodes, not GPUs. Give each model a class with ssctl units set.");
            }
            // The name becomes that of a file, so it must be no path.
            if (Names.subdomainProblem("node", name).isPresent()) {
                all.report("nodename", name, "A node's name has only letters, digits, dots and hyphens. Rename it.");
            } else if (agent.isRenamed || !agent.labels.isEmpty() || !agent.domains.isEmpty()) {
                files.put(DIRECTORY + "/" + name + ".yaml", yaml(name, agent));
            }
        });
        return files;
    }

    private Stream<Agent> agents(List<String> nodes) {
        return nodes.stream().map(node -> agents.computeIfAbsent(node, absent -> new Agent()));
    }

    private void addNodes(Entry entry, List<String> nodes) {
        nodes.stream()
                .filter(agents::containsKey)
                .forEach(
                        node -> entry.report(
                                "nodename",
                                node,
                                "Several nodes get this name, since names have neither capitals nor underscores. Rename all but one."));
        nodes.forEach(node -> agents.putIfAbsent(node, new Agent()));
        if (entry.peek("nodename").contains("_")) {
            entry.report(
                    "nodename",
                    "A node's name has no underscore; the file of its agent has a nodeName with - in its place.");
        } else {
            entry.reportAsUnneeded("nodename", "Each agent finds its node's hardware.");
        }
        if (entry.hasReported("nodename") || entry.take("nodehostname").isPresent()) {
            entry.take("nodehostname");
            agents(nodes).forEach(agent -> agent.isRenamed = true);
        }
        Values.list(entry.take("features", "feature").orElse("")).forEach(one -> label(entry, "features", one, nodes));
        for (String gres : Values.list(entry.take("gres").orElse("").replaceAll("\\([^()]*\\)", ""))) {
            Matcher typed = GPU_TYPE.matcher(gres);
            if (typed.matches()) {
                addGpuType(entry, "gres", typed.group(1), nodes);
            }
            if (!gres.matches("gpu(:.*)?") || gres.contains("no_consume")) {
                entry.report("gres", gres, Advice.GRES);
            }
        }
        Stream.of("cpus", "procs", "realmemory")
                .filter(key -> entry.take(key).isPresent())
                .forEach(
                        key -> entry.report(
                                key,
                                "An agent offers what its machine has. If this states less, set resources.cores or resources.memory."));
        entry.take("nodeaddr", "bcastaddr", "port", "boards", "sockets", "socketsperboard", "corespersocket");
        entry.takeIf("threadspercore", "1");
        entry.takeIf("state", "unknown|idle");
        entry.reportRest(key -> key.equals("state") && entry.peek(key).matches("(?i)cloud|future")
                ? Advice.ofCluster("resumeprogram")
                : Advice.ofNode(key));
    }

    private void label(Entry entry, String key, String text, List<String> nodes) {
        if (LABEL.matcher(text).matches()) {
            String[] parts = text.split("=", 2);
            agents(nodes).forEach(agent -> agent.labels.put(parts[0], parts.length == 2 ? parts[1] : ""));
        } else {
            entry.report(
                    key,
                    text,
                    "A label has up to 63 letters, digits and ._/- and is not called name. Rename it, and tell users.");
        }
    }

    /** A site's name for a type need not be part of the model's name, so it becomes a label, which {@code --gres} accepts too. */
    private void addGpuType(Entry entry, String key, String type, List<String> nodes) {
        if (MIG_PROFILE.matcher(type).matches()) {
            entry.report(key, type, "Agents find MIG instances. Users name the profile alone, such as gpu:1g.10gb.");
        } else {
            label(entry, key, type, nodes);
            agents(nodes).forEach(agent -> agent.gpuTypes.add(type));
        }
    }

    private void addGres(SlurmLine line) {
        Entry entry = conf.entry(line, "gres", line.values());
        Optional<String> nodes = entry.take("nodename");
        entry.take("autodetect", "cores", "cpus", "links");
        if (!entry.take("name").orElse("gpu").equalsIgnoreCase("gpu")) {
            entry.report("name", Advice.GRES);
            return;
        }
        // A line for all nodes holds only where slurm.conf names its type, and that has set the label.
        entry.take("type")
                .ifPresent(type -> nodes.ifPresent(
                        list -> addGpuType(entry, "type", type, SlurmConfFile.hosts(entry.field("NodeName"), list))));
        entry.reportRest(key -> switch (key) {
            case "file", "multiplefiles", "count" ->
                "An agent offers every GPU that it finds. Check with ssctl get node that Slurm offered all of them too.";
            case "flags" -> "Each job gets the variables of its GPUs' vendor; see reference/task-environment.md.";
            default -> Advice.UNKNOWN;
        });
    }

    private void addTopologyIfUsed(HardwareSource source) {
        if (conf.peek("topologyplugin").matches(".*(tree|block)")) {
            addTopology(source);
        } else {
            conf.entry(source.name(), "cluster")
                    .report(
                            "file",
                            "topology.conf",
                            "It is left out, since TopologyPlugin is neither tree nor block. Set that if you want it.");
        }
    }

    private void addTopology(HardwareSource source) {
        for (Node node : ImportedNodes.of(source)) {
            agents(List.of(node.getName()))
                    .forEach(agent -> agent.domains = node.getSpec().getDomainsList());
        }
        conf.setting("topologyplugin").take("topologyplugin");
        if (source.text().matches("(?is).*block_?sizes.*")) {
            conf.entry(source.name(), "cluster")
                    .report(
                            "blocksizes",
                            "...",
                            "Blocks are carried over, but not groups of them. Add a level to the agents' domains.");
        }
    }

    private static String yaml(String name, Agent agent) {
        StringWriter text = new StringWriter();
        try (JsonGenerator yaml = Documents.yaml(text)) {
            yaml.writeStartObject();
            if (agent.isRenamed) {
                yaml.writeStringField("nodeName", name);
            }
            if (!agent.labels.isEmpty()) {
                yaml.writeObjectFieldStart("labels");
                for (Map.Entry<String, String> label : agent.labels.entrySet()) {
                    yaml.writeStringField(label.getKey(), label.getValue());
                }
                yaml.writeEndObject();
            }
            if (!agent.domains.isEmpty()) {
                yaml.writeArrayFieldStart("domains");
                for (Domain domain : agent.domains) {
                    yaml.writeStartObject();
                    yaml.writeStringField("level", domain.getLevel());
                    yaml.writeStringField("name", domain.getName());
                    yaml.writeEndObject();
                }
                yaml.writeEndArray();
            }
            yaml.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return text.toString();
    }
}
