package io.surestate.cli.local;

import io.surestate.cli.setup.ClusterDirectory;
import io.surestate.cli.setup.HostSpec;
import io.surestate.cli.setup.SecretKeyFile;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.command.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * One server on a restored backup, in a private directory. It listens on loopback with certificates, a token and a key of its
 * own, and has another cluster id, so neither agents nor other users of the host can reach the copy. Thread-safe.
 */
public final class TrialServer implements AutoCloseable {
    private static final String ID = "trial";
    private static final Duration COMMAND_TIME_MAX = Duration.ofHours(1);

    private final Path program;
    private final Path directory;
    private final LocalServer server;
    private final ClusterDirectory security;
    private final Path config;
    private final List<ChildProcess> children = new CopyOnWriteArrayList<>();

    /** @param directory new, and readable only by this account; deleted on close */
    public TrialServer(Installation installation, Path directory, InstantSource time) throws IOException {
        this.program = installation.server();
        this.directory = directory;
        List<Integer> ports = FreePorts.take(3);
        server = new LocalServer(ID, ports.get(0), ports.get(1), ports.get(2), directory);
        String clusterId = "upgrade-check-" + time.millis();
        HostSpec host = new HostSpec(ID, LocalServer.HOST, server.clientPort());
        security = ClusterDirectory.create(directory.resolve("cluster"), clusterId, List.of(host), time);
        security.enrolServer(host, false, List.of(), ClusterDirectory.HOST_VALIDITY);
        config = Files.writeString(
                directory.resolve("surestated.yaml"),
                LocalConfigs.server(clusterId, server, List.of(server), Timeouts.ordinary(), false)
                        + LocalConfigs.serverSecurity(security, ID)
                        + LocalConfigs.secretKeys(SecretKeyFile.create(directory.resolve(SecretKeyFile.NAME))));
    }

    public Endpoint endpoint() {
        return server.endpoint();
    }

    public Credentials credentials() {
        return security.adminCredentials();
    }

    /** Runs {@code surestated} to its end, and returns its last lines. */
    public String run(String... arguments) {
        ChildProcess command = launch(arguments);
        command.await(COMMAND_TIME_MAX);
        if (!command.succeeded()) {
            throw CliException.refused(command.logTail());
        }
        return command.logTail();
    }

    /** Returns the warnings of the server. */
    public List<String> restore(Path backup) {
        return run("restore", backup.toString(), "--config", config.toString())
                .lines()
                .filter(line -> line.startsWith("Warning: "))
                .toList();
    }

    public ChildProcess start() {
        return launch("--config", config.toString());
    }

    private ChildProcess launch(String... arguments) {
        List<String> command = Stream.concat(Stream.of(program.toString()), Stream.of(arguments))
                .toList();
        ChildProcess child = ChildProcess.start(ID, command, Map.of(), directory.resolve(children.size() + ".log"));
        children.add(child);
        return child;
    }

    @Override
    public void close() {
        children.forEach(ChildProcess::kill);
        LocalCluster.deleteDirectory(directory);
    }
}
