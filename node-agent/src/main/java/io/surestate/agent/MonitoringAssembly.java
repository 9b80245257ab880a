package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.checkpoint.CheckpointMounts;
import io.surestate.agent.checkpoint.LocalFileSystems;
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
import io.surestate.agent.files.FileSystemStage;
import io.surestate.agent.handover.CleanGpus;
import io.surestate.agent.handover.GpuMemoryStage;
import io.surestate.agent.hooks.AttachJournal;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.metrics.MetricsEndpoint;
import io.surestate.agent.rdma.LateLinks;
import io.surestate.agent.rdma.RdmaWatch;
import io.surestate.agent.stage.TaskStage;
import io.surestate.agent.telemetry.CertificateCheck;
import io.surestate.agent.telemetry.DiskSpaceCheck;
import io.surestate.agent.telemetry.InodeCheck;
import io.surestate.agent.telemetry.MachineTelemetry;
import io.surestate.api.DeviceCondition;
import io.surestate.api.HostPort;
import io.surestate.api.Names;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.node.RdmaConditions;
import io.surestate.api.task.TaskPaths;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.DiskReserve;
import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.DeviceMemory;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires what watches a real node: its devices, its conditions, its telemetry and its metrics endpoint. */
final class MonitoringAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(MonitoringAssembly.class);
    private static final long TELEMETRY_MILLIS = 5_000;
    private static final long NVLINK_POLL_MILLIS = 30_000;

    private final AgentContext agent;
    private final DeviceWatch devices;
    private final NvlinkWatch nvlinks;
    private final RdmaWatch rdma;
    private final LateLinks lateLinks;
    private final DeviceSource nvidia;

    /** Discovers the hardware, and keeps polling it. */
    MonitoringAssembly(
            AgentContext agent,
            List<DeviceSource> sources,
            AttachJournal attached,
            Optional<Containers> containers,
            StorageAssembly storage)
            throws IOException {
        this.agent = agent;
        NodeSpec machine = storage.withDisks(MachineSpec.discover(
                agent.config(), AgentContext.PROC, AgentContext.hostname(), agent.data("own-memory"), attached));
        this.devices = new DeviceWatch(
                containers.isPresent()
                        ? ContainersAssembly.withStepSupport(
                                machine, set(agent.config().containers()))
                        : machine,
                sources,
                agent.data("devices"),
                ReadinessAssembly.of(agent.config(), AgentContext.programBounds(agent.config()), containers));
        this.nvidia = VendorSources.nvidia(sources);
        this.nvlinks = new NvlinkWatch(agent.program("nvidia-smi"), System::nanoTime);
        this.rdma = new RdmaWatch(
                agent.sysfs(),
                agent.data("rdma-ports"),
                set(set(agent.config().discovery()).rdmaPorts()),
                System::nanoTime);
        this.lateLinks = new LateLinks(agent.sysfs());
        DevicePolling.start(devices, sources, agent.threads());
    }

    static List<DeviceSource> sources(AgentConfig config) {
        Program.Bounds bounds = AgentContext.programBounds(config);
        Path sysfs = Path.of(set(config.sysfsRoot()));
        List<DeviceSource> sources =
                new ArrayList<>(VendorSources.all(bounds, new SysfsDevices(AgentContext.PROC, sysfs)));
        for (String plugin : set(set(config.discovery()).plugins())) {
            Path path = Path.of(plugin);
            sources.add(new PluginSource("plugin-" + path.getFileName(), path, bounds));
        }
        return sources;
    }

    DeviceWatch devices() {
        return devices;
    }

    NodeSpec spec() {
        return devices.snapshot().spec();
    }

    /** Returns the stage that hands GPUs on only when they are clean, unless it is turned off. */
    Optional<TaskStage> gpuMemoryStage() {
        CleanGpus policy = set(set(agent.config().drivers()).cleanGpus());
        GpuMemoryStage.Gpus gpus = new GpuMemoryStage.Gpus() {
            @Override
            public Map<Integer, DeviceMemory> memory() {
                return devices.memory();
            }

            @Override
            public Future<?> refresh() {
                return CompletableFuture.runAsync(
                        () -> devices.refresh(nvidia), agent.threads().commands());
            }

            @Override
            public void withhold(Map<Integer, String> reasons) {
                devices.setLeftoverMemory(reasons);
            }
        };
        return policy == CleanGpus.OFF
                ? Optional.empty()
                : Optional.of(new GpuMemoryStage(policy, gpus, agent.data("gpu-memory")));
    }

    /** Starts the checks that raise node conditions. */
    void watchConditions(DriverSettings settings, FileSystemStage fileSystems) throws IOException {
        Path dataDir = agent.dataDir().path();
        DiskSpaceCheck diskSpace = new DiskSpaceCheck(
                dataDir, DiskReserve.closeNodeBelow(dataDir.toFile().getTotalSpace()));
        InodeCheck inodes = new InodeCheck(dataDir);
        watch(Names.DISK_CONDITION, () -> {
            String bytes = diskSpace.shortage();
            return bytes.isEmpty() ? inodes.shortage() : bytes;
        });
        if (new GpuMemoryNodes(AgentContext.PROC, agent.sysfs()).exist()) {
            LOG.warn(
                    "The memory of the GPUs is in NUMA nodes, which the page cache can fill. Load the nvidia module with"
                            + " NVreg_CoherentGPUMemoryMode=driver");
        }
        XidLog xids = new XidLog(agent.program("dmesg"));
        agent.threads()
                .repeat("kernel-log", () -> devices.setFaults(xids.faults(spec())), AgentLimits.DEVICE_LOOK_MILLIS);
        poll("nvlink", () -> nvlinks.refresh(spec()), NVLINK_POLL_MILLIS);
        agent.threads().repeatPoll("rdma", this::pollRdma, AgentLimits.DEVICE_LOOK_MILLIS);
        CheckpointMounts mounts = CheckpointMounts.of(
                agent.dataDir().path(), settings.shares().helpers().asAgent());
        agent.threads()
                .repeatPoll(
                        "file systems",
                        () -> devices.setConditions(TaskPaths.CONDITION_PREFIX, fileSystems.conditions()),
                        AgentLimits.DEVICE_LOOK_MILLIS);
        List<Long> local = LocalFileSystems.read().registered();
        devices.changeMachine(
                machine -> machine.toBuilder().addAllLocalFileSystems(local).build());
        if (settings.shares().checkpointDirAnswers()) {
            // A number that comes later costs a second registration.
            var _ = identifyCheckpointDir(settings, mounts);
        }
        poll("checkpoints", () -> identifyCheckpointDir(settings, mounts), AgentLimits.DEVICE_LOOK_MILLIS);
        settings.mps().ifPresent(mps -> poll("mps", mps::problem, AgentLimits.DEVICE_LOOK_MILLIS));
        agent.tls().ifPresent(store -> watch("certificate", () -> certificateProblem(store)));
    }

    /** Gives the node the number of its {@code checkpointDir}, or else returns why that directory must not be used. */
    private String identifyCheckpointDir(DriverSettings settings, CheckpointMounts mounts) {
        String problem = mounts.problem(settings.checkpointDir());
        if (problem.isEmpty()) {
            try {
                long id = settings.shares().helpers().own().identify(settings.checkpointDir());
                devices.changeMachine(machine -> machine.toBuilder()
                        .setCheckpointDirId(id)
                        .setCheckpointDir(
                                settings.checkpointDir().toAbsolutePath().toString())
                        .build());
            } catch (IOException e) {
                return "checkpointDir: " + e.getMessage() + " (expected: a directory that the agent can write)";
            }
        }
        return problem;
    }

    /** The metrics need the readings also if the conditions are ignored. */
    private void pollRdma() {
        RdmaWatch.Problems problems = rdma.refresh();
        String condition = DeviceCondition.RDMA.conditionName();
        if (!set(set(agent.config().discovery()).ignoreConditions()).contains(condition)) {
            devices.setCondition(condition, problems.fault());
            devices.setCondition(RdmaConditions.RATE, problems.rate());
        }
        lateLinks.follow(rdma.ports()).ifPresent(devices::changeMachine);
    }

    /** Keeps a condition at the result of a quick check; an empty text clears it. */
    void watch(String condition, Supplier<String> check) {
        agent.threads()
                .repeat(condition, () -> devices.setCondition(condition, check.get()), AgentLimits.DEVICE_LOOK_MILLIS);
    }

    /** The same for a check that may hang. */
    private void poll(String condition, Supplier<String> check, long everyMillis) {
        agent.threads().repeatPoll(condition, () -> devices.setCondition(condition, check.get()), everyMillis);
    }

    private static String certificateProblem(TlsStore store) {
        return store.reloadProblem()
                .orElseGet(() -> CertificateCheck.problem(store.certificationPath(), Instant.now()));
    }

    /** Starts sampling the machine, and returns where the newest sample is. */
    Supplier<Optional<TelemetrySample>> telemetry(Optional<MpsDaemon> mps) {
        MachineTelemetry machine = new MachineTelemetry(
                System::nanoTime,
                () -> nvlinks.with(mps.map(daemon -> daemon.annotate(devices.telemetry(), spec()))
                        .orElseGet(devices::telemetry)),
                agent.sysfs(),
                agent.threads().commands());
        agent.threads().repeat("telemetry", machine::refresh, TELEMETRY_MILLIS);
        return machine::newest;
    }

    /** A port that is taken must not cost the node its lease. */
    Optional<MetricsEndpoint> serveMetrics() {
        return HostPort.parse(set(agent.config().metrics())).flatMap(address -> {
            try {
                return Optional.of(new MetricsEndpoint(
                        address, this::spec, devices::telemetry, rdma::ports, AgentThreads.metrics()));
            } catch (IOException cannotListen) {
                devices.setCondition(
                        "metrics", "cannot listen on " + agent.config().metrics() + ": " + cannotListen.getMessage());
                return Optional.empty();
            }
        });
    }
}
