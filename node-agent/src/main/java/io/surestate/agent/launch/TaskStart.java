package io.surestate.agent.launch;

import io.surestate.agent.batch.BatchFiles;
import io.surestate.agent.batch.RuntimePath;
import io.surestate.agent.cgroup.CgroupLimits;
import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.agent.checkpoint.CheckpointDirectory;
import io.surestate.agent.environment.DomainVariables;
import io.surestate.agent.environment.GrantedDevices;
import io.surestate.agent.environment.HostFiles;
import io.surestate.agent.environment.RankVariables;
import io.surestate.agent.environment.TaskEnvironment;
import io.surestate.agent.environment.VisibleDevices;
import io.surestate.agent.host.Account;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.Tools;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.Prestart;
import io.surestate.api.Names;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.NetworkMode;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import io.surestate.client.discovery.ServerAddresses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares a task's directory, cgroup and environment, and launches it. Stateless; may block. */
public final class TaskStart {
    private static final Logger LOG = LoggerFactory.getLogger(TaskStart.class);

    private final DriverSettings settings;
    private final Prestart prestart;
    private final Spawner spawner;
    private final Path mpiLauncher;
    private final Path stepRuntime;

    /** @param mpiLauncher MPI's remote shell replacement */
    public TaskStart(DriverSettings settings, Prestart prestart, Spawner spawner, Path mpiLauncher, Path stepRuntime) {
        this.settings = settings;
        this.prestart = prestart;
        this.spawner = spawner;
        this.mpiLauncher = mpiLauncher;
        this.stepRuntime = stepRuntime;
    }

    /**
     * Validates a task without I/O on its directories, and without the name service.
     *
     * @throws IllegalArgumentException saying why it could never start
     */
    public void check(DesiredTask task) {
        TaskRef ref = task.getAllocation().getTask();
        TaskGroup group = task.getGroup();
        if (!group.getImageEntrypoint()
                && (group.getCommandCount() == 0 || group.getCommand(0).isEmpty())) {
            throw new IllegalArgumentException(Names.message("command", "", "a program"));
        }
        boolean plain = TaskDirectory.isId(ref.getJobUid())
                && Names.labelProblem("group", ref.getGroup()).isEmpty();
        if (!plain) {
            throw new IllegalArgumentException(
                    Names.message("task", ref.getJobUid() + "/" + ref.getGroup(), "a job's uid and a group's name"));
        }
        String where = task.getCheckpoint().getWhere();
        if (!where.isEmpty() && !where.startsWith("/")) {
            throw new IllegalArgumentException(Names.message("checkpoint.where", where, "an absolute path"));
        }
        boolean nul = group.getCommandList().stream().anyMatch(word -> word.indexOf(0) >= 0)
                || group.getEnvList().stream()
                        .anyMatch(variable -> variable.getValue().indexOf(0) >= 0);
        if (nul) {
            throw new IllegalArgumentException("command or env: contains NUL (expected: text)");
        }
        if (task.getPrincipal().isEmpty()) {
            settings.accounts().check(group.getUser());
        } else {
            Names.subdomainProblem("tenant", task.getTenant()).ifPresent(problem -> {
                throw new IllegalArgumentException(problem);
            });
        }
        if (!group.getImage().isEmpty() && settings.containers().isEmpty()) {
            throw new IllegalArgumentException(Names.message(
                    "image",
                    group.getImage(),
                    "none, as this node's agent has no OCI runtime or does not run as root"));
        }
        if (group.getNetwork() == NetworkMode.NETWORK_MODE_NONE
                && !settings.tools().privileged()) {
            throw new IllegalArgumentException(
                    "network: NONE (expected: HOST, as this node's agent does not run as root)");
        }
    }

    /**
     * Prepares and launches a task.
     *
     * @param givenUp completes if the task ends before its launch
     * @throws IOException if it was not launched
     */
    public void launch(DesiredTask task, TaskAccount found, TaskDirectory directory, CompletableFuture<Void> givenUp)
            throws IOException {
        Optional<CheckpointDirectory> checkpoints = settings.checkpoints(task);
        Optional<Sandbox> sandbox = task.getPrincipal().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Sandbox(settings, task, directory, found.account().orElseThrow()));
        Optional<Account> account = found.account()
                .filter(own -> sandbox.isEmpty() || settings.tools().privileged());
        CheckpointSetup setup = new CheckpointSetup(settings, task, account);
        if (checkpoints.isPresent()) {
            setup.check(checkpoints.get());
        }
        requireWanted(givenUp);
        AscendAccess ascend = AscendAccess.of(task, found, settings);
        GrantedDevices devices = ascend.devices();
        MpsLimits mps = MpsLimits.of(task, devices, account, settings);
        if (sandbox.isPresent()) {
            sandbox.get().prepare(hostFiles(directory));
        } else {
            prepareAnonymous(task, directory, account);
        }
        if (checkpoints.isPresent()) {
            setup.prepare(directory, givenUp);
        }
        if (task.getGang().getMasterPort() == 0
                && task.getGang().getTasks() > 1
                && task.getRank().getGlobal() == 0) {
            LOG.warn("MASTER_PORT of job {} is not reserved: masterPorts is exhausted", task.getJobName());
        }
        Optional<ControlGroup> control = settings.isolation().group(directory.id());
        String deviceFilter = "";
        if (control.isPresent()) {
            CgroupLimits bounds = settings.isolation().bounds(task);
            control.get().create(bounds);
            deviceFilter = control.get().deviceFilter(bounds.denied());
            writeProcsFiles(directory, control.get().procsFiles());
        }
        Launch launch = new Launch(BatchFiles.withoutContainerScript(task, directory.work()), directory.work());
        prestart.run(launch);
        if (task.hasResumeSource() && checkpoints.isPresent()) {
            new ResumeCopy(setup, directory, givenUp).addTo(launch);
        }
        setup.recordFileSystem(checkpoints, directory);
        String home = sandbox.map(own -> own.account().home()).orElse(account.isPresent() ? "" : settings.home());
        String user = account.map(Account::name).orElseGet(() -> System.getProperty("user.name"));
        Map<String, String> defaults = launch.variables();
        defaults.putAll(Map.of("USER", user, "LOGNAME", user));
        LaunchPlan plan = task.getGroup().getImage().isEmpty()
                ? plan(
                        launch,
                        directory,
                        sandbox.isPresent() ? Optional.empty() : account.map(Account::name),
                        control,
                        deviceFilter,
                        launch.withSetupPath(
                                mps.applyTo(environment(task, directory, home, checkpoints, devices, defaults))),
                        sandbox.isPresent() ? sandbox.get().hostFields(mps, launch.volumes()) : List.of())
                : fromImage(launch, directory, checkpoints, devices, mps, sandbox, user, found)
                        .with(copierFields(launch, directory, account, mps, sandbox));
        List<LaunchPlan.Field> ofStages = launch.instructions().stream()
                .map(instruction -> new LaunchPlan.Field(instruction.kind(), instruction.value()))
                .toList();
        requireWanted(givenUp);
        Journal.write(
                directory,
                new Journal.Start(task.toBuilder().clearGang().build(), settings.incarnation(), settings.bootId()),
                plan.with(LaunchOptions.of(task, user, settings.retention()))
                        .with(sandbox.map(Sandbox::account)
                                .or(() -> account)
                                .map(own -> LaunchOptions.of(task, own))
                                .orElse(List.of()))
                        .with(ascend.fields())
                        .with(List.of(new LaunchPlan.Field(Journal.RUNTIME, String.valueOf(stepRuntime.getFileName()))))
                        .with(ofStages));
        DurableFiles.sync(settings.tasksDir());
        spawner.launch(directory, settings.incarnation());
    }

    /** A start that has hung may go on long after its task was stopped and its directory removed. */
    private static void requireWanted(CompletableFuture<Void> givenUp) throws IOException {
        if (givenUp.isDone()) {
            throw new IOException("the task was stopped");
        }
    }

    private void prepareAnonymous(DesiredTask task, TaskDirectory directory, Optional<Account> account)
            throws IOException {
        directory.make();
        if (task.hasGang()) {
            hostFiles(directory).write(task.getGang());
            if (settings.sandbox().credentials().isPresent()) {
                settings.sandbox()
                        .credentials()
                        .get()
                        .writeCa(hostFiles(directory).directory());
            }
        }
        if (account.isPresent()) {
            account.get().own(directory.work());
        }
    }

    private LaunchPlan plan(
            Launch launch,
            TaskDirectory directory,
            Optional<String> account,
            Optional<ControlGroup> control,
            String deviceFilter,
            Map<String, String> environment,
            List<LaunchPlan.Field> sandbox)
            throws IOException {
        DesiredTask task = launch.task();
        TaskGroup group = task.getGroup();
        return new LaunchPlan(
                control.map(ControlGroup::procsFiles).orElse(List.of()),
                deviceFilter,
                group.getWorkingDir().isEmpty() ? directory.work() : Path.of(group.getWorkingDir()),
                control.isPresent() ? new TreeSet<>() : pinned(task),
                account,
                group.getNetwork() == NetworkMode.NETWORK_MODE_NONE,
                environment,
                launch.withPrologue(BatchFiles.prepare(task, environment, directory.work())),
                sandbox);
    }

    /** The runtime itself runs as the agent does, outside of the task's control group, in which it makes one of its own. */
    private LaunchPlan fromImage(
            Launch launch,
            TaskDirectory directory,
            Optional<CheckpointDirectory> checkpoints,
            GrantedDevices devices,
            MpsLimits mps,
            Optional<Sandbox> sandbox,
            String user,
            TaskAccount found)
            throws IOException {
        DesiredTask task = launch.task();
        List<Path> directories = new ArrayList<>(List.of(directory.work()));
        checkpoints.ifPresent(published -> directories.add(published.path()));
        directories.addAll(mps.mounts());
        directories.addAll(launch.volumes());
        PinnedSources pins = sandbox.isPresent()
                ? sandbox.get().containerSources(launch.volumes())
                : PinnedSources.anonymous(
                        directory, found.account(), settings.shares().helpers());
        Accounts.Numbers account = Accounts.Numbers.of(directory.work());
        List<String> command = settings.containers()
                .orElseThrow()
                .prepare(
                        task,
                        directory,
                        new ContainerBundle.Start(
                                user,
                                found.groupName(),
                                account,
                                (group, image) -> mps.applyTo(environment(
                                        task.toBuilder().setGroup(group).build(),
                                        directory,
                                        directory.work().toString(),
                                        checkpoints,
                                        devices,
                                        image)),
                                directories,
                                devices,
                                settings.isolation().containerCgroup(task),
                                pins,
                                launch));
        return new LaunchPlan(
                List.of(),
                "",
                directory.bundle(),
                new TreeSet<>(),
                Optional.empty(),
                false,
                Map.of("PATH", Tools.PATH, ProcessTable.TOKEN, settings.token(task)),
                command,
                pins.fields());
    }

    /** The launcher of a container stays root, so its output files are written by a process like a task without an image. */
    private List<LaunchPlan.Field> copierFields(
            Launch launch, TaskDirectory directory, Optional<Account> account, MpsLimits mps, Optional<Sandbox> sandbox)
            throws IOException {
        TaskGroup group = launch.task().getGroup();
        if (group.getOutput().isEmpty() && group.getError().isEmpty()) {
            return List.of();
        }
        List<LaunchPlan.Field> fields = new ArrayList<>();
        fields.add(new LaunchPlan.Field("folder", directory.work().toString()));
        if (!group.getSubmitDir().isEmpty()) {
            fields.add(new LaunchPlan.Field("submit", group.getSubmitDir()));
        }
        if (sandbox.isPresent()) {
            fields.addAll(sandbox.get().hostFields(mps, launch.volumes()));
        } else {
            account.ifPresent(own ->
                    fields.addAll(List.of(new LaunchPlan.Field("account", own.name()), LaunchOptions.group(own))));
        }
        return fields.stream()
                .map(field -> new LaunchPlan.Field("copier", field.kind() + " " + field.value()))
                .toList();
    }

    /** Precedence, lowest first: node, defaults of the image or account, user, reserved variables. */
    private Map<String, String> environment(
            DesiredTask task,
            TaskDirectory directory,
            String home,
            Optional<CheckpointDirectory> checkpoints,
            GrantedDevices devices,
            Map<String, String> defaults) {
        Map<String, String> usual = new LinkedHashMap<>(RankVariables.of(task, settings.masterPorts()));
        if (!devices.devices().isEmpty()) {
            usual.replace("SLURM_JOB_GPUS", devices.ordinals());
        }
        usual.putAll(VisibleDevices.indexes(devices));
        usual.put("SSCTL_SERVER", String.join(",", settings.servers().get()));
        usual.put(
                ServerAddresses.FILE_VARIABLE,
                settings.scriptsDir().resolve(DriverSettings.SERVERS_FILE).toString());
        if (task.hasGang()) {
            usual.putAll(hostFiles(directory).variables());
            usual.putAll(hostFiles(directory).rankTableVariables(task));
        }
        usual.putAll(DomainVariables.of(task, settings.isolation().domains()));
        if (task.getEndsOnStall()) {
            // Python holds back what it prints to a pipe, which would look like a stall.
            usual.put("PYTHONUNBUFFERED", "1");
        }
        usual.putAll(defaults);
        Map<String, String> environment =
                TaskEnvironment.of(task, settings.token(task), home, checkpoints, devices, usual);
        environment.put(
                "SURESTATE_STOP_GRACE_MILLIS",
                Long.toString(settings.stopGrace().millisFor(task)));
        environment.put("SURESTATE_PROGRESS_FILE", directory.progressFile().toString());
        if (task.getEndsOnStall()) {
            environment.put(StepProtocol.WATCH_VARIABLE, directory.watchFile("").toString());
        }
        List<Integer> expansion = settings.isolation().expansionNodes(task);
        if (!expansion.isEmpty()) {
            environment.put(
                    "SURESTATE_EXPANSION_MEMORY_NUMA_NODES",
                    expansion.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        if (task.hasGang()) {
            environment.put("SURESTATE_HOSTFILE", hostFiles(directory).hostFile());
            if (task.getGroup().getImage().isEmpty()) {
                environment.put(
                        "PATH", RuntimePath.addToPath(environment.getOrDefault("PATH", Tools.PATH), stepRuntime));
            }
        }
        return environment;
    }

    private HostFiles hostFiles(TaskDirectory directory) {
        return HostFiles.in(directory.work(), mpiLauncher);
    }

    private NavigableSet<Integer> pinned(DesiredTask task) {
        NavigableSet<Integer> cores = new TreeSet<>();
        if (settings.tools().taskset()) {
            task.getAllocation().getClaim().getCoresList().stream()
                    .map(CoreShare::getCoreId)
                    .forEach(cores::add);
        }
        return cores;
    }

    /** For the watchdog, which must find everything of the task without the agent. */
    private static void writeProcsFiles(TaskDirectory directory, List<Path> procsFiles) throws IOException {
        String text = procsFiles.stream().map(procsFile -> procsFile + "\n").collect(Collectors.joining());
        Files.writeString(directory.procsFiles(), text, StandardCharsets.UTF_8);
    }
}
