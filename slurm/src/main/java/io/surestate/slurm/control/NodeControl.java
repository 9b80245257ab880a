package io.surestate.slurm.control;

import io.surestate.api.Names;
import io.surestate.api.node.ClosureText;
import io.surestate.api.node.Closures;
import io.surestate.api.node.DomainNames;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.Node;
import io.surestate.command.CliException;
import io.surestate.command.cluster.CordonChange;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.SlurmOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Drains and resumes nodes for {@code scontrol update NodeName}. Slurm's drain is a cordon: running jobs go on. */
public record NodeControl(Connection connection) {
    public static boolean isMeant(List<String> words) {
        return words.stream().anyMatch(word -> word.matches("(?is)node(name)?=.*"));
    }

    /**
     * Drains or resumes nodes, and returns a line for each resumed node that another closure keeps drained.
     *
     * @param words are settings such as {@code NodeName=n[1-3] State=DRAIN Reason=fan}
     */
    public List<String> update(List<String> words) {
        Map<String, String> settings = new HashMap<>();
        for (String word : words) {
            if (!word.matches("(?is)(node(name)?|state|reason)=.*")) {
                throw Values.bad("setting", word, "NodeName, State or Reason");
            }
            String[] parts = word.split("=", 2);
            settings.put(parts[0].toLowerCase(Locale.ROOT).replace("nodename", "node"), parts[1]);
        }
        String state = settings.getOrDefault("state", "");
        String reason = settings.getOrDefault("reason", "").replaceFirst("^\"(.*)\"$", "$1");
        boolean drain = state.equalsIgnoreCase("drain");
        if (!drain && !state.matches("(?i)resume|undrain|idle")) {
            throw Values.bad("State", state, "DRAIN or RESUME; to move jobs off a node, use ssctl node drain");
        }
        if (drain && reason.isBlank()) {
            throw CliException.usage("Reason: missing (expected: a reason with State=DRAIN)");
        }
        try (Session session = connection.open()) {
            List<Node> nodes = find(session, settings.getOrDefault("node", ""));
            if (drain) {
                CordonChange.cordon(reason)
                        .apply(session, nodes.stream().map(Node::getName).toList(), "", Optional.empty());
                return List.of();
            }
            return resume(session, nodes);
        }
    }

    private static List<String> resume(Session session, List<Node> nodes) {
        // Drains end first, or their jobs would move to the nodes that open beside them.
        List<String> drained = nodes.stream()
                .filter(node -> Closures.requestedBy(node.getStatus(), "", true).isPresent())
                .map(Node::getName)
                .toList();
        CordonChange.open(true).apply(session, drained, "", Optional.empty());
        List<String> names = nodes.stream().map(Node::getName).toList();
        CordonChange.open(false).apply(session, names, "", Optional.empty());
        Set<String> resumed = Set.copyOf(names);
        List<Node> all =
                NodeLists.all(session).stream().map(NodeLists.Entry::node).toList();
        ShortNames domains = new DomainNames(all).shortNames();
        return all.stream()
                .filter(node ->
                        resumed.contains(node.getName()) && node.getStatus().hasCordon())
                .map(node -> node.getName() + " stays drained until " + domains.in(ClosureText.ends(node)))
                .toList();
    }

    /** Finds all nodes of the list, before any is changed. */
    private static List<Node> find(Session session, String list) {
        Map<String, Node> known = new HashMap<>();
        NodeLists.all(session).forEach(entry -> known.put(entry.node().getName(), entry.node()));
        List<String> names = SlurmOptions.expandHosts("NodeName", list.toLowerCase(Locale.ROOT));
        if (names.isEmpty()) {
            throw CliException.usage("NodeName: empty (expected: a host list)");
        }
        return names.stream()
                .map(name -> Optional.ofNullable(known.get(name))
                        .orElseThrow(() -> CliException.refused("NOT_FOUND: Node " + Names.shown(name) + " not found")))
                .toList();
    }
}
