package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import com.google.protobuf.ByteString;
import io.surestate.agent.cgroup.EnforcementStage;
import io.surestate.agent.core.AgentCore;
import io.surestate.agent.core.AgentIdentity;
import io.surestate.agent.core.BootClock;
import io.surestate.agent.core.PowerCaps;
import io.surestate.agent.core.TelemetrySample;
import io.surestate.agent.device.DeviceSource;
import io.surestate.agent.files.FileSystemStage;
import io.surestate.agent.hooks.AttachJournal;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.TaskArchive;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.launch.TaskExec;
import io.surestate.agent.login.LoginStage;
import io.surestate.agent.net.GrpcAgentLink;
import io.surestate.agent.net.ProcUptime;
import io.surestate.agent.output.ArchiveStreams;
import io.surestate.agent.output.ExecSessions;
import io.surestate.agent.output.LogCopies;
import io.surestate.agent.output.OutputFiles;
import io.surestate.agent.output.OutputStreams;
import io.surestate.agent.output.RunningTasks;
import io.surestate.agent.output.TaskStreams;
import io.surestate.agent.peers.PeersStage;
import io.surestate.agent.probe.NetworkProber;
import io.surestate.agent.probe.ReadinessStage;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.agent.progress.ProgressWatch;
import io.surestate.agent.registry.ImagePulls;
import io.surestate.agent.secret.SecretStore;
import io.surestate.agent.secret.SecretsStage;
import io.surestate.agent.segment.NetworkSegments;
import io.surestate.agent.segment.NetworkStage;
import io.surestate.agent.stage.Prestart;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.agent.stage.TaskStage;
import io.surestate.agent.staging.Staging;
import io.surestate.agent.step.owner.StepServer;
import io.surestate.agent.step.owner.StepsStage;
import io.surestate.agent.supervision.ProcessDriver;
import io.surestate.agent.usage.PackageEnergy;
import io.surestate.agent.usage.TaskProcesses;
import io.surestate.agent.usage.UsageMeter;
import io.surestate.agent.watchdog.ProcessWatchdog;
import io.surestate.api.Names;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.NodeImages;
import io.surestate.client.ClusterClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the agent of a real node. {@link #stages} is the list of what its tasks need. */
final class AgentAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(AgentAssembly.class);
    /** NVLinks, RDMA ports, shared file systems, the checkpoint directory, MPS, images, power caps, reports of deletions, and the use and progress of tasks: each may block a thread. */
    private static final int OTHER_POLLS = 10;

    private static final long CLEANUP_MILLIS = 10_000;

    private final BootClock clock = new ProcUptime(AgentContext.PROC);
    private final AgentContext agent;
    private final AgentThreads threads;
    private final AgentIdentity identity;
    private final ClusterClient client;
    private final StorageAssembly storage;
    private final MonitoringAssembly node;
    private final DriverSettings settings;
    private final Optional<EnforcementStage> enforcement;
    private final ProcessScans scans;
    private final FileSystemStage fileSystems;
    private final Optional<ImagePulls> images;
    private final PowerCaps power;
    private final HooksAssembly hooks;
    private final NetworkSegments segments;
    private final Optional<LoginStage> logins;
    private final TaskExec exec;
    private final StepServer steps;

    private AgentAssembly(AgentContext agent, List<DeviceSource> sources, ProcessScans scans) throws IOException {
        this.scans = scans;
        this.agent = agent;
        this.threads = agent.threads();
        this.identity = agent.newIdentity(
                set(agent.config().nodeName()),
                agent.dataDir().nodeId(agent.random()),
                agent.tls().isPresent() ? agent.dataDir().jobTokenKey() : ByteString.EMPTY);
        Tools tools = DriverAssembly.tools();
        AttachJournal attached = new AttachJournal(agent.data("attachments"));
        Optional<Containers> containers =
                ContainersAssembly.of(agent.config(), tools, agent.dataDir(), threads, scans.table());
        this.images = containers.map(Containers::pulls);
        this.storage = new StorageAssembly(agent);
        this.node = new MonitoringAssembly(agent, sources, attached, containers, storage);
        this.power = PowerAssembly.of(agent, identity, node.devices(), clock);
        this.settings = DriverAssembly.settings(agent, identity, node::spec, tools, containers, storage.hidden());
        this.enforcement = DriverAssembly.enforcement(agent, settings.isolation());
        this.hooks = HooksAssembly.of(agent, attached, settings, node);
        this.fileSystems = new FileSystemStage(
                settings.shares(), agent.dataDir().path(), hooks.prolog().isPresent(), AgentThreads.hooks("mounts", 1));
        this.segments = DriverAssembly.segments(agent, settings);
        this.logins =
                agent.tls().map(tls -> new LoginStage(LoginStage.SOCKET, settings.servers(), tls, threads.commands()));
        this.client = agent.connection().newClient();
        this.exec = new TaskExec(ContainersAssembly.stepImages(agent.config(), settings), scans.table());
        this.steps = StepsAssembly.of(agent, settings, identity, exec, clock);
    }

    /**
     * The process, not started yet.
     *
     * @param scans shared by all agents of this process
     * @param ownWatchdog whether the agent starts its watchdog
     */
    static AgentProcess of(
            AgentConfig config, DataDir dataDir, RandomGenerator random, ProcessScans scans, boolean ownWatchdog)
            throws IOException {
        List<DeviceSource> sources = MonitoringAssembly.sources(config);
        AgentContext agent = AgentContext.of(config, dataDir, random, sources.size() + OTHER_POLLS);
        return new AgentAssembly(agent, sources, scans).process(ownWatchdog);
    }

    /** A task is prepared from the first to the last, and released in reverse. */
    private List<TaskStage> stages(LogCopies logCopies) {
        List<TaskStage> stages = new ArrayList<>();
        enforcement.ifPresent(stages::add);
        stages.add(fileSystems);
        stages.add(logCopies);
        images.ifPresent(stages::add);
        Staging staging = new Staging(client, settings.tasksDir(), threads.commands());
        stages.add(staging);
        stages.addAll(storage.stages(settings, staging));
        stages.add(power);
        node.gpuMemoryStage().ifPresent(stages::add);
        hooks.prolog().ifPresent(stages::add);
        stages.add(hooks.attach());
        stages.add(ImexAssembly.stage(agent, settings));
        stages.add(new NetworkStage(segments, threads.commands()));
        stages.add(new SecretsStage(new SecretStore(identity.nodeId()), threads.commands()));
        stages.add(new PeersStage(settings.tasksDir().resolveSibling("peers"), threads.commands()));
        logins.ifPresent(stages::add);
        stages.add(new StepsStage(steps, settings.tasksDir(), threads.commands()));
        stages.add(new ReadinessStage(new NetworkProber(threads.commands())));
        return stages;
    }

    private AgentProcess process(boolean ownWatchdog) throws IOException {

        ImexAssembly.start(agent, node.devices(), settings);

        UsageMeter usage = usage();
        ProgressWatch progress = ProgressAssembly.of(agent, settings, clock, scans.table(), fileSystems);
        LogCopies logCopies = new LogCopies(settings, InstantSource.system(), AgentThreads.hooks("log-copies", 1));
        List<TaskStage> stages = stages(logCopies);
        LOG.info("Task stages: {}", stages.stream().map(TaskStage::name).toList());
        ProcessDriver driver = new ProcessDriver(
                settings,
                scans,
                new ProcessDriver.Workers(
                        threads.workers(), threads.workers(), threads.housekeeping(), threads.commands()),
                tasks -> usage.measured(progress.follow(tasks)),
                Prestart.of(stages));
        // The driver has installed the helper that these checks use.
        node.watchConditions(settings, fileSystems);
        node.watch("unkillable", driver::unkillable);
        enforcement.ifPresent(stage -> {
            // The first registration has the condition, so that no task is placed before it.
            node.devices().setCondition(Names.CGROUPS_CONDITION, stage.problem());
            node.watch(Names.CGROUPS_CONDITION, stage::problem);
        });
        storage.watchCondition(node);
        TaskRunner runner = new TaskRunner(driver, stages);
        runner.recover();
        RetentionAssembly retention = new RetentionAssembly(agent, settings, driver);
        retention.watchDisks(new TaskProcesses(scans.table(), settings::token), () -> {
            storage.evictDataSets();
            images.ifPresent(ImagePulls::evict);
        });
        retention.reportDeletions(client, identity.nodeName());
        threads.repeat("log-copies", () -> logCopies.update(driver::live), AgentLimits.LOG_COPY_MILLIS);
        threads.repeat("segments", segments::refresh, CLEANUP_MILLIS);
        RunningTasks running = new RunningTasks(driver);
        GrpcAgentLink link = new GrpcAgentLink(client, threads.agent(), clock);
        OutputStreams output =
                new OutputStreams(link::channel, threads.output(), this::outputDirectory, running::contains);
        AgentCore core = new AgentCore(
                identity,
                new AgentCore.Parts(
                        AttestationAssembly.around(
                                agent.connection().around(link), agent.config(), agent.tls(), agent.dataDir(), threads),
                        runner,
                        watchdog(ownWatchdog),
                        new TaskStreams(
                                output,
                                new ExecSessions(link::channel, exec, threads.commands()),
                                new ArchiveStreams(
                                        link::channel,
                                        new TaskArchive(settings),
                                        new OutputFiles(settings, identity.nodeName()),
                                        threads.commands())),
                        () -> node.devices().snapshot().with(storage.dataSetRoom()),
                        telemetry(usage),
                        agent.random(),
                        hooks.health(),
                        () -> images.map(ImagePulls::resolutions).orElse(List.of()),
                        progress),
                0);
        List<AutoCloseable> owned = new ArrayList<>(List.of(client, driver, steps));
        logins.ifPresent(owned::add);
        node.serveMetrics().ifPresent(owned::add);
        return new AgentProcess(threads, clock, List.of(core), running::refresh, output, owned);
    }

    private UsageMeter usage() {
        UsageMeter usage = new UsageMeter(
                scans.table(),
                settings.tasksDir(),
                settings::token,
                node.devices()::telemetry,
                new PackageEnergy(agent.sysfs()),
                settings.isolation()::group,
                storage::usedBytes);
        threads.repeatPoll("usage", () -> usage.sample(clock.nowMillis()), AgentLimits.USAGE_SAMPLE_MILLIS);
        return usage;
    }

    private Supplier<Optional<TelemetrySample>> telemetry(UsageMeter usage) {
        Supplier<Optional<TelemetrySample>> machine = node.telemetry(settings.mps());
        return () -> machine.get()
                .map(sample -> sample.with(usage.live(clock.nowMillis()))
                        .with(images.map(ImagePulls::report).orElseGet(NodeImages::getDefaultInstance))
                        .withDataSets(storage.dataSets())
                        .withCaps(power.enforced()));
    }

    private ProcessWatchdog watchdog(boolean ownWatchdog) throws IOException {
        return new ProcessWatchdog(
                new ProcessWatchdog.Settings(
                        agent.dataDir().watchdog(),
                        settings.tasksDir(),
                        identity.nodeId(),
                        identity.bootId(),
                        scans.table().identify(ProcessHandle.current().pid()).orElseThrow(),
                        ownWatchdog),
                scans.table());
    }

    /** An id from the server is confined to a single path element. */
    private Path outputDirectory(String allocationId) {
        return new TaskDirectory(settings.tasksDir().resolve(TaskDirectory.isId(allocationId) ? allocationId : "none"))
                .output();
    }
}
