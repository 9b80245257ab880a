package io.surestate.slurm.commands;

import io.surestate.api.v1.ListReservationsRequest;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.Listing;
import io.surestate.slurm.format.RowFormat;
import io.surestate.slurm.format.SlurmJson;
import io.surestate.slurm.node.ClusterRecords;
import io.surestate.slurm.node.NodeColumns;
import io.surestate.slurm.node.NodeFacts;
import io.surestate.slurm.node.NodeJson;
import io.surestate.slurm.node.NodeRow;
import io.surestate.slurm.node.Partitions;
import io.surestate.slurm.options.SinfoOption;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.VariableScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Lists nodes as Slurm does. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "List nodes by partition and state. Without job classes, each node pool is a partition, and the other nodes are in all."
        },
        footer = {"", "Examples:", "  ssctl slurm sinfo -Nl", "  ssctl slurm sinfo -o '%%n %%G %%C'"})
final class Sinfo extends SlurmCommand {

    /** These are Slurm's node states. No node has some of them, but scripts filter by them. */
    private static final List<String> STATES = Values.list("""
            all, allocated, blocked, cloud, completing, down, drained, draining, drng, failing, future, futr, idle,
            invalid, maintenance, mixed, no_respond, npc, perfctrs, planned, plnd, power_down, power_up,
            powered_down, powering_down, powering_up, reboot_issued, reboot_requested, reserved, resv, unknown
            """);

    Sinfo(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: " + String.join(", ", SinfoOption.SYNTAX.mainOptions()) + ".");
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SinfoOption.SYNTAX.parse(words);
        options.requireNoOperands();
        options.addDefaults(context.environment(), VariableScope.COMMAND);
        if (Stream.of(SinfoOption.LIST_REASONS, SinfoOption.SUMMARIZE, SinfoOption.BY_NODE, SinfoOption.LONG)
                .noneMatch(options::has)) {
            options.addDefaults(context.environment(), VariableScope.DEFAULT_FORMAT);
        }
        BiPredicate<NodeLists.Entry, NodeFacts> wanted = filter(options);
        Columns<NodeRow> columns = NodeColumns.create(times());
        Optional<RowFormat<NodeRow>> given = options.has(SinfoOption.FORMAT) || options.has(SinfoOption.FORMAT_BY_NAME)
                ? Optional.of(new RowFormat<>(columns, options, ""))
                : Optional.empty();
        boolean mayNeedHardware = given.isPresent()
                || Stream.of(SinfoOption.LONG, SinfoOption.JSON, SinfoOption.SORT)
                        .anyMatch(options::has);
        Listing listing = new Listing(context, connection, options);
        listing.run(session -> {
            if (options.has(SinfoOption.RESERVATION)) {
                printReservations(session, options);
                return;
            }
            List<NodeLists.Entry> all =
                    new ArrayList<>(mayNeedHardware ? NodeLists.all(session) : NodeLists.withoutHardware(session));
            NodeFacts facts =
                    new NodeFacts(session, context.environment(), context.time().millis());
            Partitions partitions = facts.partitions();
            RowFormat<NodeRow> format =
                    given.orElseGet(() -> new RowFormat<>(columns, options, defaultFormat(options, all, partitions)));
            if (showsEmptyPartitions(options, format)) {
                all.addAll(partitions.placeholders(all).toList());
            }
            print(
                    facts,
                    lines(
                            inPartitions(all, partitions, options).filter(entry -> wanted.test(entry, facts)),
                            facts,
                            columns,
                            format,
                            options),
                    columns,
                    format,
                    options);
        });
        return ExitCode.DONE;
    }

    private static boolean showsEmptyPartitions(SlurmOptions options, RowFormat<NodeRow> format) {
        return Stream.of(
                                SinfoOption.BY_NODE,
                                SinfoOption.NODES,
                                SinfoOption.STATES,
                                SinfoOption.DEAD,
                                SinfoOption.LIST_REASONS,
                                SinfoOption.JSON)
                        .noneMatch(options::has)
                && format.columns().stream().anyMatch(column -> column.heading().equals("PARTITION"));
    }

    /** Joins the nodes that agree in the shown fields. */
    private static List<NodeRow> lines(
            Stream<NodeLists.Entry> nodes,
            NodeFacts facts,
            Columns<NodeRow> columns,
            RowFormat<NodeRow> format,
            SlurmOptions options) {
        List<Columns.Column<NodeRow>> common = options.has(SinfoOption.JSON)
                ? NodeJson.COMMON.stream().map(columns::get).toList()
                : format.columns().stream()
                        .filter(column -> !NodeColumns.isTotal(column))
                        .toList();
        // The nodes are keyed by name, so that a line without a partition counts a node of several partitions once.
        Map<List<String>, Map<String, NodeLists.Entry>> rows = new LinkedHashMap<>();
        boolean byNode = options.has(SinfoOption.BY_NODE);
        boolean byPartition = facts.partitions().areClasses() && !byNode;
        for (NodeRow single : columns.sort(
                nodes.map(node -> new NodeRow(node, facts)).toList(), byPartition ? List.of("R", "n") : List.of("n"))) {
            String name = single.first().node().getName();
            List<String> key = new ArrayList<>();
            key.add(byNode ? name : "");
            common.forEach(column -> key.add(column.text(single)));
            rows.computeIfAbsent(key, absent -> new LinkedHashMap<>()).putIfAbsent(name, single.first());
        }
        return rows.values().stream()
                .map(row -> new NodeRow(List.copyOf(row.values()), facts))
                .toList();
    }

    private void print(
            NodeFacts facts,
            List<NodeRow> rows,
            Columns<NodeRow> columns,
            RowFormat<NodeRow> format,
            SlurmOptions options) {
        List<NodeRow> sorted = columns.sort(rows, options.list(SinfoOption.SORT));
        if (options.has(SinfoOption.JSON)) {
            SlurmJson.print(
                    "sinfo",
                    facts.clusterName(),
                    "sinfo",
                    sorted.stream().map(row -> NodeJson.of(row, columns)),
                    context.out());
        } else {
            format.print(sorted, !options.has(SinfoOption.NOHEADER), context.out());
        }
    }

    private void printReservations(Session session, SlurmOptions options) {
        ClusterRecords.reservationTable(
                        session.call(
                                        SchedulingGrpc.getListReservationsMethod(),
                                        ListReservationsRequest.getDefaultInstance())
                                .getReservationsList(),
                        times(),
                        context.time().millis())
                .stream()
                .skip(options.has(SinfoOption.NOHEADER) ? 1 : 0)
                .forEach(context.out()::println);
    }

    private BiPredicate<NodeLists.Entry, NodeFacts> filter(SlurmOptions options) {
        Set<String> names = Set.copyOf(options.readingFilesOf(context.caller()).hosts(SinfoOption.NODES));
        List<String> states = options.get(SinfoOption.STATES, Sinfo::states).orElse(List.of("all"));
        return (entry, facts) -> (names.isEmpty() || names.contains(entry.node().getName()))
                && !options.has(NodeColumns.state(entry).equals("down") ? SinfoOption.RESPONDING : SinfoOption.DEAD)
                && (!options.has(SinfoOption.LIST_REASONS)
                        || NodeColumns.reason(entry).isPresent())
                && (states.contains("all")
                        || states.stream()
                                .anyMatch(all ->
                                        Stream.of(all.split("&", -1)).allMatch(state -> isIn(entry, facts, state))));
    }

    private static Stream<NodeLists.Entry> inPartitions(
            List<NodeLists.Entry> nodes, Partitions partitions, SlurmOptions options) {
        List<String> named = options.list(SinfoOption.PARTITION);
        boolean all = named.isEmpty()
                || (named.contains(Partitions.ALL) && !partitions.classes().containsKey(Partitions.ALL));
        return nodes.stream()
                .flatMap(partitions::split)
                .filter(entry -> all || partitions.namesOf(entry).stream().anyMatch(named::contains));
    }

    /** Reads the states as alternatives, each of which is states joined by {@code &}. A state may be shortened. */
    private static List<String> states(String option, String text) {
        String lowerCase = text.toLowerCase(Locale.ROOT);
        for (String word : Values.list(lowerCase.replace('&', ','))) {
            if (STATES.stream().noneMatch(state -> state.startsWith(word))) {
                throw Values.bad(option, word, "all, or states such as idle, mixed, allocated, drain or down");
            }
        }
        return Values.list(lowerCase);
    }

    private static boolean isIn(NodeLists.Entry node, NodeFacts facts, String state) {
        return state.equals("all")
                || state.equals(NodeColumns.shortState(node))
                || NodeColumns.state(node).startsWith(state)
                || ("allocated".startsWith(state) && node.usage().getAllocations() > 0)
                || (state.startsWith("no") && NodeColumns.state(node).equals("down"))
                || NodeColumns.power(node).startsWith(state)
                || ((state.equals("resv") || "reserved".startsWith(state)) && facts.isReserved(node))
                || ((state.equals("plnd") || "planned".startsWith(state)) && facts.isPlanned(node));
    }

    /** The columns of names are as wide as the longest. */
    private static String defaultFormat(SlurmOptions options, List<NodeLists.Entry> nodes, Partitions partitions) {
        boolean isLong = options.has(SinfoOption.LONG);
        int partition = Stream.concat(
                        partitions.classes().values().stream().filter(one -> !one.getQos()),
                        nodes.stream().map(partitions::rules))
                .mapToInt(rules -> rules.getName().length() + (rules.getIsDefault() ? 1 : 0))
                .reduce("PARTITION".length(), Math::max);
        if (options.has(SinfoOption.LIST_REASONS)) {
            return isLong ? "%20E %12U %19H %6t %N" : "%20E %9u %19H %N";
        }
        if (options.has(SinfoOption.SUMMARIZE)) {
            return "%" + partition + "P %.5a %.10l %.16F %N";
        }
        if (options.has(SinfoOption.BY_NODE)) {
            int name = nodes.stream()
                    .mapToInt(entry -> entry.node().getName().length())
                    .reduce("NODELIST".length(), Math::max);
            String more = isLong ? "%.11T %.4c %.8z %.8m %.8d %.6w %.8f %20E" : "%6t";
            return "%" + (name + 1) + "N %.6D %." + partition + "P " + more;
        }
        return "%" + partition + "P %.5a %.10l " + (isLong ? "%.10s %.4r %.8h %.10g %.6D %.11T %N" : "%.6D %.6t %N");
    }
}
