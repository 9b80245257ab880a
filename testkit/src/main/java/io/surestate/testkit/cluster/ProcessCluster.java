package io.surestate.testkit.cluster;

import io.surestate.client.Endpoint;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.server.config.ServerConfig;
import io.surestate.testkit.cluster.TestHosts.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Servers and agents as processes of their own, on the test's class path, to be killed without warning. Whatever happens, {@link #close}
 * leaves none of them and none of their tasks. Not thread-safe.
 */
public final class ProcessCluster implements AutoCloseable {
    /** Small and quick to start; what measures more than that says so. */
    private static final String JVM_FLAGS = System.getProperty(
            "surestate.jvmFlags",
            "-Xmx256m -XX:MetaspaceSize=96m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+UseTransparentHugePages"
                    + " --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow");

    /** A JVM that writes its class archive at exit needs minutes on a busy machine. */
    private static final long END_SECONDS_MAX = 300;

    private final ClusterLayout layout;
    private final Map<String, Process> processes = new LinkedHashMap<>();
    private final Map<String, String> agentConfigs = new LinkedHashMap<>();
    private final Map<String, String> extraAgentConfigs = new HashMap<>();
    private final Map<String, Host> hosts = new HashMap<>();
    private final Map<String, List<String>> wrappers = new HashMap<>();
    private final Map<String, String> classPaths = new HashMap<>();
    private final Map<String, Map<String, String>> environments = new HashMap<>();
    private Optional<JvmCluster> embedded = Optional.empty();

    private ProcessCluster(ClusterLayout layout) {
        this.layout = layout;
    }

    /** All servers of a new cluster, started together, with the programs of another version. */
    public static ProcessCluster start(ClusterLayout layout, String classPath) {
        // This version's programs come later. The cluster would use CPU for nothing while their archives are made.
        ClassArchives.prepare();
        ProcessCluster cluster = new ProcessCluster(layout);
        for (int server = 0; server < layout.size(); server++) {
            cluster.useClassPath("s" + (server + 1), classPath);
            cluster.bootstrapServer(server);
        }
        FirstEntries.await(layout, cluster::close);
        return cluster;
    }

    /** From its next start on, a server or agent runs the programs of another version. */
    public void useClassPath(String name, String classPath) {
        classPaths.put(name, classPath);
    }

    /** From its next start on, a server or agent runs the programs of this version again. */
    public void useOwnClassPath(String name) {
        classPaths.remove(name);
    }

    /** From its next start on, a server or agent has these variables too. */
    public void useEnvironment(String name, Map<String, String> variables) {
        environments.put(name, variables);
    }

    /** From its next start on, a server or agent runs on a host of its own. */
    public void useHost(String name, Host host) {
        hosts.put(name, host);
    }

    /** From its next start on, a server or agent is started on its host by this command, which must exec its further arguments. */
    public void useWrapper(String name, List<String> command) {
        wrappers.put(name, command);
    }

    /** The first start of one server of a new cluster. */
    public void bootstrapServer(int server) {
        startServer(layout.config(server), "--bootstrap");
    }

    /** Runs a subcommand of surestated with a stopped server's configuration; answers with the exit code. */
    public int runSubcommand(int server, String subcommand) {
        startServer(layout.config(server), subcommand);
        return awaitServerEnd(server);
    }

    /** Of servers that are yet to be started. */
    public static ProcessCluster of(ClusterLayout layout) {
        return new ProcessCluster(layout);
    }

    /** All servers of a new cluster, started together. */
    public static ProcessCluster start(ClusterLayout layout) {
        ProcessCluster cluster = new ProcessCluster(layout);
        for (int server = 0; server < layout.size(); server++) {
            cluster.bootstrapServer(server);
        }
        FirstEntries.await(layout, cluster::close);
        return cluster;
    }

    /**
     * Starts the servers of a new cluster in this JVM, whose code is warm, for a fraction of a process's start. Only the agents are
     * processes, so the test cannot signal a server or read its log file.
     */
    public static ProcessCluster withEmbeddedServers(ClusterLayout layout) {
        ProcessCluster cluster = new ProcessCluster(layout);
        cluster.embedded = Optional.of(JvmCluster.start(layout));
        return cluster;
    }

    /** A new cluster of the first server alone. */
    public static ProcessCluster startFirst(ClusterLayout layout) {
        ProcessCluster cluster = new ProcessCluster(layout);
        cluster.startServer(layout.configAlone(0), "--bootstrap");
        return cluster;
    }

    public ClusterLayout layout() {
        return layout;
    }

    public void startServer(ServerConfig config, String... options) {
        String yaml = ConfigFile.write(config);
        if (classPaths.containsKey(config.serverId())) {
            // The last release refuses a file that has these keys, and serves everybody without the first.
            yaml = yaml.replace("allowUnauthenticated: true\n", "").replace("  chat: {}\n", "");
        }
        List<String> arguments = new ArrayList<>(List.of("--config", write(config.serverId(), yaml)));
        arguments.addAll(List.of(options));
        start(config.serverId(), "io.surestate.server.ServerMain", arguments);
    }

    /** A server with a configuration file of the test's, on a host of its own. */
    public void startServerFrom(Path config, Host host, String name, String... options) {
        hosts.put(name, host);
        start(
                name,
                "io.surestate.server.ServerMain",
                Stream.concat(Stream.of("--config", config.toString()), Stream.of(options))
                        .toList());
    }

    /** The same for an agent, whose data directory must be {@link #agentDirectory}. */
    public void startAgentFrom(Path config, Host host, String name) {
        hosts.put(name, host);
        startAgentFrom(config, name);
    }

    /** Starts such an agent on this host. */
    public void startAgentFrom(Path config, String name) {
        agentConfigs.put(name, "");
        start(name, "io.surestate.agent.AgentMain", List.of("--config", config.toString()));
    }

    /** On the data directory that it used before. */
    public void restartServer(int server) {
        startServer(layout.config(server));
    }

    /** Starts a server with --join on an empty data directory. */
    public void joinServer(int server) {
        startServer(layout.configAlone(server), "--join");
    }

    /** For a server that ends by itself; answers with the exit code. */
    public int awaitServerEnd(int server) {
        return await(running("s" + (server + 1)));
    }

    public ProcessHandle serverProcess(int server) {
        return running("s" + (server + 1)).toHandle();
    }

    /** SIGKILL. */
    public void killServer(int server) {
        kill("s" + (server + 1));
    }

    /** SIGSTOP: alive, but does nothing until {@link #thawServer}. */
    public void freezeServer(int server) {
        signal("STOP", "s" + (server + 1));
    }

    /** SIGCONT. */
    public void thawServer(int server) {
        signal("CONT", "s" + (server + 1));
    }

    /** SIGSTOP of the agent alone: its tasks and its watchdog go on. */
    public void freezeAgent(String name) {
        signal("STOP", name);
    }

    public void thawAgent(String name) {
        signal("CONT", name);
    }

    private void signal(String signal, String name) {
        try {
            await(new ProcessBuilder(
                            "kill", "-" + signal, Long.toString(running(name).pid()))
                    .start());
        } catch (IOException cannotSignal) {
            throw new UncheckedIOException(cannotSignal);
        }
    }

    /** SIGTERM; answers with the exit code. */
    public int stopServer(int server) {
        return terminate("s" + (server + 1));
    }

    /** An agent that offers these cores, such as "0-1", and memory, such as "1Gi". */
    public void startAgent(String name, String cores, String memory) {
        startAgent(name, cores, memory, layout.endpoints());
    }

    /** As {@link #startAgent(String, String, String)}, on a host of its own. */
    public void startAgentOn(Host host, String name, String cores, String memory) {
        configureAgent(name, cores, memory, layout.endpoints());
        agentConfigs.computeIfPresent(name, (same, config) -> config + "address: " + host.address() + "\n");
        hosts.put(name, host);
        restartAgent(name);
    }

    /** Starts an agent without a {@code checkpointDir}, as the files of {@code cluster init} have it. */
    public void startAgentWithOwnCheckpoints(String name, String cores, String memory) {
        configureAgent(name, cores, memory, layout.endpoints());
        agentConfigs.computeIfPresent(name, (same, config) -> config.replaceFirst("checkpointDir: .*\n", ""));
        restartAgent(name);
    }

    /** From its next start on, an agent's configuration has this line too. */
    public void addAgentConfig(String name, String line) {
        extraAgentConfigs.merge(name, line + "\n", String::concat);
    }

    /** An agent that looks for the vendors' tools in a directory of the test's. */
    public void startAgentWithTools(String name, Path tools) {
        configureAgent(name, "0", "64Mi", layout.endpoints());
        agentConfigs.computeIfPresent(
                name, (same, config) -> config + "discovery: {programPath: \"" + tools + ":/usr/bin:/bin\"}\n");
        restartAgent(name);
    }

    /** An agent whose devices are those that a plug-in of the test's prints. */
    public void startAgentWithPlugin(String name, Path plugin) {
        configureAgent(name, "0", "64Mi", layout.endpoints());
        agentConfigs.computeIfPresent(name, (same, config) -> config + "discovery: {plugins: [\"" + plugin + "\"]}\n");
        restartAgent(name);
    }

    /** As {@link #startAgent(String, String, String)}, with servers to be found at other addresses. */
    public void startAgent(String name, String cores, String memory, List<Endpoint> endpoints) {
        configureAgent(name, cores, memory, endpoints);
        restartAgent(name);
    }

    private void configureAgent(String name, String cores, String memory, List<Endpoint> endpoints) {
        String servers =
                endpoints.stream().map(endpoint -> "\"" + endpoint + "\"").collect(Collectors.joining(", "));
        agentConfigs.put(name, """
                clusterId: %s
                nodeName: %s
                servers: [%s]
                dataDir: %s
                checkpointDir: %s
                resources: {cores: "%s", memory: %s}
                stopGrace: 1s
                """.formatted(
                        ClusterLayout.CLUSTER_ID,
                        name,
                        servers,
                        agentDirectory(name),
                        layout.directory().resolve("checkpoints"),
                        cores,
                        memory));
    }

    /** An agent that simulates nodes, such as "4x8": four nodes of eight devices each. */
    public void startFakeNodes(String name, String count) {
        String servers = layout.endpoints().stream()
                .map(endpoint -> "\"" + endpoint + "\"")
                .collect(Collectors.joining(", "));
        agentConfigs.put(name, """
                clusterId: %s
                servers: [%s]
                dataDir: %s
                fakeNodes: %s
                """.formatted(ClusterLayout.CLUSTER_ID, servers, agentDirectory(name), count));
        restartAgent(name);
    }

    public void restartAgent(String name) {
        String config = write(name, secured(name, agentConfigs.get(name) + extraAgentConfigs.getOrDefault(name, "")));
        start(name, "io.surestate.agent.AgentMain", List.of("--config", config));
    }

    /** In a secured cluster, adds a certificate and an account for {@code admin}, unless the test has set those keys. */
    private String secured(String name, String config) {
        if (layout.security().isEmpty()) {
            return config;
        }
        String drivers = "drivers: {accounts: {admin: " + System.getProperty("user.name") + "}, isolateJobs: false}\n";
        String whole = config
                + (config.contains("\ntls:") ? "" : layout.agentTls(name))
                + (config.contains("\ndrivers:") ? "" : drivers);
        // Only root can make cgroups, and a host of its own hides them.
        boolean hasCgroups = System.getProperty("user.name").equals("root")
                && (!hosts.containsKey(name) || wrappers.containsKey(name));
        return hasCgroups || whole.contains("controlGroups:")
                ? whole
                : whole.replace("\ndrivers: {", "\ndrivers: {controlGroups: 'OFF', ");
    }

    /** SIGKILL of the agent alone: its tasks and its watchdog live on. */
    public void killAgent(String name) {
        kill(name);
    }

    /** SIGTERM; answers with the exit code. */
    public int stopAgent(String name) {
        return terminate(name);
    }

    /** Everything of a node at once: agent, watchdog and tasks. */
    public void killNode(String name) {
        kill(name);
        NodeProcesses.killAll(agentDirectory(name));
    }

    /** Of a server, {@code s1} on, or an agent by its name; it must run. */
    public ProcessHandle process(String name) {
        return running(name).toHandle();
    }

    private Process running(String name) {
        Process process = processes.get(name);
        if (process == null) {
            throw new IllegalStateException(name + ": not running");
        }
        return process;
    }

    public Path agentDirectory(String name) {
        return layout.directory().resolve("agent-" + name);
    }

    public Path log(String process) {
        return layout.directory().resolve(process + ".log");
    }

    private String write(String name, String yaml) {
        Path file = layout.directory().resolve(name + ".yaml");
        try {
            Files.createDirectories(layout.directory());
            Files.writeString(file, yaml, StandardCharsets.UTF_8);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
        return file.toString();
    }

    private void start(String name, String mainClass, List<String> arguments) {
        List<String> command =
                new ArrayList<>(hosts.containsKey(name) ? hosts.get(name).within() : List.of());
        command.addAll(wrappers.getOrDefault(name, List.of()));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(JVM_FLAGS.strip().split(" +", -1)));
        command.addAll(
                classPaths.containsKey(name)
                        ? ClassArchives.withoutArchive(classPaths.get(name), mainClass)
                        : ClassArchives.arguments(mainClass));
        command.addAll(arguments);
        ProcessBuilder builder = DefaultSignals.process(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(name).toFile()));
        builder.environment().putAll(environments.getOrDefault(name, Map.of()));
        try {
            processes.put(name, builder.start());
        } catch (IOException cannotStart) {
            throw new UncheckedIOException(cannotStart);
        }
    }

    private void kill(String name) {
        Process process = processes.remove(name);
        if (process != null) {
            process.destroyForcibly();
            await(process);
        }
    }

    private int terminate(String name) {
        Process process = processes.remove(name);
        if (process == null) {
            throw new IllegalStateException(name + ": not running");
        }
        process.destroy();
        return await(process);
    }

    private static int await(Process process) {
        try {
            if (!process.waitFor(END_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException("process " + process.pid() + " did not end");
            }
            return process.exitValue();
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(hurried);
        }
    }

    /** What every process wrote, for a failing test. */
    public String logs() {
        try (Stream<Path> files = Files.list(layout.directory())) {
            StringBuilder all = new StringBuilder();
            for (Path file : files.filter(path -> path.toString().endsWith(".log"))
                    .sorted()
                    .toList()) {
                all.append("== ").append(file.getFileName()).append('\n').append(Files.readString(file));
            }
            return all.toString();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public void close() {
        for (String name : List.copyOf(processes.keySet())) {
            kill(name);
        }
        agentConfigs.keySet().forEach(name -> NodeProcesses.killAll(agentDirectory(name)));
        embedded.ifPresent(JvmCluster::close);
    }
}
