package io.surestate.cli;

import io.surestate.cli.access.Audit;
import io.surestate.cli.access.TokenCreate;
import io.surestate.cli.access.TokenList;
import io.surestate.cli.access.TokenRevoke;
import io.surestate.cli.access.UserRemove;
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
import io.surestate.cli.consumables.ConsumablesList;
import io.surestate.cli.consumables.ConsumablesRemove;
import io.surestate.cli.consumables.ConsumablesSet;
import io.surestate.cli.dev.Dev;
import io.surestate.cli.doctor.Doctor;
import io.surestate.cli.forecast.ForecastShow;
import io.surestate.cli.job.JobEvents;
import io.surestate.cli.job.JobGet;
import io.surestate.cli.job.JobList;
import io.surestate.cli.job.JobTop;
import io.surestate.cli.job.change.JobCancel;
import io.surestate.cli.job.change.JobHold;
import io.surestate.cli.job.change.JobRequeue;
import io.surestate.cli.job.change.JobResize;
import io.surestate.cli.job.change.JobSignal;
import io.surestate.cli.job.change.JobUpdate;
import io.surestate.cli.job.exec.JobExec;
import io.surestate.cli.job.exec.JobPortForward;
import io.surestate.cli.job.follow.JobFetch;
import io.surestate.cli.job.follow.JobLogs;
import io.surestate.cli.job.follow.JobWait;
import io.surestate.cli.job.submit.JobRun;
import io.surestate.cli.job.submit.JobSubmit;
import io.surestate.cli.ledger.AllocList;
import io.surestate.cli.ledger.AllocRelease;
import io.surestate.cli.ledger.Export;
import io.surestate.cli.ledger.HoldConfirm;
import io.surestate.cli.ledger.HoldList;
import io.surestate.cli.ledger.HoldRelease;
import io.surestate.cli.ledger.HoldRenew;
import io.surestate.cli.ledger.LedgerHistory;
import io.surestate.cli.ledger.PlanCommit;
import io.surestate.cli.ledger.PlanHold;
import io.surestate.cli.maintenance.MaintenanceCancel;
import io.surestate.cli.maintenance.MaintenancePause;
import io.surestate.cli.maintenance.MaintenanceResume;
import io.surestate.cli.maintenance.MaintenanceShow;
import io.surestate.cli.maintenance.MaintenanceStart;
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
import io.surestate.cli.resource.ResourceGet;
import io.surestate.cli.rules.RulesList;
import io.surestate.cli.rules.RulesSet;
import io.surestate.cli.secret.SecretDelete;
import io.surestate.cli.secret.SecretList;
import io.surestate.cli.secret.SecretReencrypt;
import io.surestate.cli.secret.SecretSet;
import io.surestate.cli.service.ServiceEndpointsCommand;
import io.surestate.cli.service.ServiceList;
import io.surestate.cli.service.ServiceLogs;
import io.surestate.cli.service.ServiceRollout;
import io.surestate.cli.service.ServiceScale;
import io.surestate.cli.setup.ClusterEnrol;
import io.surestate.cli.setup.ClusterInit;
import io.surestate.cli.setup.ClusterRenew;
import io.surestate.cli.setup.ClusterRotateCa;
import io.surestate.cli.simulate.Diff;
import io.surestate.cli.simulate.Simulate;
import io.surestate.cli.units.UnitsList;
import io.surestate.cli.units.UnitsRemove;
import io.surestate.cli.units.UnitsSet;
import io.surestate.cli.upgrade.UpgradeCheck;
import io.surestate.cli.usage.Usage;
import io.surestate.cli.watch.WatchChanges;
import io.surestate.command.CliContext;
import io.surestate.command.Version;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Login;
import io.surestate.command.connect.Logout;
import io.surestate.slurm.commands.SlurmCommands;
import io.surestate.slurm.migrate.SlurmImport;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Lists every command by its name, each as a supplier, so that only those that are needed get built.
 *
 * @param whole builds all commands, for completion
 */
record CommandTree(CliContext context, Connection connection, Supplier<CommandLine> whole) {
    /** Returns the commands of the top level. */
    Map<String, Supplier<Object>> commands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("job", () -> new CommandGroup("Submit, inspect and cancel jobs.", jobCommands()));
        commands.put("run", () -> shortcut("run", "run"));
        commands.put("ps", () -> shortcut("ps", "list"));
        commands.put("logs", () -> shortcut("logs", "logs"));
        commands.put("cancel", () -> shortcut("cancel", "cancel"));
        commands.put("queue", () -> new QueueShow(context, connection));
        commands.put("forecast", () -> new ForecastShow(context, connection));
        commands.put("usage", () -> new Usage(context, connection));
        commands.put(
                "service",
                () -> new CommandGroup(
                        "List, scale and roll out services; ssctl apply creates them.", serviceCommands()));
        commands.put("secret", () -> new CommandGroup("Set, list and delete secrets for jobs.", secretCommands()));
        commands.put("apply", () -> new ResourceApply(context, connection));
        commands.put("get", () -> new ResourceGet(context, connection));
        commands.put("diff", () -> new Diff(context, connection));
        commands.put("delete", () -> new ResourceDelete(context, connection));
        commands.put("tenant", () -> new CommandGroup("Manage tenants, their weights and quotas.", tenantCommands()));
        commands.put(
                "reservation", () -> new CommandGroup("Manage advance reservations of nodes.", reservationCommands()));
        commands.put("node", () -> new CommandGroup("List, test, cordon, drain and fence nodes.", nodeCommands()));
        commands.put(
                "maintenance",
                () -> new CommandGroup(
                        "Update nodes or racks a few at a time, as their jobs end.", maintenanceCommands()));
        commands.put("region", () -> new CommandGroup("List and fence peer regions.", regionCommands()));
        commands.put("topology", () -> new CommandGroup("Show or import the hardware topology.", topologyCommands()));
        commands.put("alloc", () -> new CommandGroup("List and release allocations.", allocCommands()));
        commands.put(
                "hold",
                () -> new CommandGroup(
                        "List, renew, confirm and release holds (time-limited reservations).", holdCommands()));
        commands.put("plan", () -> new CommandGroup("Commit or reserve your own placement plan.", planCommands()));
        commands.put(
                "ledger",
                () -> new CommandGroup(
                        "Show the allocation history.",
                        Map.of("history", () -> new LedgerHistory(context, connection))));
        commands.put(
                "request",
                () -> new CommandGroup(
                        "Look up the outcome of a request.", Map.of("get", () -> new RequestGet(context, connection))));
        commands.put("watch", () -> new WatchChanges(context, connection));
        commands.put("units", () -> new CommandGroup("Manage the accelerator performance table.", unitsCommands()));
        commands.put(
                "consumables",
                () -> new CommandGroup(
                        "Manage cluster-wide consumable resources, such as licences.", consumablesCommands()));
        commands.put("rules", () -> new CommandGroup("Manage the placement rules of each job type.", rulesCommands()));
        commands.put(
                "cluster",
                () -> new CommandGroup(
                        "Set up a cluster, show its status and manage its settings.", clusterCommands()));
        commands.put("server", () -> new CommandGroup("List, add and remove servers.", serverCommands()));
        commands.put("status", () -> new Status(context, connection));
        commands.put("doctor", () -> new Doctor(context, connection));
        commands.put(
                "upgrade",
                () -> new CommandGroup(
                        "Prepare an upgrade.", Map.of("check", () -> new UpgradeCheck(context, connection))));
        commands.put("login", () -> new Login(context, connection));
        commands.put("logout", () -> new Logout(context, connection));
        commands.put("whoami", () -> new WhoAmI(context, connection));
        commands.put("token", () -> new CommandGroup("Create, list and revoke bearer tokens.", tokenCommands()));
        commands.put(
                "user",
                () -> new CommandGroup(
                        "Remove a person from the cluster.",
                        Map.of("remove", () -> new UserRemove(context, connection))));
        commands.put("audit", () -> new Audit(context, connection));
        commands.put("backup", () -> new Backup(context, connection));
        commands.put("export", () -> new Export(context, connection));
        commands.put(
                "slurm",
                () -> new CommandGroup(
                        "Run Slurm's commands, such as sbatch and squeue.", SlurmCommands.all(context, connection)));
        commands.put(
                "import",
                () -> new CommandGroup(
                        "Convert the rules of another scheduler.", Map.of("slurm", () -> new SlurmImport(context))));
        commands.put("dev", () -> new Dev(context, connection));
        commands.put("quickstart", () -> new Quickstart(context, connection));
        commands.put("simulate", () -> new Simulate(context, connection));
        commands.put("completion", () -> new Completion(context, whole));
        commands.put("version", () -> new Version(context));
        return commands;
    }

    /** Returns a job command at the top level. */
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

    private Map<String, Supplier<Object>> serviceCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("list", () -> new ServiceList(context, connection));
        commands.put("scale", () -> new ServiceScale(context, connection));
        commands.put("rollout", () -> new ServiceRollout(context, connection));
        commands.put("logs", () -> new ServiceLogs(context, connection));
        commands.put("endpoints", () -> new ServiceEndpointsCommand(context, connection));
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

    private Map<String, Supplier<Object>> maintenanceCommands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("start", () -> new MaintenanceStart(context, connection));
        commands.put("status", () -> new MaintenanceShow(context, connection));
        commands.put("pause", () -> new MaintenancePause(context, connection));
        commands.put("resume", () -> new MaintenanceResume(context, connection));
        commands.put("cancel", () -> new MaintenanceCancel(context, connection));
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
        commands.put("renew", () -> new HoldRenew(context, connection));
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
}
