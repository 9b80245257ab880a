package io.surestate.bench.faults.testbed;

import io.surestate.api.Tokens;
import io.surestate.bench.faults.history.Event;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.server.config.ServerConfig.ServerAddress;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestHosts;
import io.surestate.testkit.cluster.TestHosts.Host;
import io.surestate.testkit.cluster.WallClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three servers and two agents, each with a host, a disk, a wall clock and a certificate of its own. It needs a {@link Sandbox}, whose
 * end removes it. Not thread-safe.
 */
public final class Testbed {
    public static final List<String> SERVERS = List.of("s1", "s2", "s3");
    public static final List<String> NODES = List.of("n1", "n2");
    public static final int CLIENT_PORT = 7400;
    public static final int RAFT_PORT = 7401;
    public static final int DEVICES_PER_NODE = 8;
    public static final String DEVICE_MODEL = "campaign";

    private static final String FLEET = "fleet";
    private static final String HTTP = "127.0.0.1:7402";
    /** A snapshot every few seconds, so that faults meet them. */
    private static final int SNAPSHOT_ENTRIES = 150;

    private static final long POLL_MILLIS = 200;

    private final Path scratch;
    private final ProcessCluster cluster;
    private final Map<String, Host> hosts;

    private final Supervisor supervisor;
    private final Map<String, Disk> disks = new HashMap<>();
    private final Map<String, WallClock> clocks = new HashMap<>();
    private final Map<String, Share> shares = new HashMap<>();
    private int firewalls;

    /**
     * Starts all processes.
     *
     * @param directory for configuration files, logs and mount points
     * @param scratch for files of no later use
     * @param distribution has the programs of the servers and agents; empty means this build
     */
    public Testbed(
            Path directory, Path scratch, int simulatedNodes, Optional<Path> distribution, Consumer<Event> history) {
        this.scratch = scratch;
        List<String> names = Stream.concat(SERVERS.stream(), NODES.stream()).toList();
        List<Host> all = TestHosts.open(names.size()).all();
        hosts = names.stream().collect(Collectors.toMap(name -> name, name -> all.get(names.indexOf(name))));
        // Simulated nodes share one certificate, which authentication would accept for one name only.
        AuthConfig auth = simulatedNodes > 0 ? null : AuthConfig.withBootstrapToken(Tokens.generate());
        cluster = ProcessCluster.of(layout(directory, all).secured(auth));
        distribution.ifPresent(other -> Stream.concat(names.stream(), Stream.of(FLEET))
                .forEach(name -> cluster.useClassPath(name, other.resolve("lib") + "/*")));

        supervisor = new Supervisor(cluster, history);
        Path library = WallClock.compile(scratch);
        hosts.forEach((name, host) -> equip(name, host, library));
        SERVERS.forEach(server -> cluster.bootstrapServer(SERVERS.indexOf(server)));
        Path fileServer = Share.compile(scratch);
        NODES.forEach(node -> shares.put(node, new Share(fileServer, node)));
        NODES.forEach(this::startAgent);
        names.forEach(supervisor::adopt);
        if (simulatedNodes > 0) {
            cluster.startFakeNodes(FLEET, simulatedNodes + "x" + DEVICES_PER_NODE);
            supervisor.adopt(FLEET);
        }
    }

    private static ClusterLayout layout(Path directory, List<Host> hosts) {
        List<ServerAddress> servers = new ArrayList<>();
        for (String id : SERVERS) {
            String address = hosts.get(servers.size()).address();
            servers.add(new ServerAddress(id, address + ":" + RAFT_PORT, address + ":" + CLIENT_PORT));
        }
        ClusterLayout defaults =
                ClusterLayout.of(directory, SERVERS.size()).withDefaultTiming().withShortLog(SNAPSHOT_ENTRIES);
        return new ClusterLayout(
                directory,
                servers,
                Collections.nCopies(SERVERS.size(), HTTP),
                defaults.timing(),
                defaults.snapshotEveryEntries(),
                defaults.logSegment());
    }

    private void equip(String name, Host host, Path clockLibrary) {
        Path data = NODES.contains(name)
                ? cluster.agentDirectory(name)
                : layout().directory().resolve(name);
        disks.put(name, new Disk(scratch.resolve(name + ".img"), data));
        WallClock clock = new WallClock(clockLibrary, scratch.resolve(name + ".clock"));
        clocks.put(name, clock);
        cluster.useEnvironment(name, clock.environment());
        cluster.useHost(name, host);
    }

    private void startAgent(String node) {
        String devices = IntStream.range(0, DEVICES_PER_NODE)
                .mapToObj(ordinal ->
                        "{ordinal: %d, kind: GPU, vendor: NVIDIA, model: %s, hardwareId: GPU-%s-%d, numaNode: -1}"
                                .formatted(ordinal, DEVICE_MODEL, node, ordinal))
                .collect(Collectors.joining(", "));
        Path plugin =
                TextFiles.write(scratch.resolve(node + "-devices"), "#!/bin/sh\necho 'devices: [" + devices + "]'\n");
        Shell.run("chmod", "+x", plugin);
        cluster.addAgentConfig(node, "discovery: {plugins: [\"" + plugin + "\"]}");
        cluster.addAgentConfig(node, "labels: {host: " + node + "}");
        // The machine's cgroups are not the campaign's to change.
        cluster.addAgentConfig(
                node,
                "drivers: {controlGroups: \"OFF\", pinCores: false, isolateJobs: false, accounts: {admin: root}}");
        String mounts = "mount --bind %s /proc/sys/kernel/random/boot_id && mount -c --bind %s %s && exec \"$@\""
                .formatted(renewBootId(node), share(node).mountPoint(), Share.ON_NODE);
        cluster.useWrapper(node, List.of("sh", "-c", mounts, "sh"));
        cluster.startAgent(node, "0", "1Gi");
    }

    /** The node's next agent finds that its machine has rebooted. */
    public Path renewBootId(String node) {
        return TextFiles.write(scratch.resolve(node + ".boot"), UUID.randomUUID() + "\n");
    }

    /** SIGKILL to everything in a host's network namespace. */
    public void killProcessesOn(String host) {
        Host on = Objects.requireNonNull(hosts.get(host));
        for (List<ProcessHandle> left = processesOn(on); !left.isEmpty(); left = processesOn(on)) {
            left.forEach(ProcessHandle::destroyForcibly);
            left.forEach(process -> await(Duration.ofSeconds(5), () -> !process.isAlive()));
        }
    }

    private static List<ProcessHandle> processesOn(Host host) {
        return Shell.run("ip", "netns", "pids", host.namespace())
                .lines()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .toList();
    }

    /** Keeps processes supervised until the condition holds; false if that takes too long. */
    public boolean await(Duration limit, BooleanSupplier condition) {
        long deadline = Uptime.millis() + limit.toMillis();
        for (supervisor.poll(); !condition.getAsBoolean(); supervisor.poll()) {
            if (Uptime.millis() >= deadline) {
                return false;
            }
            Uptime.sleep(POLL_MILLIS);
        }
        return true;
    }

    public ProcessCluster cluster() {
        return cluster;
    }

    public ClusterLayout layout() {
        return cluster.layout();
    }

    /** Returns an empty set of rules, which works beside those of other faults. */
    public Firewall newFirewall() {
        return new Firewall(hosts, "fault" + ++firewalls);
    }

    public Share share(String node) {
        return Objects.requireNonNull(shares.get(node));
    }

    /** Returns a new client of all servers whose calls hold the campaign up only briefly. */
    public Api impatientApi() {
        return new Api(layout().endpoints(), layout().admin(), Duration.ofSeconds(1));
    }

    public Supervisor supervisor() {
        return supervisor;
    }

    public Path scratch() {
        return scratch;
    }

    public Disk disk(String host) {
        return Objects.requireNonNull(disks.get(host));
    }

    public WallClock clock(String host) {
        return Objects.requireNonNull(clocks.get(host));
    }

    public LogTail tail(String process) {
        return new LogTail(cluster.log(process));
    }

    public static List<String> serversExcept(String server) {
        return SERVERS.stream().filter(other -> !other.equals(server)).toList();
    }
}
