package io.surestate.slurm.control;

import io.surestate.api.Names;
import io.surestate.api.v1.Node;
import io.surestate.command.CliException;
import io.surestate.command.cluster.CordonChange;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Drains and resumes nodes for {@code scontrol update NodeName}. Slurm's drain is a cordon: running jobs go on. */
public record NodeControl(Connection connection) {
    public static boolean isMeant(List<String> words) {
        return words.stream().anyMatch(word -> word.matches("(?is)node(name)?=.*"));
    }

    /**
     * Drains or resumes nodes.
     *
     * @param words are settings such as {@code NodeName=n[1-3] State=DRAIN Reason=fan}
     */
    public void update(List<String> words) {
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
            Map<CordonChange, List<String>> changes = new LinkedHashMap<>();
            for (Node node : nodes) {
                CordonChange change = drain
                        ? CordonChange.cordon(reason)
                        : CordonChange.open(node.getStatus().getCordon().getDrain());
                changes.computeIfAbsent(change, first -> new ArrayList<>()).add(node.getName());
            }
            // Drains end first, or their jobs would move to the nodes that open beside them.
            changes.entrySet().stream()
                    .sorted(Comparator.comparing(change -> !change.getKey().drain()))
                    .forEach(change -> change.getKey().apply(session, change.getValue(), "", Optional.empty()));
        }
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
