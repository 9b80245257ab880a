package io.surestate.cli.local;

import io.surestate.api.Names;
import io.surestate.cli.setup.ClusterDirectory;
import io.surestate.cli.setup.HostSpec;
import io.surestate.cli.setup.SecretKeyFile;
import io.surestate.client.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs servers and agents as local processes, each with its own directory and log. {@link #close} terminates all of
 * them, including task watchdogs and tasks. Thread-safe.
 */
public final class LocalCluster implements AutoCloseable {
    /** Trades peak performance for startup time. */
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    private final Installation installation;
    private final Plan plan;
    private final List<String> webhooks;
    private final Map<String, ChildProcess> children = new LinkedHashMap<>();
    private boolean closed;

    /**
     * The layout of the cluster.
     *
     * @param clusterId equal on all servers and agents
     * @param directory for logs and checkpoints
     * @param machine name of this machine in the topology; empty = not shown
     * @param security certificates and admin token; empty = open to every local user
     */
    public record Plan(
            String clusterId,
            Path directory,
            List<LocalServer> servers,
            List<LocalNode> nodes,
            Timeouts timing,
            String machine,
            Optional<ClusterDirectory> security) {
        public Plan {
            servers = List.copyOf(servers);
            nodes = List.copyOf(nodes);
        }

        /** Without TLS and authentication. */
        public Plan(
                String clusterId,
                Path directory,
                List<LocalServer> servers,
                List<LocalNode> nodes,
                Timeouts timing,
                String machine) {
            this(clusterId, directory, servers, nodes, timing, machine, Optional.empty());
        }

        /**
         * Writes what {@code ssctl cluster init} and {@code enrol} would, and uses its certificates and token. Changes
         * nothing if agents cannot map jobs to the current account, as for a uid without a name in a container.
         */
        public Plan secured(InstantSource time) {
            if (Names.accountProblem("user", System.getProperty("user.name")).isPresent()) {
                return this;
            }
            List<HostSpec> hosts = servers.stream()
                    .map(server -> new HostSpec(server.id(), LocalServer.HOST, server.clientPort()))
                    .toList();
            ClusterDirectory pki = ClusterDirectory.create(directory.resolve("cluster"), clusterId, hosts, time);
            hosts.forEach(host -> pki.enrolServer(host, false, List.of(), ClusterDirectory.HOST_VALIDITY));
            nodes.forEach(node -> pki.enrolAgent(
                    HostSpec.parse(node.name() + "=" + LocalServer.HOST), ClusterDirectory.HOST_VALIDITY));
            return new Plan(clusterId, directory, servers, nodes, timing, machine, Optional.of(pki));
        }

        /** The environment variable that points ssctl at this cluster. */
        public Map.Entry<String, String> clientVariable() {
            String endpoints =
                    servers.stream().map(server -> server.endpoint().toString()).collect(Collectors.joining(","));
            return security.map(directory ->
                            Map.entry("SSCTL_CONFIG", directory.adminConfig().toString()))
                    .orElse(Map.entry("SSCTL_SERVER", endpoints));
        }

        /** Credentials that may do everything. */
        public Credentials credentials() {
            return security.map(ClusterDirectory::adminCredentials).orElseGet(Credentials::plaintext);
        }
    }

    public LocalCluster(Installation installation, Plan plan) {
        this(installation, plan, List.of());
    }

    /** @param webhooks the servers' {@code webhooks.allow} */
    public LocalCluster(Installation installation, Plan plan, List<String> webhooks) {
        this.webhooks = List.copyOf(webhooks);
        this.installation = installation;
        this.plan = plan;
    }

    /** Starts everything; nothing is ready yet. */
    public void start() {
        plan.servers().forEach(server -> startServer(server.id()));
        plan.nodes().forEach(this::startAgent);
    }

    /** Starts a server, for the first time or again after its end. */
    public synchronized void startServer(String id) {
        LocalServer server = plan.servers().stream()
                .filter(layout -> layout.id().equals(id))
                .findFirst()
                .orElseThrow();
        boolean used = Files.isDirectory(server.data());
        Path config = write(
                server.directory().resolve("surestated.yaml"),
                LocalConfigs.server(plan.clusterId(), server, plan.servers(), plan.timing(), used)
                        + LocalConfigs.poolProviders(plan.nodes())
                        + LocalConfigs.webhooks(webhooks)
                        + LocalConfigs.secretKeys(
                                SecretKeyFile.create(server.directory().resolveSibling(SecretKeyFile.NAME)))
                        + plan.security()
                                .map(directory -> LocalConfigs.serverSecurity(directory, id))
                                .orElse(""));
        List<String> command =
                new ArrayList<>(List.of(installation.server().toString(), "--config", config.toString()));
        if (!used) {
            command.add("--bootstrap");
        }
        launch(id, command, Map.of("SURESTATED_HEAP", "256m", "SURESTATED_OPTS", QUICK_START));
    }

    private synchronized void startAgent(LocalNode node) {
        Path checkpoints = plan.directory().resolve("checkpoints");
        createDirectory(checkpoints);
        Path config = write(
                node.directory().resolve("surestate-agent.yaml"),
                LocalConfigs.agent(plan.clusterId(), node, plan.servers(), checkpoints, plan.machine())
                        + plan.security()
                                .map(directory -> LocalConfigs.agentSecurity(directory, node.name()))
                                .orElse(""));
        String heap = node.fakeNodes().isEmpty() ? "64m" : "1g";
        launch(
                node.name(),
                List.of(installation.agent().toString(), "--config", config.toString()),
                Map.of("SURESTATE_AGENT_HEAP", heap, "SURESTATE_AGENT_OPTS", QUICK_START));
    }

    private void launch(String name, List<String> command, Map<String, String> environment) {
        if (closed) {
            throw new IllegalStateException("cluster: closed (expected: open)");
        }
        Path log = logs().resolve(name + ".log");
        createDirectory(logs());
        children.put(name, ChildProcess.start(name, command, environment, log));
    }

    public Path logs() {
        return plan.directory().resolve("logs");
    }

    public synchronized ChildProcess child(String name) {
        return Optional.ofNullable(children.get(name)).orElseThrow();
    }

    /** Process ids of what runs now, by name. */
    public synchronized Map<String, Long> pids() {
        Map<String, Long> pids = new LinkedHashMap<>();
        children.values().stream().filter(ChildProcess::isAlive).forEach(child -> pids.put(child.name(), child.pid()));
        return pids;
    }

    /** Returns a process that exited unexpectedly; empty once the cluster is closing. */
    public synchronized Optional<ChildProcess> crashed(List<String> killed) {
        if (closed) {
            return Optional.empty();
        }
        return children.values().stream()
                .filter(child -> !child.isAlive() && !killed.contains(child.name()))
                .findFirst();
    }

    /** {@code kill -9} of a whole node: its agent first, then task watchdog and tasks. */
    public void killNode(String name) {
        child(name).kill();
        plan.nodes().stream().filter(node -> node.name().equals(name)).forEach(LocalCluster::sweep);
    }

    private static void sweep(LocalNode node) {
        if (node.fakeNodes().isEmpty()) {
            new NodeProcesses(node.data()).kill();
        }
    }

    @Override
    public void close() {
        stop(ChildProcess.STOP_TIMEOUT);
    }

    /**
     * Stops agents, then what they ran, then servers.
     *
     * @param timeout after which a program that has not exited is killed
     */
    public synchronized void stop(Duration timeout) {
        if (closed) {
            return;
        }
        closed = true;
        stop(plan.nodes().stream().map(LocalNode::name).toList(), timeout);
        plan.nodes().forEach(LocalCluster::sweep);
        stop(plan.servers().stream().map(LocalServer::id).toList(), timeout);
    }

    private void stop(List<String> names, Duration timeout) {
        List<ChildProcess> stopped = names.stream()
                .flatMap(name -> Stream.ofNullable(children.get(name)))
                .toList();
        stopped.forEach(ChildProcess::signal);
        stopped.forEach(child -> child.await(timeout));
    }

    private static Path write(Path file, String text) {
        try {
            createDirectory(Optional.ofNullable(file.getParent()).orElseThrow());
            return Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Other accounts must neither read the jobs' data nor reach the sockets and the switches of simulated nodes. */
    private static void createDirectory(Path directory) {
        try {
            Files.setPosixFilePermissions(
                    Files.createDirectories(directory), PosixFilePermissions.fromString("rwx------"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes a directory recursively. */
    public static void deleteDirectory(Path directory) {
        try (Stream<Path> found = Files.walk(directory)) {
            List<Path> paths = new ArrayList<>(found.toList());
            Collections.reverse(paths);
            for (Path path : paths) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
