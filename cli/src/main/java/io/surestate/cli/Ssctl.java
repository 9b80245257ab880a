package io.surestate.cli;

import io.surestate.cli.access.Audit;
import io.surestate.cli.access.TokenCreate;
import io.surestate.cli.access.TokenList;
import io.surestate.cli.access.TokenRevoke;
import io.surestate.cli.access.WhoAmI;
import io.surestate.cli.cluster.Backup;
import io.surestate.cli.cluster.FeatureLevel;
import io.surestate.cli.cluster.Freeze;
import io.surestate.cli.cluster.History;
import io.surestate.cli.cluster.ServerAdd;
import io.surestate.cli.cluster.ServerList;
import io.surestate.cli.cluster.ServerRemove;
import io.surestate.cli.cluster.Status;
import io.surestate.cli.cluster.Unfreeze;
import io.surestate.cli.completion.Completion;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Login;
import io.surestate.cli.connect.Logout;
import io.surestate.cli.consumables.ConsumablesList;
import io.surestate.cli.consumables.ConsumablesRemove;
import io.surestate.cli.consumables.ConsumablesSet;
import io.surestate.cli.dev.Dev;
import io.surestate.cli.doctor.Doctor;
import io.surestate.cli.forecast.ForecastShow;
import io.surestate.cli.job.JobCancel;
import io.surestate.cli.job.JobEvents;
import io.surestate.cli.job.JobExec;
import io.surestate.cli.job.JobFetch;
import io.surestate.cli.job.JobGet;
import io.surestate.cli.job.JobHold;
import io.surestate.cli.job.JobList;
import io.surestate.cli.job.JobLogs;
import io.surestate.cli.job.JobPortForward;
import io.surestate.cli.job.JobRequeue;
import io.surestate.cli.job.JobResize;
import io.surestate.cli.job.JobRun;
import io.surestate.cli.job.JobSignal;
import io.surestate.cli.job.JobSubmit;
import io.surestate.cli.job.JobTop;
import io.surestate.cli.job.JobUpdate;
import io.surestate.cli.job.JobWait;
import io.surestate.cli.ledger.AllocList;
import io.surestate.cli.ledger.AllocRelease;
import io.surestate.cli.ledger.Export;
import io.surestate.cli.ledger.HoldConfirm;
import io.surestate.cli.ledger.HoldList;
import io.surestate.cli.ledger.HoldRelease;
import io.surestate.cli.ledger.LedgerHistory;
import io.surestate.cli.ledger.PlanCommit;
import io.surestate.cli.ledger.PlanHold;
import io.surestate.cli.node.NodeCordon;
import io.surestate.cli.node.NodeDrain;
import io.surestate.cli.node.NodeFence;
import io.surestate.cli.node.NodeGet;
import io.surestate.cli.node.NodeLabel;
import io.surestate.cli.node.NodeList;
import io.surestate.cli.node.NodeRegister;
import io.surestate.cli.node.NodeRemove;
import io.surestate.cli.node.NodeTop;
import io.surestate.cli.node.NodeUncordon;
import io.surestate.cli.node.NodeUndrain;
import io.surestate.cli.node.TopologyImport;
import io.surestate.cli.node.TopologyShow;
import io.surestate.cli.nodetest.NodeTestCommand;
import io.surestate.cli.queue.JobExplain;
import io.surestate.cli.queue.QueueSettingsCommand;
import io.surestate.cli.queue.QueueShow;
import io.surestate.cli.queue.ReservationCreate;
import io.surestate.cli.queue.ReservationDelete;
import io.surestate.cli.queue.ReservationList;
import io.surestate.cli.queue.TenantDelete;
import io.surestate.cli.queue.TenantGet;
import io.surestate.cli.queue.TenantList;
import io.surestate.cli.queue.TenantPut;
import io.surestate.cli.quickstart.Quickstart;
import io.surestate.cli.region.RegionFence;
import io.surestate.cli.region.RegionList;
import io.surestate.cli.request.RequestGet;
import io.surestate.cli.resource.ResourceApply;
import io.surestate.cli.resource.ResourceDelete;
import io.surestate.cli.resource.ResourceDiffCommand;
import io.surestate.cli.resource.ResourceGet;
import io.surestate.cli.rules.RulesList;
import io.surestate.cli.rules.RulesSet;
import io.surestate.cli.secret.SecretDelete;
import io.surestate.cli.secret.SecretList;
import io.surestate.cli.secret.SecretReencrypt;
import io.surestate.cli.secret.SecretSet;
import io.surestate.cli.setup.ClusterEnrol;
import io.surestate.cli.setup.ClusterInit;
import io.surestate.cli.setup.ClusterRenew;
import io.surestate.cli.setup.ClusterRotateCa;
import io.surestate.cli.simulate.Simulate;
import io.surestate.cli.slurm.SlurmCommand;
import io.surestate.cli.units.UnitsList;
import io.surestate.cli.units.UnitsRemove;
import io.surestate.cli.units.UnitsSet;
import io.surestate.cli.upgrade.UpgradeCheck;
import io.surestate.cli.usage.Usage;
import io.surestate.cli.watch.WatchChanges;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Builds and runs the command tree. Only commands named in the arguments are built, because building all takes longer
 * than most commands run; without a match all are built, for help and suggestions. Not thread-safe.
 */
public final class Ssctl {
    /** Released names and other spellings of commands, mapped to the current names. They work but are hidden. */
    private static final Map<String, String> ALIASES = Map.of("countables", "consumables", "enroll", "enrol");

    private final CliContext context;
    private final Connection connection;

    public Ssctl(CliContext context) {
        this.context = context;
        this.connection = new Connection(context);
    }

    /** Runs one command line and returns the exit code. */
    public int run(String... args) {
        List<String> words = Arrays.asList(args);
        if (!words.isEmpty() && words.get(0).equals("help")) {
            return run(
                    Stream.concat(words.stream().skip(1), Stream.of("--help")).toArray(String[]::new));
        }
        return commandLine(Set.copyOf(words)).execute(args);
    }

    /** Builds the full command tree. */
    public CommandLine whole() {
        return commandLine(Set.of());
    }

    private CommandLine commandLine(Set<String> words) {
        Map<String, Supplier<Object>> visible = commands();

        CommandLine root = group(new Root(connection, visible.keySet()), visible, words);
        ErrorHandler failures = new ErrorHandler(context.err());
        return root.setExecutionExceptionHandler(failures)
                .setParameterExceptionHandler(failures)
                .setCaseInsensitiveEnumValuesAllowed(true)
                // The arguments of a Slurm script are its own.
                .setExpandAtFiles(!words.contains("slurm") || Collections.disjoint(words, Set.of("sbatch", "srun")))
                .setOut(writer(context.out()))
                .setErr(writer(context.err()));
    }

    private static PrintWriter writer(PrintStream stream) {
        return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), true);
    }

    private Map<String, Supplier<Object>> commands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("job", () -> new Group("Submit, inspect and cancel jobs.", jobCommands()));
        commands.put("run", () -> shortcut("run", "run"));
        commands.put("ps", () -> shortcut("ps", "list"));
        commands.put("logs", () -> shortcut("logs", "logs"));
        commands.put("cancel", () -> shortcut("cancel", "cancel"));
        commands.put("queue", () -> new QueueShow(context, connection));
        commands.put("forecast", () -> new ForecastShow(context, connection));
        commands.put("usage", () -> new Usage(context, connection));
        commands.put("secret", () -> new Group("Set, list and delete secrets for jobs.", secretCommands()));
        commands.put("apply", () -> new ResourceApply(context, connection));
        commands.put("get", () -> new ResourceGet(context, connection));
        commands.put("diff", () -> new ResourceDiffCommand(context, connection));
        commands.put("delete", () -> new ResourceDelete(context, connection));
        commands.put("tenant", () -> new Group("Manage tenants, their weights and quotas.", tenantCommands()));
        commands.put("reservation", () -> new Group("Manage advance reservations of nodes.", reservationCommands()));
        commands.put("node", () -> new Group("List, cordon, drain and fence nodes.", nodeCommands()));
        commands.put("region", () -> new Group("List and fence peer regions.", regionCommands()));
        commands.put("topology", () -> new Group("Show or import the hardware topology.", topologyCommands()));
        commands.put("alloc", () -> new Group("List and release allocations.", allocCommands()));
        commands.put(
                "hold",
                () -> new Group("List, confirm and release holds (time-limited reservations).", holdCommands()));
        commands.put("plan", () -> new Group("Commit or reserve your own placement plan.", planCommands()));
        commands.put(
                "ledger",
                () -> new Group(
                        "Show the allocation history.",
                        Map.of("history", () -> new LedgerHistory(context, connection))));
        commands.put(
                "request",
                () -> new Group(
                        "Look up the outcome of a request.", Map.of("get", () -> new RequestGet(context, connection))));
        commands.put("watch", () -> new WatchChanges(context, connection));
        commands.put("units", () -> new Group("Manage the accelerator performance table.", unitsCommands()));
        commands.put(
                "consumables",
                () -> new Group("Manage cluster-wide consumable resources, such as licences.", consumablesCommands()));
        commands.put("rules", () -> new Group("Manage the placement rules of each job type.", rulesCommands()));
        commands.put(
                "cluster",
                () -> new Group("Set up a cluster, show its status and manage its settings.", clusterCommands()));
        commands.put("server", () -> new Group("List, add and remove servers.", serverCommands()));
        commands.put("status", () -> new Status(context, connection));
        commands.put("doctor", () -> new Doctor(context, connection));
        commands.put(
                "upgrade",
                () -> new Group("Prepare an upgrade.", Map.of("check", () -> new UpgradeCheck(context, connection))));
        commands.put("login", () -> new Login(context, connection));
        commands.put("logout", () -> new Logout(context, connection));
        commands.put("whoami", () -> new WhoAmI(context, connection));
        commands.put("token", () -> new Group("Create, list and revoke bearer tokens.", tokenCommands()));
        commands.put("audit", () -> new Audit(context, connection));
        commands.put("backup", () -> new Backup(context, connection));
        commands.put("export", () -> new Export(context, connection));
        commands.put(
                "slurm",
                () -> new Group(
                        "Run Slurm's commands, such as sbatch and squeue.", SlurmCommand.all(context, connection)));
        commands.put("dev", () -> new Dev(context, connection));
        commands.put("quickstart", () -> new Quickstart(context, connection));
        commands.put("simulate", () -> new Simulate(context, connection));
        commands.put("completion", () -> new Completion(context, this::whole));
        commands.put("version", () -> new Version(context));
        return commands;
    }

    /** A job command at the top level. */
    private CommandSpec shortcut(String name, String jobCommand) {
        CommandSpec spec = CommandSpec.forAnnotatedObject(
                Objects.requireNonNull(jobCommands().get(jobCommand)).get());
        String full = "ssctl job " + jobCommand;
        spec.usageMessage()
                .description("Same as " + full + ".")
                .footer(Stream.of(spec.usageMessage().footer())
                        .map(line -> line.replace(full, "ssctl " + name))
                        .toArray(String[]::new));
        return spec;
    }

    private Map<String, Supplier<Object>> jobCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("submit", () -> new JobSubmit(context, connection));
        commands.put("run", () -> new JobRun(context, connection));
        commands.put("list", () -> new JobList(context, connection));
        commands.put("get", () -> new JobGet(context, connection));
        commands.put("top", () -> new JobTop(context, connection));
        commands.put("explain", () -> new JobExplain(context, connection));
        commands.put("wait", () -> new JobWait(context, connection));
        commands.put("cancel", () -> new JobCancel(context, connection));
        commands.put("hold", () -> new JobHold.Hold(context, connection));
        commands.put("release", () -> new JobHold.Release(context, connection));
        commands.put("update", () -> new JobUpdate(context, connection));
        commands.put("requeue", () -> new JobRequeue(context, connection));
        commands.put("signal", () -> new JobSignal(context, connection));
        commands.put("resize", () -> new JobResize(context, connection));
        commands.put("logs", () -> new JobLogs(context, connection));
        commands.put("fetch", () -> new JobFetch(context, connection));
        commands.put("exec", () -> new JobExec(context, connection));
        commands.put("port-forward", () -> new JobPortForward(context, connection));
        commands.put("events", () -> new JobEvents(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> regionCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new RegionList(context, connection));
        commands.put("fence", () -> new RegionFence(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> secretCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("set", () -> new SecretSet(context, connection));
        commands.put("list", () -> new SecretList(context, connection));
        commands.put("delete", () -> new SecretDelete(context, connection));
        commands.put("reencrypt", () -> new SecretReencrypt(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> tenantCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("create", () -> new TenantPut.Create(context, connection));
        commands.put("list", () -> new TenantList(context, connection));
        commands.put("get", () -> new TenantGet(context, connection));
        commands.put("set", () -> new TenantPut.Update(context, connection));
        commands.put("delete", () -> new TenantDelete(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> reservationCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("create", () -> new ReservationCreate(context, connection));
        commands.put("list", () -> new ReservationList(context, connection));
        commands.put("delete", () -> new ReservationDelete(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> nodeCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new NodeList(context, connection));
        commands.put("get", () -> new NodeGet(context, connection));
        commands.put("top", () -> new NodeTop(context, connection));
        commands.put("test", () -> new NodeTestCommand(context, connection));
        commands.put("register", () -> new NodeRegister(context, connection));
        commands.put("remove", () -> new NodeRemove(context, connection));
        commands.put("label", () -> new NodeLabel(context, connection));
        commands.put("cordon", () -> new NodeCordon(context, connection));
        commands.put("uncordon", () -> new NodeUncordon(context, connection));
        commands.put("drain", () -> new NodeDrain(context, connection));
        commands.put("undrain", () -> new NodeUndrain(context, connection));
        commands.put("fence", () -> new NodeFence(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> topologyCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("show", () -> new TopologyShow(context, connection));
        commands.put("import", () -> new TopologyImport(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> allocCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new AllocList(context, connection));
        commands.put("release", () -> new AllocRelease(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> holdCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new HoldList(context, connection));
        commands.put("confirm", () -> new HoldConfirm(context, connection));
        commands.put("release", () -> new HoldRelease(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> planCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("commit", () -> new PlanCommit(context, connection));
        commands.put("hold", () -> new PlanHold(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> clusterCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("status", () -> new Status(context, connection));
        commands.put("freeze", () -> new Freeze(context, connection));
        commands.put("unfreeze", () -> new Unfreeze(context, connection));
        commands.put("level", () -> new FeatureLevel(context, connection));
        commands.put("history", () -> new History(context, connection));
        commands.put("queue", () -> new QueueSettingsCommand(context, connection));
        commands.put("init", () -> new ClusterInit(context));
        commands.put("enrol", () -> new ClusterEnrol(context, connection));
        commands.put("renew", () -> new ClusterRenew(context));
        commands.put("rotate-ca", () -> new ClusterRotateCa(context));
        return commands;
    }

    private Map<String, Supplier<Object>> serverCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new ServerList(context, connection));
        commands.put("add", () -> new ServerAdd(context, connection));
        commands.put("remove", () -> new ServerRemove(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> tokenCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("create", () -> new TokenCreate(context, connection));
        commands.put("list", () -> new TokenList(context, connection));
        commands.put("revoke", () -> new TokenRevoke(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> unitsCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("set", () -> new UnitsSet(context, connection));
        commands.put("list", () -> new UnitsList(context, connection));
        commands.put("remove", () -> new UnitsRemove(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> consumablesCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("set", () -> new ConsumablesSet(context, connection));
        commands.put("list", () -> new ConsumablesList(context, connection));
        commands.put("remove", () -> new ConsumablesRemove(context, connection));
        return commands;
    }

    private Map<String, Supplier<Object>> rulesCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("set", () -> new RulesSet(context, connection));
        commands.put("list", () -> new RulesList(context, connection));
        return commands;
    }

    private static CommandLine group(Object holder, Map<String, Supplier<Object>> visible, Set<String> words) {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>(visible);
        ALIASES.forEach(
                (alias, name) -> Optional.ofNullable(visible.get(name)).ifPresent(maker -> commands.put(alias, maker)));
        CommandLine line = new CommandLine(holder);
        Map<String, Supplier<Object>> wanted = commands.entrySet().stream()
                .filter(entry -> words.contains(entry.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        Map<String, Supplier<Object>> built = wanted.isEmpty() ? commands : wanted;
        commands.forEach((name, maker) -> {
            if (built.containsKey(name)) {
                Object command = maker.get();
                CommandLine sub =
                        command instanceof Group group ? group(group, group.commands, words) : new CommandLine(command);
                if (command instanceof Group group) {
                    sub.getCommandSpec().usageMessage().description(group.description);
                }
                sub.getCommandSpec().usageMessage().hidden(ALIASES.containsKey(name));
                line.addSubcommand(name, sub);
            }
        });
        return line;
    }

    private static String missing(Set<String> names) {
        return "COMMAND: missing (expected: " + String.join(", ", names) + ")";
    }

    /** The top-level command. */
    @Command(
            name = "ssctl",
            description = "Manage a Surestate cluster.",
            synopsisSubcommandLabel = "COMMAND",
            footer = {
                "",
                "Exit codes: 0 done, 1 refused, 2 usage, 3 unavailable, 4 outcome unknown.",
                "",
                "Examples:",
                "  ssctl dev                             start a local server and node",
                "  ssctl job run -- echo hello           run a command as a job",
                "  ssctl job submit -f count-up.yaml     submit a job file",
                "  ssctl job list -o json                list active jobs as JSON"
            })
    static final class Root implements Runnable, ParentCommand {
        @Mixin
        private final Connection connection;

        @Spec
        private CommandSpec spec = CommandSpec.create();

        private final Set<String> names;

        Root(Connection connection, Set<String> names) {
            this.connection = connection;
            this.names = names;
        }

        @Override
        public Set<String> names() {
            return names;
        }

        @Override
        public void run() {
            throw new CommandLine.ParameterException(spec.commandLine(), missing(names()));
        }

        Connection connection() {
            return connection;
        }
    }

    /** Groups the subcommands for one kind of resource. */
    @Command(synopsisSubcommandLabel = "COMMAND")
    static final class Group implements Runnable, ParentCommand {
        private final String description;
        private final Map<String, Supplier<Object>> commands;

        @Spec
        private CommandSpec spec = CommandSpec.create();

        Group(String description, Map<String, Supplier<Object>> commands) {
            this.description = description;
            this.commands = commands;
        }

        @Override
        public Set<String> names() {
            return commands.keySet();
        }

        @Override
        public void run() {
            throw new CommandLine.ParameterException(spec.commandLine(), missing(names()));
        }
    }
}
