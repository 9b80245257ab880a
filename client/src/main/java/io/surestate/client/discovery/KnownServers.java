package io.surestate.client.discovery;

import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.client.Endpoints;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Keeps a host's {@link ServerAddresses} in a file, and its clients up to date. Thread-safe; readers of the list never wait for the disk. */
public final class KnownServers {
    private final PublishedFile file;
    private final Consumer<String> log;
    private final Set<Endpoints> followers = Collections.newSetFromMap(new WeakHashMap<>());
    private volatile ServerAddresses list;
    private volatile int httpPort;

    /** Reads the file. If it is missing or damaged, the configuration alone counts. */
    public KnownServers(List<String> configured, Path path, Consumer<String> log) {
        this.file = new PublishedFile(path, log);
        this.log = log;
        List<Endpoint> servers = configured.stream().map(Endpoint::parse).toList();
        list = read(path, log)
                .map(stored -> stored.withConfigured(servers))
                .orElseGet(() -> new ServerAddresses(servers, servers, List.of()));
        if (!list.present().equals(servers)) {
            log.accept("Using the servers " + list.present() + " from " + path);
        }
    }

    private static Optional<ServerAddresses> read(Path path, Consumer<String> log) {
        if (!Files.isRegularFile(path)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(path)) {
            return Optional.of(ServerAddresses.parse(in.readNBytes(ServerAddresses.FILE_BYTES_MAX)));
        } catch (IOException | IllegalArgumentException damaged) {
            log.accept("Ignoring the servers in " + path + ": " + damaged.getMessage());
            return Optional.empty();
        }
    }

    ServerAddresses list() {
        return list;
    }

    /** Returns the present servers, each as {@code host:port}. */
    public List<String> addresses() {
        return list.present().stream().map(Endpoint::toString).toList();
    }

    /** Returns the present servers, without resolving their names. */
    public List<InetSocketAddress> sockets() {
        return list.present().stream()
                .map(server -> InetSocketAddress.createUnresolved(server.host(), server.port()))
                .toList();
    }

    /** Returns a client that follows the list. */
    public synchronized ClusterClient newClient(RandomGenerator random, Credentials credentials) {
        ClusterClient client = new ClusterClient(list.present(), random, credentials);
        client.endpoints().replace(list.present(), list.fallbacks());
        followers.add(client.endpoints());
        return client;
    }

    synchronized void use(List<Endpoint> servers) {
        if (!servers.equals(list.present())) {
            ServerAddresses next = list.withPresent(servers);
            list = next;
            followers.forEach(endpoints -> endpoints.replace(servers, next.fallbacks()));
            save();
            log.accept("The servers are now " + servers);
        }
    }

    /** Also tells programs that use HTTP the port of the server that this host follows. */
    void save(int port) {
        httpPort = port;
        save();
    }

    private void save() {
        synchronized (file) {
            file.write(list.text() + (httpPort == 0 ? "" : "httpPort=" + httpPort + "\n"));
        }
    }
}
