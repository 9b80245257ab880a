package io.surestate.cli.slurm;

import io.surestate.api.HostRanges;
import io.surestate.api.Names;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.ListReservationsRequest;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.cli.CliContext;
import io.surestate.cli.CliException;
import io.surestate.cli.ExitCode;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.input.Values;
import io.surestate.cli.node.NodeLists;
import io.surestate.cli.slurm.batch.ClusterQueries;
import io.surestate.cli.slurm.batch.OptionSyntax;
import io.surestate.cli.slurm.batch.SlurmOptions;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Shows jobs, nodes and host lists, and changes jobs and nodes. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "Show a job, node, partition, reservation, topology, config, hostnames or hostlist; update, requeue, hold or release jobs; drain or resume nodes; ping.",
            "Options: -o for one line per record."
        },
        footer = {
            "",
            "Examples:",
            "  ssctl slurm scontrol show job 17",
            "  ssctl slurm scontrol show hostnames 'n[1-4]'",
            "  ssctl slurm scontrol update JobId=17 TimeLimit=2:00:00",
            "  ssctl slurm scontrol update NodeName=n1 State=DRAIN Reason=fan",
            "  ssctl slurm scontrol release 17"
        })
final class Scontrol extends SlurmCommand {

    private static final OptionSyntax SYNTAX =
            new OptionSyntax("oneliner|o details|d all|a quiet|Q clusters|cluster|M=");
    private static final List<String> JOB = List.of(
            "UserId SurestateName",
            "Priority Account QOS",
            "JobState Reason Dependency",
            "Restarts ExitCode",
            "RunTime TimeLimit",
            "SubmitTime",
            "StartTime EndTime",
            "Partition",
            "NodeList",
            "BatchHost",
            "NumNodes NumCPUs NumTasks",
            "TRES",
            "MinMemoryNode",
            "Features",
            "Command",
            "WorkDir",
            "Comment",
            "StdErr",
            "StdOut",
            "TresPerNode");

    Scontrol(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SYNTAX.parse(words);
        List<String> operands = options.operands().stream()
                .flatMap(word -> Stream.of(word.split("=", 2)))
                .toList();
        int verbs = !operands.isEmpty() && operands.get(0).equalsIgnoreCase("show") ? 2 : 1;
        String command =
                operands.stream().limit(verbs).collect(Collectors.joining(" ")).toLowerCase(Locale.ROOT);
        String subject = operands.stream().skip(verbs).collect(Collectors.joining(","));
        JobControl control = new JobControl(context, connection);
        switch (command) {
            case "show hostname", "show hostnames", "show host" ->
                hosts(subject).forEach(context.out()::println);
            case "show hostlist" -> context.out().println(HostRanges.of(hosts(subject)));
            case "show job", "show jobs", "show jobid" -> connected(session -> showJobs(session, subject, options));
            case "show node", "show nodes" -> connected(session -> showNodes(session, subject, options));
            case "show partition", "show partitions", "show part" ->
                connected(session -> showPartitions(session, subject, options));
            case "show reservation", "show reservations", "show res" ->
                connected(session -> showReservations(session, subject, options));
            case "show topology", "show topo" ->
                connected(session ->
                        ClusterRecords.topology(NodeLists.all(session), subject).forEach(context.out()::println));
            case "ping" -> connected(this::ping);
            case "show config", "show conf" -> connected(this::showConfig);
            case "hold", "uhold", "release" -> control.hold(subject, !command.equals("release"));
            case "requeue", "requeuehold" -> control.requeue(subject, command.equals("requeuehold"));
            case "update" -> {
                List<String> settings =
                        options.operands().subList(1, options.operands().size());
                if (NodeControl.isMeant(settings)) {
                    new NodeControl(connection).update(settings);
                } else {
                    control.update(settings);
                }
            }
            default ->
                throw Values.bad(
                        "command",
                        command,
                        "show job|node|partition|reservation|topology|config|hostnames|hostlist, ping, update, requeue, requeuehold, hold or release");
        }
        return ExitCode.DONE;
    }

    private void connected(Consumer<Session> work) {
        try (Session session = connection.open()) {
            work.accept(session);
        }
    }

    private List<String> hosts(String given) {
        String list = given.isEmpty() ? context.environment().getOrDefault("SLURM_JOB_NODELIST", "") : given;
        if (list.isEmpty()) {
            throw CliException.usage("host list: missing (expected: an argument, or SLURM_JOB_NODELIST)");
        }
        return SlurmOptions.expandHosts("host list", list);
    }

    private void showJobs(Session session, String ids, SlurmOptions options) {
        JobSelection selection = new JobSelection(new ClusterQueries(session, context).withWaitReasons(), options);
        List<Job> jobs =
                ids.isEmpty() ? selection.since(0, false) : selection.require(JobSelection.ids(List.of(ids)), true);
        if (jobs.isEmpty()) {
            if (!ids.isEmpty()) {
                throw JobSelection.invalidId(ids);
            }
            context.out().println("No jobs in the system");
        }
        Columns<JobRecord> columns = JobColumns.ofAccounting(
                options, context.caller().zone(), context.time().millis());
        columns.add("JobId", "", columns.get("JobIDRaw").value());
        for (JobRecord row : selection.records(jobs, !ids.isEmpty())) {
            String first = row.index().isEmpty() ? "JobId JobName" : "JobId ArrayJobId ArrayTaskId JobName";
            print(Stream.concat(Stream.of(first), JOB.stream()).map(keys -> line(keys, columns, row)), options);
        }
    }

    private void showNodes(Session session, String list, SlurmOptions options) {
        Set<String> names = Set.copyOf(SlurmOptions.expandHosts("node", list));
        List<NodeLists.Entry> nodes = NodeLists.all(session).stream()
                .filter(entry -> names.isEmpty()
                        || names.contains(entry.node().getName())
                        || names.contains(entry.node().getSpec().getAddress()))
                .toList();
        if (nodes.isEmpty() && !names.isEmpty()) {
            throw CliException.refused("NOT_FOUND: Node " + list + " not found");
        }
        ClusterRecords.nodes(Partitions.of(session), nodes, context.caller().zone())
                .forEach(lines -> print(lines.stream(), options));
    }

    private void showPartitions(Session session, String named, SlurmOptions options) {
        ClusterRecords.partitions(Partitions.of(session), NodeLists.all(session), named)
                .forEach(lines -> print(lines.stream(), options));
    }

    private void showReservations(Session session, String named, SlurmOptions options) {
        List<AdvanceReservation> found = session
                .call(SchedulingGrpc.getListReservationsMethod(), ListReservationsRequest.getDefaultInstance())
                .getReservationsList()
                .stream()
                .filter(one -> named.isEmpty() || one.getName().equals(named))
                .toList();
        if (found.isEmpty()) {
            if (!named.isEmpty()) {
                throw CliException.refused("NOT_FOUND: Reservation " + Names.shown(named) + " not found");
            }
            context.out().println("No reservations in the system");
        }
        found.forEach(one -> print(
                ClusterRecords.reservation(
                        one, context.caller().zone(), context.time().millis())
                        .stream(),
                options));
    }

    private void ping(Session session) {
        context.out().println("Slurmctld(primary) at " + session.status().getLeaderId() + " is UP");
    }

    private void showConfig(Session session) {
        context.out()
                .println("Configuration data as of "
                        + SlurmText.time(
                                context.time().millis(), context.caller().zone(), ""));
        SlurmConfig.of(session.status().getMeta())
                .forEach((key, value) -> context.out().println(String.format(Locale.ROOT, "%-23s = %s", key, value)));
    }

    private static <T> String line(String keys, Columns<T> columns, T row) {
        return Stream.of(keys.split(" ", -1))
                .map(key -> key + "=" + columns.get(key).text(row))
                .collect(Collectors.joining(" "));
    }

    private void print(Stream<String> lines, SlurmOptions options) {
        context.out()
                .println(
                        options.has("oneliner")
                                ? String.join(" ", lines.toList())
                                : String.join("\n   ", lines.toList()) + "\n");
    }
}
