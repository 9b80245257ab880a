package io.surestate.slurm.commands;

import io.surestate.api.HostRanges;
import io.surestate.api.Names;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.ListReservationsRequest;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.command.output.Verbatim;
import io.surestate.slurm.ClusterName;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.control.HostOrder;
import io.surestate.slurm.control.JobControl;
import io.surestate.slurm.control.JobInspection;
import io.surestate.slurm.control.LocalProcesses;
import io.surestate.slurm.control.NodeControl;
import io.surestate.slurm.control.ScontrolShell;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.SlurmConfig;
import io.surestate.slurm.format.SlurmJson;
import io.surestate.slurm.job.JobColumns;
import io.surestate.slurm.job.JobDetails;
import io.surestate.slurm.job.JobJson;
import io.surestate.slurm.job.JobRecord;
import io.surestate.slurm.job.JobSelection;
import io.surestate.slurm.job.steps.StepId;
import io.surestate.slurm.job.steps.StepLookup;
import io.surestate.slurm.job.steps.StepRequests;
import io.surestate.slurm.job.steps.StepRow;
import io.surestate.slurm.node.ClusterJson;
import io.surestate.slurm.node.ClusterRecords;
import io.surestate.slurm.node.License;
import io.surestate.slurm.node.NodeColumns;
import io.surestate.slurm.node.NodeFacts;
import io.surestate.slurm.node.NodeJson;
import io.surestate.slurm.node.NodeRow;
import io.surestate.slurm.node.Partitions;
import io.surestate.slurm.options.ScontrolOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Shows jobs, nodes and host lists, and changes jobs and nodes. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "Show and change jobs and nodes. Without a command, it reads commands from standard input.",
            "Commands: show, update, hold, release, requeue, requeuehold, top, write batch_script, pidinfo, listpids, ping, version, help."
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

    private static final String HELP = """
            Usage: scontrol [-o] [-d] [-v] [--json] [COMMAND]
              show job|step|node|partition|reservation|topology|licenses [NAME]
              show config
              show hostnames|hostlist|hostlistsorted HOSTS
              update JobId=IDS KEY=VALUE...      TimeLimit, TimeMin, Priority, Nice, ArrayTaskThrottle, Dependency,
                                                 StartTime, Deadline, Partition, QOS, JobName, Comment
              update StepId=ID[.STEP] TimeLimit=TIME
              update NodeName=HOSTS State=DRAIN|RESUME [Reason=TEXT]
              hold|uhold|release IDS             or JobName=NAME
              requeue [Incomplete] IDS
              requeuehold [Incomplete] [State=SpecialExit] IDS
              top IDS                            put these ahead of your other pending jobs
              write batch_script ID [FILE|-]
              pidinfo PID                        the job of a process on this node
              listpids [ID[.STEP]] [NODE]        the processes of jobs on this node
              ping
              version
            Without a command, scontrol reads commands until exit or quit. !! repeats the last one.
            """;

    private static final List<String> STEP =
            List.of("StepId UserId StartTime TimeLimit", "State Partition NodeList", "Nodes CPUs Tasks Name");

    Scontrol(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: " + SlurmHelp.enumerate(ScontrolOption.SYNTAX.mainOptions(), ", and ") + ".");
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = ScontrolOption.SYNTAX.parse(words);
        if (options.operands().isEmpty()) {
            return new ScontrolShell(context, options).run(command -> execute(command, options));
        }
        execute(options.operands(), options);
        return ExitCode.DONE;
    }

    private void execute(List<String> words, SlurmOptions options) {
        List<String> operands =
                words.stream().flatMap(word -> Stream.of(word.split("=", 2))).toList();
        int verbs = !operands.isEmpty() && operands.get(0).matches("(?i)show|write") ? 2 : 1;
        String command =
                operands.stream().limit(verbs).collect(Collectors.joining(" ")).toLowerCase(Locale.ROOT);
        String subject = operands.stream().skip(verbs).collect(Collectors.joining(","));
        List<String> arguments = words.stream().skip(verbs).toList();
        JobControl control = new JobControl(context, connection);
        if (options.has(ScontrolOption.JSON)
                && !command.matches(
                        "ping|show (jobs?|jobid|steps?|nodes?|part(itions?)?|res(ervations?)?|lic(enses?)?)")) {
            throw Values.bad(
                    "command",
                    command,
                    "with --json, ping, or show job, step, node, partition, reservation or licenses");
        }
        switch (command) {
            case "show hostname", "show hostnames", "show host" ->
                hosts(subject).forEach(context.out()::println);
            case "show hostlist" -> context.out().println(HostRanges.of(hosts(subject)));
            case "show hostlistsorted" ->
                context.out()
                        .println(HostRanges.of(hosts(subject).stream()
                                .sorted(Comparator.comparing(Columns::sortable))
                                .toList()));
            case "show job", "show jobs", "show jobid" -> connected(session -> showJobs(session, subject, options));
            case "show step", "show steps" -> showSteps(subject, options);
            case "show node", "show nodes" -> connected(session -> showNodes(session, subject, options));
            case "show partition", "show partitions", "show part" ->
                connected(session -> showPartitions(session, subject, options));
            case "show reservation", "show reservations", "show res" ->
                connected(session -> showReservations(session, subject, options));
            case "show topology", "show topo" ->
                connected(session ->
                        ClusterRecords.topology(NodeLists.all(session), subject).forEach(context.out()::println));
            case "show lic", "show license", "show licenses" ->
                connected(session -> showLicenses(session, subject, options));
            case "ping" -> connected(session -> ping(session, options));
            case "show config", "show conf" -> connected(this::showConfig);
            case "hold", "uhold", "release" ->
                control.hold(arguments, !command.equals("release"), command.equals("uhold"));
            case "requeue", "requeuehold" -> control.requeue(arguments, command.equals("requeuehold"));
            case "top" -> control.top(arguments);
            case "update" -> {
                if (NodeControl.isMeant(arguments)) {
                    new NodeControl(connection)
                            .update(arguments)
                            .forEach(line -> context.err().println("scontrol: " + line));
                } else if (StepRequests.isUpdate(arguments)) {
                    new StepRequests(context, connection).update(arguments);
                } else {
                    control.update(arguments);
                }
            }
            case "write batch_script" -> new JobInspection(context, connection).writeScript(arguments);
            case "pidinfo" -> new JobInspection(context, connection).pidInfo(subject);
            case "listpids" ->
                new LocalProcesses(context.caller()).list(arguments).forEach(context.out()::println);
            case "version" -> printVersion();
            case "help" -> context.out().print(HELP);
            default -> throw Values.bad("command", command, "one that scontrol help lists");
        }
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
        return HostOrder.expand("host list", list);
    }

    private void showJobs(Session session, String ids, SlurmOptions options) {
        context.caller().awaitTurn();
        ClusterQueries cluster = new ClusterQueries(session, context).withWaitReasons();
        JobSelection selection = new JobSelection(cluster, options);
        List<Job> jobs = ids.isEmpty()
                ? selection.recent(context.time().millis())
                : selection.require(JobSelection.ids(List.of(ids)), true);
        if (!ids.isEmpty() && jobs.size() == 1 && selection.wasRemovedFromArray(jobs.get(0))) {
            throw JobSelection.invalidId(ids);
        }
        if (options.has(ScontrolOption.JSON)) {
            JobJson.printQueue(
                    "scontrol",
                    cluster.clusterName(),
                    selection.records(jobs, true),
                    JobColumns.ofQueue(options, times(), context.time()::millis, uid -> 0),
                    context.out());
            return;
        }
        if (jobs.isEmpty()) {
            if (!ids.isEmpty()) {
                throw JobSelection.invalidId(ids);
            }
            context.out().println("No jobs in the system");
        }
        JobDetails details = new JobDetails(options, times(), context.time().millis());
        List<JobRecord> rows = selection.records(jobs, true);
        printHeading(session, rows.size(), options);
        rows.forEach(row -> print(details.lines(row).stream(), options));
    }

    private void showSteps(String list, SlurmOptions options) {
        StepLookup.prepare(context);
        List<StepId> ids = StepId.all(List.of(list));
        Columns<StepRow> columns = StepRow.columns(times(), context.time()::millis, false);
        connected(session -> {
            ClusterQueries cluster = new ClusterQueries(session, context);
            List<StepRow> steps = new StepLookup(context, session, cluster).running(ids, options);
            if (steps.isEmpty() && !ids.isEmpty()) {
                throw cluster.jobs().find(list.replaceFirst("[.,].*", "")).isEmpty()
                        ? JobSelection.invalidId(list)
                        : CliException.refused("NOT_FOUND: Job step " + list + " not found");
            }
            if (options.has(ScontrolOption.JSON)) {
                printJson(
                        session,
                        "steps",
                        steps.stream().map(step -> step.json(context.time().millis())));
                return;
            }
            if (steps.isEmpty()) {
                context.out().println("No job steps in the system");
            }
            steps.forEach(step -> print(STEP.stream().map(keys -> columns.pairs(keys, step)), options));
        });
    }

    private void showNodes(Session session, String list, SlurmOptions options) {
        Set<String> names = Set.copyOf(SlurmOptions.expandHosts("node", list));
        List<NodeLists.Entry> nodes = NodeLists.including(session, names).stream()
                .filter(entry -> names.isEmpty()
                        || names.contains(entry.node().getName())
                        || names.contains(entry.node().getSpec().getAddress()))
                .toList();
        Set<String> unknown = new TreeSet<>(names);
        for (NodeLists.Entry entry : nodes) {
            unknown.remove(entry.node().getName());
            unknown.remove(entry.node().getSpec().getAddress());
        }
        if (!nodes.isEmpty() || names.isEmpty()) {
            printNodes(session, nodes, options);
        }
        if (!unknown.isEmpty()) {
            throw CliException.refused("NOT_FOUND: Node " + HostRanges.of(List.copyOf(unknown)) + " not found");
        }
    }

    private void printNodes(Session session, List<NodeLists.Entry> nodes, SlurmOptions options) {
        NodeFacts facts =
                new NodeFacts(session, context.environment(), context.time().millis());
        if (options.has(ScontrolOption.JSON)) {
            Columns<NodeRow> columns = NodeColumns.create(times());
            SlurmJson.print(
                    "scontrol",
                    facts.clusterName(),
                    "nodes",
                    nodes.stream().map(node -> NodeJson.ofNode(new NodeRow(node, facts), columns)),
                    context.out());
            return;
        }
        printHeading(session, nodes.size(), options);
        ClusterRecords.nodes(facts, nodes, times()).forEach(lines -> print(lines.stream(), options));
    }

    private void showPartitions(Session session, String named, SlurmOptions options) {
        if (options.has(ScontrolOption.JSON)) {
            List<SlurmJson> found = ClusterJson.partitions(Partitions.of(session), NodeLists.all(session), named);
            printJson(session, "partitions", found.stream());
            return;
        }
        List<List<String>> records = ClusterRecords.partitions(Partitions.of(session), NodeLists.all(session), named);
        printHeading(session, records.size(), options);
        records.forEach(lines -> print(lines.stream(), options));
    }

    private void showReservations(Session session, String named, SlurmOptions options) {
        List<AdvanceReservation> found = session
                .call(SchedulingGrpc.getListReservationsMethod(), ListReservationsRequest.getDefaultInstance())
                .getReservationsList()
                .stream()
                .filter(one -> named.isEmpty() || one.getName().equals(named))
                .toList();
        if (options.has(ScontrolOption.JSON)) {
            printJson(session, "reservations", found.stream().map(ClusterJson::reservation));
            return;
        }
        if (found.isEmpty()) {
            if (!named.isEmpty()) {
                throw CliException.refused("NOT_FOUND: Reservation " + Names.shown(named) + " not found");
            }
            context.out().println("No reservations in the system");
        }
        found.forEach(one ->
                print(ClusterRecords.reservation(one, times(), context.time().millis()).stream(), options));
    }

    private void showLicenses(Session session, String named, SlurmOptions options) {
        GetStatusResponse status = session.status();
        List<License> licenses = License.all(status).stream()
                .filter(license -> named.isEmpty() || license.name().equals(named.replace('@', '.')))
                .toList();
        if (options.has(ScontrolOption.JSON)) {
            SlurmJson.print(
                    "scontrol",
                    ClusterName.of(status::getMeta, context.environment()),
                    "licenses",
                    licenses.stream().map(License::json),
                    context.out());
        } else if (licenses.isEmpty() && !named.isEmpty()) {
            throw CliException.refused("NOT_FOUND: License " + Names.shown(named) + " not found");
        } else if (licenses.isEmpty()) {
            context.out().println("No licenses configured in Slurm.");
        } else {
            licenses.forEach(license -> context.out()
                    .print(String.join(options.has(ScontrolOption.ONELINER) ? " " : "\n    ", license.lines()) + "\n"));
        }
    }

    private void ping(Session session, SlurmOptions options) {
        String leader = session.status().getLeaderId();
        if (options.has(ScontrolOption.JSON)) {
            SlurmJson ping = new SlurmJson()
                    .put("hostname", leader)
                    .put("pinged", "UP")
                    .put("responding", true)
                    .put("mode", "primary")
                    .put("primary", true);
            printJson(session, "pings", Stream.of(ping));
        } else {
            context.out().println("Slurmctld(primary) at " + leader + " is UP");
        }
    }

    private void showConfig(Session session) {
        context.out()
                .println("Configuration data as of " + times().at(context.time().millis(), ""));
        SlurmConfig.of(session.status().getMeta(), context.environment())
                .forEach((key, value) -> context.out().println(String.format(Locale.ROOT, "%-23s = %s", key, value)));
    }

    /** With {@code -v}, this prints when the cluster's state last changed. */
    private void printHeading(Session session, int records, SlurmOptions options) {
        if (options.has(ScontrolOption.VERBOSE) && !options.has(ScontrolOption.QUIET)) {
            ClusterMeta meta = session.status().getMeta();
            Object time = times().at(meta.getTimeMillis() + meta.getWallOffsetMillis(), "Unknown");
            context.out().println("last_update_time=" + time + ", records=" + records);
        }
    }

    private void printJson(Session session, String key, Stream<SlurmJson> records) {
        SlurmJson.print(
                "scontrol",
                ClusterName.of(() -> session.status().getMeta(), context.environment()),
                key,
                records,
                context.out());
    }

    private void print(Stream<String> lines, SlurmOptions options) {
        List<String> escaped = lines.map(Names::printable).toList();
        Verbatim.print(
                context.out(),
                options.has(ScontrolOption.ONELINER)
                        ? String.join(" ", escaped) + "\n"
                        : String.join("\n   ", escaped) + "\n\n");
    }
}
