package io.surestate.cli.slurm;

import io.surestate.cli.CliContext;
import io.surestate.cli.ExitCode;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.input.Values;
import io.surestate.cli.node.NodeLists;
import io.surestate.cli.slurm.batch.OptionSyntax;
import io.surestate.cli.slurm.batch.SlurmOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Lists nodes as Slurm does. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "List nodes by state. Each node pool is a partition, and the other nodes are in all.",
            "Options: -N, -l, -s, -R, -n, -p, -t, -h, -o, -O, -S, --json."
        },
        footer = {"", "Examples:", "  ssctl slurm sinfo -Nl", "  ssctl slurm sinfo -o '%%n %%G %%C'"})
final class Sinfo extends SlurmCommand {

    private static final OptionSyntax SYNTAX = new OptionSyntax(
            "Node|N long|l summarize|s list-reasons|R nodes|n= states|t= partition|p= noheader|h format|o= Format|O= sort|S= all|a exact|e local noconvert json");

    /** Slurm's node states. No node has some of them, but scripts filter by them. */
    private static final List<String> STATES = Values.list("""
            all, allocated, blocked, cloud, completing, down, drained, draining, drng, failing, future, futr, idle,
            invalid, maintenance, mixed, no_respond, npc, perfctrs, planned, power_down, power_up, powered_down,
            powering_down, powering_up, reboot_issued, reboot_requested, reserved, resv, unknown
            """);

    Sinfo(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SYNTAX.parse(words);
        options.requireNoOperands();
        options.addDefaults(context.environment(), Map.of("SINFO_SORT", "sort"));
        Columns<List<NodeLists.Entry>> columns =
                NodeColumns.create(context.caller().zone());
        List<NodeLists.Entry> nodes = select(options);
        RowFormat<List<NodeLists.Entry>> format = new RowFormat<>(columns, options, defaultFormat(options, nodes));
        List<Columns.Column<List<NodeLists.Entry>>> common = options.has("json")
                ? NodeJson.COMMON.stream().map(columns::get).toList()
                : format.columns().stream()
                        .filter(column -> !NodeColumns.isTotal(column))
                        .toList();
        Map<List<String>, List<NodeLists.Entry>> rows = new LinkedHashMap<>();
        for (List<NodeLists.Entry> node :
                columns.sort(nodes.stream().map(List::of).toList(), List.of("n"))) {
            List<String> key = options.has("Node")
                    ? List.of(node.get(0).node().getName())
                    : common.stream().map(column -> column.text(node)).toList();
            rows.computeIfAbsent(key, absent -> new ArrayList<>()).addAll(node);
        }
        List<List<NodeLists.Entry>> sorted = columns.sort(List.copyOf(rows.values()), options.list("sort"));
        if (options.has("json")) {
            SlurmJson.print(
                    "sinfo",
                    "sinfo",
                    sorted.stream().map(row -> NodeJson.of(row, columns)).toList(),
                    context.out());
        } else {
            format.print(sorted, !options.has("noheader"), context.out());
        }
        return ExitCode.DONE;
    }

    private List<NodeLists.Entry> select(SlurmOptions options) {
        Set<String> names = Set.copyOf(options.readingFilesOf(context.caller()).hosts("nodes"));
        List<String> states = options.get("states", Sinfo::states).orElse(List.of("all"));
        try (Session session = connection.open()) {
            List<NodeLists.Entry> nodes = NodeLists.all(session);
            // As in sbatch, a partition that is no pool has no effect.
            List<String> pools = options.list("partition").contains("all")
                    ? List.of()
                    : nodes.stream()
                            .flatMap(entry -> NodeColumns.pool(entry).stream())
                            .distinct()
                            .filter(options.list("partition")::contains)
                            .toList();
            return nodes.stream()
                    .filter(entry -> pools.isEmpty()
                            || pools.contains(entry.node().getSpec().getPool()))
                    .filter(entry ->
                            names.isEmpty() || names.contains(entry.node().getName()))
                    .filter(entry -> !options.has("list-reasons")
                            || NodeColumns.reason(entry).isPresent())
                    .filter(entry -> states.stream()
                            .anyMatch(all -> Stream.of(all.split("&", -1)).allMatch(state -> isIn(entry, state))))
                    .toList();
        }
    }

    /** Alternatives, each of which is states joined by {@code &}. A state may be shortened. */
    private static List<String> states(String option, String text) {
        String lowerCase = text.toLowerCase(Locale.ROOT);
        for (String word : Values.list(lowerCase.replace('&', ','))) {
            if (STATES.stream().noneMatch(state -> state.startsWith(word))) {
                throw Values.bad(option, word, "all, or states such as idle, mixed, allocated, drain or down");
            }
        }
        return Values.list(lowerCase);
    }

    private static boolean isIn(NodeLists.Entry node, String state) {
        return state.equals("all")
                || state.equals(NodeColumns.shortState(node))
                || NodeColumns.state(node).startsWith(state)
                || NodeColumns.power(node).startsWith(state);
    }

    private String defaultFormat(SlurmOptions options, List<NodeLists.Entry> nodes) {
        if (options.has("list-reasons")) {
            return "%20E %9u %19H %N";
        }
        if (options.has("summarize")) {
            return "%9P %.5a %.10l %.16F %N";
        }
        if (options.has("Node")) {
            int width = nodes.stream()
                            .mapToInt(entry -> entry.node().getName().length())
                            .reduce("NODELIST".length(), Math::max)
                    + 1;
            return "%" + width + "N %.6D %.9P " + (options.has("long") ? "%.11T %.4c %.8m %.8f %20E" : "%6t");
        }
        return options.has("long")
                ? "%9P %.5a %.10l %.6D %.11T %N"
                : context.environment().getOrDefault("SINFO_FORMAT", "%9P %.5a %.10l %.6D %.6t %N");
    }
}
