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
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Lists nodes as Slurm does. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "List nodes by partition and state. Without job classes, each node pool is a partition, and the other nodes are in all.",
            "Options: -N, -l, -s, -R, -n, -p, -t, -h, -o, -O, -S, --json."
        },
        footer = {"", "Examples:", "  ssctl slurm sinfo -Nl", "  ssctl slurm sinfo -o '%%n %%G %%C'"})
final class Sinfo extends SlurmCommand {

    private static final OptionSyntax SYNTAX = new OptionSyntax(
            "Node|N long|l summarize|s list-reasons|R nodes|n= states|t= partition|p= noheader|h format|o= Format|O= sort|S= all|a exact|e local noconvert json clusters|cluster|M=");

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
        Predicate<NodeLists.Entry> wanted = filter(options);
        RowFormat<List<NodeLists.Entry>> format = new RowFormat<>(
                NodeColumns.create(context.caller().zone(), Partitions.NONE),
                options,
                defaultFormat(options, List.of()));
        boolean showsEmptyPartitions = Stream.of("Node", "nodes", "states", "list-reasons", "json")
                        .noneMatch(options::has)
                && format.columns().stream().anyMatch(column -> column.heading().equals("PARTITION"));
        try (Session session = connection.open()) {
            List<NodeLists.Entry> all = new ArrayList<>(NodeLists.all(session));
            Partitions partitions = Partitions.of(session);
            if (showsEmptyPartitions) {
                all.addAll(partitions.placeholders(all).toList());
            }
            print(inPartitions(all, partitions, options).filter(wanted).toList(), partitions, options);
        }
        return ExitCode.DONE;
    }

    private void print(List<NodeLists.Entry> nodes, Partitions partitions, SlurmOptions options) {
        Columns<List<NodeLists.Entry>> columns =
                NodeColumns.create(context.caller().zone(), partitions);
        RowFormat<List<NodeLists.Entry>> format = new RowFormat<>(columns, options, defaultFormat(options, nodes));
        List<Columns.Column<List<NodeLists.Entry>>> common = options.has("json")
                ? NodeJson.COMMON.stream().map(columns::get).toList()
                : format.columns().stream()
                        .filter(column -> !NodeColumns.isTotal(column))
                        .toList();
        // By name, so that a line without a partition counts a node of several partitions once.
        Map<List<String>, Map<String, NodeLists.Entry>> rows = new LinkedHashMap<>();
        boolean byPartition = partitions.areClasses() && !options.has("Node");
        for (List<NodeLists.Entry> node :
                columns.sort(nodes.stream().map(List::of).toList(), byPartition ? List.of("R", "n") : List.of("n"))) {
            String name = node.get(0).node().getName();
            List<String> key = Stream.concat(
                            Stream.of(options.has("Node") ? name : ""),
                            common.stream().map(column -> column.text(node)))
                    .toList();
            rows.computeIfAbsent(key, absent -> new LinkedHashMap<>()).putIfAbsent(name, node.get(0));
        }
        List<List<NodeLists.Entry>> sorted = columns.sort(
                rows.values().stream().map(row -> List.copyOf(row.values())).toList(), options.list("sort"));
        if (options.has("json")) {
            SlurmJson.print(
                    "sinfo",
                    "sinfo",
                    sorted.stream()
                            .map(row -> NodeJson.of(row, columns, partitions))
                            .toList(),
                    context.out());
        } else {
            format.print(sorted, !options.has("noheader"), context.out());
        }
    }

    private Predicate<NodeLists.Entry> filter(SlurmOptions options) {
        Set<String> names = Set.copyOf(options.readingFilesOf(context.caller()).hosts("nodes"));
        List<String> states = options.get("states", Sinfo::states).orElse(List.of("all"));
        return entry -> (names.isEmpty() || names.contains(entry.node().getName()))
                && (!options.has("list-reasons") || NodeColumns.reason(entry).isPresent())
                && states.stream().anyMatch(all -> Stream.of(all.split("&", -1)).allMatch(state -> isIn(entry, state)));
    }

    /** As in sbatch, a name that is no pool has no effect in a cluster without classes. */
    private static Stream<NodeLists.Entry> inPartitions(
            List<NodeLists.Entry> nodes, Partitions partitions, SlurmOptions options) {
        List<String> named = options.list("partition");
        Predicate<NodeLists.Entry> isNamed =
                entry -> partitions.namesOf(entry).stream().anyMatch(named::contains);
        boolean all = named.isEmpty()
                || (named.contains(Partitions.ALL) && !partitions.classes().containsKey(Partitions.ALL))
                || (!partitions.areClasses() && nodes.stream().noneMatch(isNamed));
        return nodes.stream().flatMap(partitions::split).filter(entry -> all || isNamed.test(entry));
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
