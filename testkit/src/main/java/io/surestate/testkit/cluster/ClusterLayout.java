package io.surestate.testkit.cluster;

import io.surestate.api.HostPort;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.cli.local.FreePorts;
import io.surestate.cli.setup.SecretKeyFile;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.config.ServerConfig.ServerAddress;
import io.surestate.server.subsystem.backup.BackupConfig;
import io.surestate.server.subsystem.submithook.SubmitHookConfig;
import io.surestate.server.subsystem.webhook.MailConfig;
import io.surestate.server.subsystem.webhook.WebhookConfig;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The directories, ports and settings of a test cluster.
 *
 * @param directory holds a data directory per server
 * @param timing short, for tests that lose nodes
 */
public record ClusterLayout(
        Path directory,
        List<ServerAddress> servers,
        List<String> http,
        Timing timing,
        int snapshotEveryEntries,
        String logSegment,
        Optional<Security> security) {
    public static final String CLUSTER_ID = "test";

    /** TLS, and authentication unless {@code auth} is null. */
    public record Security(TestPki pki, @Nullable AuthConfig auth, Credentials admin) {}

    /** Without TLS. */
    public ClusterLayout(
            Path directory,
            List<ServerAddress> servers,
            List<String> http,
            Timing timing,
            int snapshotEveryEntries,
            String logSegment) {
        this(directory, servers, http, timing, snapshotEveryEntries, logSegment, Optional.empty());
    }

    /**
     * When a silent node is given up.
     *
     * @param lease longer than an election on a loaded machine
     */
    public record Timing(Duration lease, Duration margin, Duration heartbeat, Duration election) {
        /** With a short election timeout. */
        public Timing(Duration lease, Duration margin, Duration heartbeat) {
            this(lease, margin, heartbeat, Duration.ofMillis(500));
        }

        private static final Timing SHORT =
                new Timing(Duration.ofSeconds(8), Duration.ofSeconds(1), Duration.ofMillis(500));

        /** The default timing with another lease. */
        public static Timing ofLease(Duration lease) {
            return new Timing(
                    lease,
                    Duration.ofMillis(NodeLimits.LEASE_MARGIN_MILLIS_DEFAULT),
                    Duration.ofMillis(NodeLimits.HEARTBEAT_MILLIS_DEFAULT));
        }
    }

    /** That many servers on free loopback ports. */
    public static ClusterLayout of(Path directory, int count) {
        return of(directory, count, "127.0.0.1");
    }

    /** That many servers on free ports of an address of this machine. */
    public static ClusterLayout of(Path directory, int count, String address) {
        List<Integer> ports = FreePorts.take(3 * count);
        List<ServerAddress> servers = new ArrayList<>();
        List<String> http = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            servers.add(new ServerAddress(
                    "s" + (i + 1), address + ":" + ports.get(3 * i), address + ":" + ports.get(3 * i + 1)));
            http.add("127.0.0.1:" + ports.get(3 * i + 2));
        }
        ClusterLayout layout = new ClusterLayout(directory, servers, http, Timing.SHORT, 100_000, "4Mi");
        // As with ssctl cluster init, the cluster has a key, and so seals its jobs.
        try {
            Files.createDirectories(directory);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        SecretKeyFile.create(layout.secretKeyFile());
        return layout;
    }

    /** Snapshots often and keeps a short log, so that a server that was away must install a snapshot. */
    public ClusterLayout withShortLog(int entries) {
        return new ClusterLayout(directory, servers, http, timing, entries, "64Ki", security);
    }

    /** With the times of a configuration that sets none. */
    public ClusterLayout withDefaultTiming() {
        Timing leases = Timing.ofLease(Duration.ofMillis(NodeLimits.LEASE_MILLIS_DEFAULT));
        return with(
                new Timing(leases.lease(), leases.margin(), leases.heartbeat(), ServerConfig.ELECTION_TIMEOUT_DEFAULT));
    }

    /** With a lease that outlasts the restart of an agent on a loaded machine, for tests that lose no node. */
    public ClusterLayout withLongLease() {
        return with(Timing.ofLease(Duration.ofMinutes(5)));
    }

    /** With other times. */
    public ClusterLayout with(Timing other) {
        return new ClusterLayout(directory, servers, http, other, snapshotEveryEntries, logSegment, security);
    }

    /** With TLS from a new authority for servers and agents, and with authentication unless {@code auth} is null. */
    public ClusterLayout secured(@Nullable AuthConfig auth) {
        TestPki pki = new TestPki(directory.resolve("pki"));
        Security secured = new Security(pki, auth, pki.certificate("CN=admin,O=admin"));
        return new ClusterLayout(
                directory, servers, http, timing, snapshotEveryEntries, logSegment, Optional.of(secured));
    }

    /** The authority of a secured cluster. */
    public TestPki pki() {
        return security.orElseThrow().pki();
    }

    /** Credentials that may do everything: if secured, a certificate of the principal {@code admin}. */
    public Credentials admin() {
        return security.map(Security::admin).orElseGet(Credentials::plaintext);
    }

    /** The certificate files of a secured cluster's server. */
    public TlsFiles tls(int server) {
        ServerAddress address = servers.get(server);
        return pki().server(
                        String.valueOf(address.id()),
                        HostPort.parse(String.valueOf(address.client()))
                                .orElseThrow()
                                .host());
    }

    /** The line that an agent's configuration needs; empty without TLS. */
    public String agentTls(String node) {
        return security.map(secured -> secured.pki().agent(node))
                .map(files -> "tls: {ca: %s, cert: %s, key: %s}\n".formatted(files.ca(), files.cert(), files.key()))
                .orElse("");
    }

    public int size() {
        return servers.size();
    }

    public ServerConfig config(int server) {
        return config(server, servers);
    }

    /** Of a server that knows no others yet. */
    public ServerConfig configAlone(int server) {
        return config(server, List.of(servers.get(server)));
    }

    private ServerConfig config(int server, List<ServerAddress> known) {
        AuthConfig auth = security.map(Security::auth).orElse(null);
        return new ServerConfig(
                CLUSTER_ID,
                servers.get(server).id(),
                known,
                directory.resolve("s" + (server + 1)),
                false,
                http.get(server),
                timing.election(),
                timing.lease(),
                timing.margin(),
                timing.heartbeat(),
                Duration.ofMillis(SchedulingLimits.RESERVE_AFTER_MILLIS_DEFAULT),
                Duration.ofMillis(NodeLimits.HOLD_DOWN_MILLIS_DEFAULT),
                snapshotEveryEntries,
                logSegment,
                BackupConfig.NONE,
                security.isPresent() ? tls(server) : null,
                auth,
                // Tasks call the servers under other accounts, and from other hosts.
                auth == null,
                Files.exists(secretKeyFile()) ? secretKeyFile() : null,
                null,
                null,
                section("webhooks", WebhookConfig.class),
                section("mail", MailConfig.class),
                section("submitHook", SubmitHookConfig.class));
    }

    private <T extends Record> @Nullable T section(String name, Class<T> type) {
        return Files.exists(sectionFile(name)) ? ConfigFile.read(sectionFile(name), type) : null;
    }

    /** The section {@code mail} or {@code submitHook} of servers that start after a test has written it. */
    public Path sectionFile(String name) {
        return directory.resolve(name + ".yaml");
    }

    /** The section {@code webhooks} of servers that start after a test has written it. */
    public Path webhooksFile() {
        return sectionFile("webhooks");
    }

    /** Servers that start after a test has written it use it. */
    public Path secretKeyFile() {
        return directory.resolve("secrets.key");
    }

    public Endpoint endpoint(int server) {
        return Endpoint.parse(String.valueOf(servers.get(server).client()));
    }

    public List<Endpoint> endpoints() {
        List<Endpoint> endpoints = new ArrayList<>();
        for (int i = 0; i < size(); i++) {
            endpoints.add(endpoint(i));
        }
        return endpoints;
    }
}
