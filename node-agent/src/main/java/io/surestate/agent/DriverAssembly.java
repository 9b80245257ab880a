package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.cgroup.ControlGroups;
import io.surestate.agent.cgroup.EnforcementStage;
import io.surestate.agent.core.AgentIdentity;
import io.surestate.agent.device.MpsDaemon;
import io.surestate.agent.discovery.GpuMemoryNodes;
import io.surestate.agent.environment.RdmaAccess;
import io.surestate.agent.files.FileHelpers;
import io.surestate.agent.files.SharedFileSystems;
import io.surestate.agent.host.AccountMapping;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.imex.ImexDevices;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.launch.JobCredentials;
import io.surestate.agent.launch.SandboxPolicy;
import io.surestate.agent.launch.Spawner;
import io.surestate.agent.launch.StopGrace;
import io.surestate.agent.segment.NetworkSegments;
import io.surestate.api.PortRange;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the {@code drivers} section of the configuration into the settings of the process driver. */
final class DriverAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(DriverAssembly.class);

    private DriverAssembly() {}

    static Tools tools() {
        Tools found = Tools.find();
        if (!found.missing().isEmpty()) {
            throw new IllegalStateException(
                    "programs missing: " + String.join(", ", found.missing())
                            + " (expected: in the system's program directories; Debian: coreutils, util-linux, grep, perl-base)");
        }
        return found;
    }

    static DriverSettings settings(
            AgentContext agent,
            AgentIdentity identity,
            Supplier<NodeSpec> node,
            Tools found,
            Optional<Containers> containers,
            List<Path> hidden)
            throws IOException {
        AgentConfig config = agent.config();
        AgentConfig.Drivers drivers = set(config.drivers());
        Accounts accounts = new Accounts(set(drivers.user()), set(drivers.users()));
        if (!found.privileged()
                && (!accounts.ordinary().isEmpty() || !accounts.allowed().isEmpty())) {
            throw new IllegalStateException(
                    "drivers.user, drivers.users: " + accounts.ordinary() + " "
                            + String.join(", ", accounts.allowed())
                            + " (expected: none, as the agent does not run as root or setpriv and unshare of util-linux are missing)");
        }
        Path checkpointDir = Path.of(set(config.checkpointDir())).toAbsolutePath();
        SandboxPolicy sandbox = sandboxPolicy(agent, found, identity, hidden);
        return new DriverSettings(
                agent.dataDir().tasks(),
                agent.data("lib"),
                checkpointDir,
                identity.nodeId(),
                identity.bootId(),
                identity.incarnation(),
                System.getProperty("user.home"),
                new StopGrace(
                        set(config.stopGrace()).toMillis(),
                        set(config.stopGraceMax()).toMillis()),
                new Tools(found.missing(), found.taskset() && set(drivers.pinCores()), found.privileged()),
                accounts,
                sandbox,
                isolation(drivers, identity.nodeId(), node, agent.sysfs()),
                containers,
                Optional.of(set(drivers.mpsPipeDirectory()))
                        .filter(pipes -> !pipes.isEmpty())
                        .map(pipes ->
                                new MpsDaemon(Path.of(pipes), AgentContext.PROC, AgentContext.programBounds(config))),
                PortRange.parse("masterPorts", set(config.masterPorts())),
                agent.connection()::servers,
                set(config.retention()).policy(),
                new SharedFileSystems(
                        new FileHelpers(agent.data("lib").resolve(Spawner.LAUNCHER), found.privileged()),
                        checkpointDir,
                        task -> set(drivers.waitForCheckpointDir()) && sandbox.needsCheckpointView(task),
                        agent.threads().workers()));
    }

    private static SandboxPolicy sandboxPolicy(
            AgentContext agent, Tools tools, AgentIdentity identity, List<Path> hidden) {
        AgentConfig config = agent.config();
        AgentConfig.Drivers drivers = set(config.drivers());
        Optional<TlsFiles> files = Optional.ofNullable(config.tls());
        return new SandboxPolicy(
                new AccountMapping(
                        set(drivers.accounts()),
                        set(drivers.tenantAccounts()),
                        tools.privileged() ? "" : System.getProperty("user.name")),
                set(drivers.isolateJobs()),
                Stream.concat(files.map(TlsFiles::key).stream(), hidden.stream())
                        .toList(),
                ContainersAssembly.allowed(drivers.mounts()).roots(),
                agent.tls().map(store -> new JobCredentials(identity.jobTokenKey(), store)));
    }

    private static Isolation isolation(AgentConfig.Drivers drivers, String nodeId, Supplier<NodeSpec> node, Path sysfs)
            throws IOException {
        Optional<ControlGroups> groups = Optional.empty();
        if (set(drivers.controlGroups()) != AgentConfig.UseControlGroups.OFF) {
            try {
                groups = Optional.of(ControlGroups.open(AgentContext.PROC, set(drivers.controlGroupParent()), nodeId));
                LOG.info("Using cgroups {}", groups.get().version());
            } catch (IOException e) {
                if (set(drivers.controlGroups()) == AgentConfig.UseControlGroups.REQUIRED) {
                    throw new IOException("drivers.controlGroups: REQUIRED, but " + e.getMessage(), e);
                }
                LOG.warn("Cgroups unavailable, resource limits cannot be enforced: {}", e.toString());
            }
        }
        return new Isolation(
                groups,
                node,
                set(drivers.processesMax()),
                RdmaAccess.of(set(drivers.rdma())),
                new GpuMemoryNodes(AgentContext.PROC, sysfs),
                set(drivers.isolateGpuMemory()),
                ImexDevices.OF_THIS_NODE);
    }

    /** An agent with a certificate belongs to a secured cluster, whose users must not get at each other's resources. */
    static Optional<EnforcementStage> enforcement(AgentContext agent, Isolation isolation) {
        return agent.tls()
                .filter(secured ->
                        set(set(agent.config().drivers()).controlGroups()) != AgentConfig.UseControlGroups.OFF)
                .map(secured -> new EnforcementStage(
                        isolation.groups(), () -> isolation.node().get().getDevicesCount() > 0));
    }

    static NetworkSegments segments(AgentContext agent, DriverSettings settings) {
        Program nft = new Program("nft", Program.Bounds.ofSystem(Duration.ofMinutes(1)));
        return new NetworkSegments(
                new NetworkSegments.Settings(
                        nft,
                        settings.nodeId(),
                        agent.data("segments.nft"),
                        settings.isolation().groups(),
                        settings.servers()),
                agent.threads().network());
    }
}
