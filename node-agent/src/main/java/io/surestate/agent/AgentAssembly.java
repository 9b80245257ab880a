package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import com.google.protobuf.ByteString;
import io.surestate.agent.cgroup.ControlGroups;
import io.surestate.agent.checkpoint.CheckpointMounts;
import io.surestate.agent.core.AgentCore;
import io.surestate.agent.core.AgentIdentity;
import io.surestate.agent.core.BootClock;
import io.surestate.agent.core.NodeHealthService;
import io.surestate.agent.core.NodeSnapshot;
import io.surestate.agent.core.PowerService;
import io.surestate.agent.core.TelemetrySample;
import io.surestate.agent.device.DeviceSource;
import io.surestate.agent.device.DeviceWatch;
import io.surestate.agent.device.MpsDaemon;
import io.surestate.agent.device.NvlinkWatch;
import io.surestate.agent.device.PluginSource;
import io.surestate.agent.device.VendorSources;
import io.surestate.agent.device.XidLog;
import io.surestate.agent.discovery.GpuMemoryNodes;
import io.surestate.agent.discovery.SysfsDevices;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.environment.RdmaAccess;
import io.surestate.agent.fake.FakeNodes;
import io.surestate.agent.fake.FakeTelemetry;
import io.surestate.agent.fake.SimulatedDriver;
import io.surestate.agent.fake.SimulatedPower;
import io.surestate.agent.fake.TaskScript;
import io.surestate.agent.hooks.AttachJournal;
import io.surestate.agent.hooks.PoolHooks;
import io.surestate.agent.host.AccountMapping;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.launch.JobCredentials;
import io.surestate.agent.launch.SandboxPolicy;
import io.surestate.agent.launch.StopGrace;
import io.surestate.agent.launch.TaskArchive;
import io.surestate.agent.launch.TaskExec;
import io.surestate.agent.metrics.MetricsEndpoint;
import io.surestate.agent.net.GrpcAgentLink;
import io.surestate.agent.net.ProcUptime;
import io.surestate.agent.output.ArchiveStreams;
import io.surestate.agent.output.ExecSessions;
import io.surestate.agent.output.OutputStreams;
import io.surestate.agent.output.SimulatedStreams;
import io.surestate.agent.output.TaskStreams;
import io.surestate.agent.power.PowerEnforcer;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.agent.staging.Staging;
import io.surestate.agent.supervision.ProcessDriver;
import io.surestate.agent.telemetry.CertificateCheck;
import io.surestate.agent.telemetry.DiskSpaceCheck;
import io.surestate.agent.telemetry.MachineTelemetry;
import io.surestate.agent.usage.PackageEnergy;
import io.surestate.agent.usage.UsageMeter;
import io.surestate.agent.watchdog.ProcessWatchdog;
import io.surestate.api.HostPort;
import io.surestate.api.Names;
import io.surestate.api.PortRange;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.NodeImages;
import io.surestate.api.v1.NodeSpec;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.daemon.Program;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires an agent process, for a real node or many simulated ones. The only class that creates its services and threads.
 */
final class AgentAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(AgentAssembly.class);
    private static final int FAKE_STREAMS_PER_CONNECTION = 250;
    private static final long FAKE_START_SPREAD_MILLIS = 2_000;
    /** NVLinks, the checkpoint directory, MPS, images, power caps and the use of tasks: each may block a thread. */
    private static final int OTHER_PROBES = 6;

    private static final long DISK_BYTES_MIN = 16L << 20;
    private static final long RETENTION_MILLIS = 10_000;
    private static final long TELEMETRY_MILLIS = 5_000;
    private static final long NVLINK_POLL_MILLIS = 30_000;
    private static final int PROGRAM_OUTPUT_BYTES_MAX = 8 << 20;

    private final AgentConfig config;
    private final Optional<TlsStore> tls;
    private final boolean ownWatchdog;
    private final RandomGenerator random;
    private final ProcessScans scans;
    private final Path proc = Path.of("/proc");
    private final BootClock clock = new ProcUptime(proc);

    /**
     * Begins with a configuration.
     *
     * @param scans shared by all agents of this process
     * @param ownWatchdog whether the agent starts its watchdog
     */
    AgentAssembly(AgentConfig config, ProcessScans scans, boolean ownWatchdog, RandomGenerator random) {
        this.config = config;
        this.tls = Optional.ofNullable(config.tls()).map(TlsStore::ofAgent);
        this.scans = scans;
        this.ownWatchdog = ownWatchdog;
        this.random = random;
    }

    /** Everything of the process, not started yet. */
    AgentProcess assemble(DataDir dataDir) throws IOException {
        if (!set(config.fakeNodes()).isEmpty()) {
            return fakeNodes(dataDir, threads(1));
        }
        List<DeviceSource> sources = sources();
        return realNode(dataDir, sources, threads(sources.size() + OTHER_PROBES));
    }

    private AgentThreads threads(int polls) {
        AgentThreads threads = new AgentThreads(polls);
        tls.ifPresent(store -> {
            LOG.info("TLS enabled: {}", store);
            threads.repeat("tls", store::reload, TlsStore.RELOAD_MILLIS);
        });
        return threads;
    }

    private AgentProcess realNode(DataDir dataDir, List<DeviceSource> sources, AgentThreads threads)
            throws IOException {
        AgentIdentity identity = identity(
                set(config.nodeName()),
                dataDir.nodeId(random),
                tls.isPresent() ? dataDir.jobTokenKey() : ByteString.EMPTY);
        AttachJournal attached = new AttachJournal(dataDir.path().resolve("attachments"));
        Tools tools = tools();
        Optional<Containers> containers = ContainersAssembly.of(config, tools, dataDir, threads);
        DeviceWatch devices = new DeviceWatch(
                MachineSpec.discover(
                        config, proc, hostname(proc), dataDir.path().resolve("own-memory"), attached),
                sources,
                dataDir.path().resolve("devices"),
                ReadinessAssembly.of(config, programBounds(), containers));
        DevicePolling.start(devices, sources, threads);
        PowerService power = PowerAssembly.of(
                config.power(),
                new PowerEnforcer.Host(
                        new Program("nvidia-smi", programBounds()),
                        Path.of(set(config.sysfsRoot())),
                        dataDir.path().resolve("power-limits"),
                        identity.bootId()),
                devices,
                clock,
                threads);
        DiskSpaceCheck diskSpace = new DiskSpaceCheck(dataDir.path(), DISK_BYTES_MIN);
        threads.repeat(
                "disk",
                () -> devices.setCondition(Names.DISK_CONDITION, diskSpace.shortage()),
                AgentLimits.DEVICE_LOOK_MILLIS);
        XidLog xids = new XidLog(new Program("dmesg", programBounds()));
        threads.repeat(
                "kernel-log",
                () -> devices.setFaults(xids.faults(devices.snapshot().spec())),
                AgentLimits.DEVICE_LOOK_MILLIS);
        NvlinkWatch nvlinks = new NvlinkWatch(new Program("nvidia-smi", programBounds()), System::nanoTime);
        threads.repeatPoll(
                "nvlinks",
                () -> devices.setCondition(
                        "nvlink", nvlinks.refresh(devices.snapshot().spec())),
                NVLINK_POLL_MILLIS);
        DriverSettings settings =
                driverSettings(dataDir, identity, () -> devices.snapshot().spec(), tools, containers);
        watchTaskPrerequisites(settings, CheckpointMounts.of(dataDir.path()), devices, threads);
        UsageMeter usage = new UsageMeter(
                proc,
                dataDir.tasks(),
                settings::token,
                devices::telemetry,
                new PackageEnergy(Path.of(set(config.sysfsRoot()))));
        threads.repeatPoll("usage", () -> usage.sample(clock.nowMillis()), AgentLimits.USAGE_SAMPLE_MILLIS);
        ClusterClient client = client();
        ProcessDriver driver = new ProcessDriver(
                settings,
                scans,
                new ProcessDriver.Workers(threads.files(), threads.images(), threads.housekeeping()),
                usage::measured,
                new Staging(client, dataDir.tasks(), threads.commands()));
        threads.repeat("retention", () -> driver.expire(Instant.now()), RETENTION_MILLIS);
        ProcessWatchdog watchdog = new ProcessWatchdog(
                new ProcessWatchdog.Settings(
                        dataDir.watchdog(),
                        dataDir.tasks(),
                        identity.nodeId(),
                        identity.bootId(),
                        scans.table().identify(ProcessHandle.current().pid()).orElseThrow(),
                        ownWatchdog),
                scans.table());
        PoolHooks pools = HooksAssembly.pools(
                set(config.hooks()),
                identity.nodeName(),
                attached,
                settings,
                () -> devices.snapshot().spec(),
                driver);
        threads.repeat("detach", () -> devices.setCondition("detach", pools.problem()), AgentLimits.DEVICE_LOOK_MILLIS);
        HooksAssembly hooks = HooksAssembly.of(
                set(config.hooks()),
                identity.nodeName(),
                dataDir.path().resolve("hooks"),
                settings,
                () -> devices.snapshot().spec(),
                pools);
        Set<String> running = ConcurrentHashMap.newKeySet();
        OutputStreams output = new OutputStreams(
                client,
                threads.output(),
                id -> dataDir.tasks().resolve(plain(id)).resolve("out"),
                running::contains);
        AgentCore core = new AgentCore(
                identity,
                new AgentCore.Parts(
                        AttestationAssembly.around(
                                new GrpcAgentLink(client, threads.agent(), clock), config, tls, dataDir, threads),
                        hooks.driver(),
                        watchdog,
                        new TaskStreams(
                                output,
                                new ExecSessions(client, new TaskExec(settings, scans.table()), threads.commands()),
                                new ArchiveStreams(client, new TaskArchive(settings), threads.commands())),
                        devices::snapshot,
                        telemetry(() -> nvlinks.with(readings(devices, settings.mps())), usage, settings, threads),
                        random,
                        hooks.health(),
                        power),
                0);
        Runnable publish = () -> {
            Set<String> now = driver.tasks().stream()
                    .filter(task -> !task.ended())
                    .map(KnownTask::allocationId)
                    .collect(Collectors.toSet());
            running.addAll(now);
            running.retainAll(now);
        };
        List<AutoCloseable> owned = new ArrayList<>(List.of(client, driver));
        serveMetrics(devices).ifPresent(owned::add);
        tls.ifPresent(store ->
                threads.repeat("certificate", () -> checkCertificate(store, devices), AgentLimits.DEVICE_LOOK_MILLIS));
        return new AgentProcess(threads, clock, List.of(core), publish, output, owned);
    }

    /** A port that is taken must not cost the node its lease. */
    private Optional<MetricsEndpoint> serveMetrics(DeviceWatch devices) {
        return HostPort.parse(set(config.metrics())).flatMap(address -> {
            try {
                return Optional.of(new MetricsEndpoint(
                        address, () -> devices.snapshot().spec(), devices::telemetry, AgentThreads.metrics()));
            } catch (IOException cannotListen) {
                devices.setCondition(
                        "metrics", "cannot listen on " + config.metrics() + ": " + cannotListen.getMessage());
                return Optional.empty();
            }
        });
    }

    private static void checkCertificate(TlsStore store, DeviceWatch devices) {
        store.certificate()
                .ifPresent(own -> devices.setCondition(
                        "certificate",
                        store.reloadProblem()
                                .orElseGet(() -> CertificateCheck.problem(
                                        own.getNotBefore().toInstant(),
                                        own.getNotAfter().toInstant(),
                                        Instant.now()))));
    }

    private static void watchTaskPrerequisites(
            DriverSettings settings, CheckpointMounts mounts, DeviceWatch devices, AgentThreads threads) {
        threads.repeatPoll(
                "checkpoints",
                () -> devices.setCondition("checkpoints", mounts.problem(settings.checkpointDir())),
                AgentLimits.DEVICE_LOOK_MILLIS);
        settings.mps()
                .ifPresent(mps -> threads.repeatPoll(
                        "mps", () -> devices.setCondition("mps", mps.problem()), AgentLimits.DEVICE_LOOK_MILLIS));
    }

    private static List<DeviceTelemetry> readings(DeviceWatch devices, Optional<MpsDaemon> mps) {
        return mps.map(daemon ->
                        daemon.annotate(devices.telemetry(), devices.snapshot().spec()))
                .orElseGet(devices::telemetry);
    }

    private Program.Bounds programBounds() {
        AgentConfig.Discovery how = set(config.discovery());
        return new Program.Bounds(set(how.programPath()), set(how.programLimit()), PROGRAM_OUTPUT_BYTES_MAX);
    }

    private List<DeviceSource> sources() {
        Program.Bounds bounds = programBounds();
        Path sysfs = Path.of(set(config.sysfsRoot()));
        List<DeviceSource> sources = new ArrayList<>(VendorSources.all(bounds, new SysfsDevices(proc, sysfs)));
        for (String plugin : set(set(config.discovery()).plugins())) {
            Path path = Path.of(plugin);
            sources.add(new PluginSource("plugin-" + path.getFileName(), path, bounds));
        }
        return sources;
    }

    /** Read on a thread that may be slow. */
    private Supplier<Optional<TelemetrySample>> telemetry(
            Supplier<List<DeviceTelemetry>> devices, UsageMeter usage, DriverSettings settings, AgentThreads threads) {
        MachineTelemetry machine = new MachineTelemetry(System::nanoTime, devices, Path.of(set(config.sysfsRoot())));
        threads.repeat("telemetry", machine::refresh, TELEMETRY_MILLIS);
        Supplier<NodeImages> images = settings.containers()
                .<Supplier<NodeImages>>map(containers -> containers.pulls()::report)
                .orElse(NodeImages::getDefaultInstance);
        return () -> machine.newest()
                .map(sample -> sample.with(usage.live(clock.nowMillis())).with(images.get()));
    }

    private static Tools tools() {
        Tools found = Tools.find();
        if (!found.missing().isEmpty()) {
            throw new IllegalStateException(
                    "programs missing: " + String.join(", ", found.missing())
                            + " (expected: in the system's program directories; Debian: coreutils, util-linux, grep, perl-base)");
        }
        return found;
    }

    private DriverSettings driverSettings(
            DataDir dataDir,
            AgentIdentity identity,
            Supplier<NodeSpec> node,
            Tools found,
            Optional<Containers> containers)
            throws IOException {
        AgentConfig.Drivers drivers = set(config.drivers());
        Accounts accounts = new Accounts(set(drivers.user()), set(drivers.users()));
        if (!found.privileged()
                && (!accounts.ordinary().isEmpty() || !accounts.allowed().isEmpty())) {
            throw new IllegalStateException(
                    "drivers.user, drivers.users: " + accounts.ordinary() + " "
                            + String.join(", ", accounts.allowed())
                            + " (expected: none, as the agent does not run as root or setpriv and unshare of util-linux are missing)");
        }
        return new DriverSettings(
                dataDir.tasks(),
                dataDir.path().resolve("lib"),
                Path.of(set(config.checkpointDir())).toAbsolutePath(),
                identity.nodeId(),
                identity.bootId(),
                identity.incarnation(),
                System.getProperty("user.home"),
                new StopGrace(
                        set(config.stopGrace()).toMillis(),
                        set(config.stopGraceMax()).toMillis()),
                new Tools(found.missing(), found.taskset() && set(drivers.pinCores()), found.privileged()),
                accounts,
                sandboxPolicy(drivers, found, identity),
                isolation(drivers, identity.nodeId(), node),
                containers,
                Optional.of(set(drivers.mpsPipeDirectory()))
                        .filter(pipes -> !pipes.isEmpty())
                        .map(pipes -> new MpsDaemon(Path.of(pipes), proc, programBounds())),
                PortRange.parse("masterPorts", set(config.masterPorts())),
                set(config.servers()),
                set(config.retention()).policy());
    }

    private SandboxPolicy sandboxPolicy(AgentConfig.Drivers drivers, Tools tools, AgentIdentity identity) {
        Optional<TlsFiles> files = Optional.ofNullable(config.tls());
        return new SandboxPolicy(
                new AccountMapping(
                        set(drivers.accounts()),
                        set(drivers.tenantAccounts()),
                        tools.privileged() ? "" : System.getProperty("user.name")),
                set(drivers.isolateJobs()),
                files.map(TlsFiles::key).stream().toList(),
                ContainersAssembly.allowed(drivers.mounts()).roots(),
                files.map(own -> new JobCredentials(identity.jobTokenKey(), own.ca())));
    }

    private Isolation isolation(AgentConfig.Drivers drivers, String nodeId, Supplier<NodeSpec> node)
            throws IOException {
        Optional<ControlGroups> groups = Optional.empty();
        if (set(drivers.controlGroups()) != AgentConfig.UseControlGroups.OFF) {
            try {
                groups = Optional.of(ControlGroups.open(proc, set(drivers.controlGroupParent()), nodeId));
                LOG.info("Using cgroups {}", groups.get().version());
            } catch (IOException e) {
                if (set(drivers.controlGroups()) == AgentConfig.UseControlGroups.REQUIRED) {
                    throw new IOException("drivers.controlGroups: REQUIRED, but " + e.getMessage(), e);
                }
                LOG.warn("Cgroups unavailable, resource limits are not enforced: {}", e.toString());
            }
        }
        return new Isolation(
                groups,
                node,
                set(drivers.processesMax()),
                RdmaAccess.of(set(drivers.rdma())),
                new GpuMemoryNodes(proc));
    }

    private AgentProcess fakeNodes(DataDir dataDir, AgentThreads threads) throws IOException {
        FakeNodes.Count count = FakeNodes.Count.parse(set(config.fakeNodes()));
        String prefix = dataDir.nodeId(random).substring(0, 24);
        // No watchdog shares their clock, and thousands of nodes would spend most of their time reading /proc/uptime.
        long offsetMillis = clock.nowMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        BootClock monotonic = () -> offsetMillis + TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        List<AgentCore> cores = new ArrayList<>();
        List<ClusterClient> clients = new ArrayList<>();
        OutputStreams output = new OutputStreams(
                client(clients), threads.output(), id -> dataDir.path().resolve("no-output"), id -> false);
        ClusterClient client = clients.get(0);
        for (int number = 0; number < count.nodes(); number++) {
            if (number % FAKE_STREAMS_PER_CONNECTION == 0) {
                client = client(clients);
            }
            int fake = number;
            AgentIdentity identity =
                    identity(FakeNodes.name(number), prefix + String.format("%08x", number), ByteString.EMPTY);
            NodeSnapshot snapshot = NodeSnapshot.of(FakeNodes.spec(number, count.devices()));
            SimulatedDriver driver = new SimulatedDriver(TaskScript.fromEnvironment());
            cores.add(new AgentCore(
                    identity,
                    new AgentCore.Parts(
                            new GrpcAgentLink(client, threads.agent(), monotonic),
                            driver,
                            FakeNodes.watchdog(),
                            new SimulatedStreams(output, client),
                            () -> snapshot,
                            () -> Optional.of(FakeTelemetry.of(fake, count.devices(), monotonic.nowMillis())
                                    .with(driver.usage())),
                            random,
                            NodeHealthService.NONE,
                            new SimulatedPower()),
                    monotonic.nowMillis() + random.nextLong(FAKE_START_SPREAD_MILLIS)));
        }
        return new AgentProcess(threads, monotonic, cores, () -> {}, output, List.copyOf(clients));
    }

    private AgentIdentity identity(String nodeName, String nodeId, ByteString jobTokenKey) throws IOException {
        return new AgentIdentity(
                set(config.clusterId()),
                nodeName,
                nodeId,
                Files.readString(proc.resolve("sys/kernel/random/boot_id")).strip(),
                String.format("%016x", random.nextLong()),
                Version.current(),
                jobTokenKey);
    }

    private ClusterClient client(List<ClusterClient> all) {
        ClusterClient client = client();
        all.add(client);
        return client;
    }

    private ClusterClient client() {
        List<Endpoint> servers =
                set(config.servers()).stream().map(Endpoint::parse).toList();
        return new ClusterClient(servers, random, tls.map(Credentials::tls).orElseGet(Credentials::plaintext));
    }

    /** Confines an id from the server to a single path element. */
    private static String plain(String allocationId) {
        return allocationId.matches("[A-Za-z0-9-]{1,64}") ? allocationId : "none";
    }

    /** In lower case, as node names are. */
    static String hostname(Path proc) {
        try {
            return Files.readString(proc.resolve("sys/kernel/hostname")).strip().toLowerCase(Locale.ROOT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
