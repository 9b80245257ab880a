package io.surestate.server.config;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.surestate.api.HostPort;
import io.surestate.api.Names;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.manifest.Quantity;
import io.surestate.manifest.config.NotEmpty;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.server.provider.ProviderConfig;
import io.surestate.server.redfish.CoolingUnitConfig;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.subsystem.backup.BackupConfig;
import io.surestate.server.subsystem.submithook.SubmitHookConfig;
import io.surestate.server.subsystem.webhook.MailConfig;
import io.surestate.server.subsystem.webhook.WebhookConfig;
import io.surestate.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The validated content of {@code surestated.yaml}. The configuration reference is generated from these comments.
 *
 * @param clusterId Cluster name, a DNS subdomain; the same on all servers and agents. Required.
 * @param serverId The id of this server's entry in {@code servers}. Required.
 * @param servers The 1, 3 or 5 members of a new cluster, identical on all of them; afterwards the log holds the
 *     membership. A joining server may list only itself. Required.
 * @param dataDir Directory for this server's log, snapshots and database, on one file system. Required.
 * @param initialized Refuse an empty data directory even with {@code --init} or {@code --bootstrap}; {@code --join} still accepts one.
 *     Set it after the first start. Default: {@code false}.
 * @param http Listen address for the HTTP API, the console, metrics and health checks, as {@code host:port}. Default: {@code 127.0.0.1:7302}.
 * @param electionTimeout A follower starts an election after one to two times this without a leader; 100ms to 1m.
 *     Default: {@code 1s}.
 * @param lease Duration of a node's lease; 2s to 1h, and at least five times {@code electionTimeout}. Only for a new
 *     cluster; later use {@code ssctl apply}. Default: {@code 20s}.
 * @param leaseMargin Extra wait after the lease before a node is declared lost; 100ms to 1m. Only for a new cluster; later use {@code ssctl apply}.
 *     Default: {@code 2s}.
 * @param heartbeat Interval of agent heartbeats; 100ms to 1m, and at most half of {@code lease}; more than a third of it gives a warning.
 *     Only for a new cluster; later use {@code ssctl apply}. Default: {@code 1s}.
 * @param reserveAfter How long a job waits for a backfill reservation where time limits give it no start; 1s to 30d. Only for a new
 *     cluster; later use {@code ssctl apply}. Default: {@code 5m}.
 * @param holdDown How long a device must stay healthy after its second fault, doubling with each further one; 1s to 1d.
 *     Only for a new cluster; later use {@code ssctl apply}. Default: {@code 1h}.
 * @param snapshotEveryEntries Log entries that trigger a snapshot, at least 100. Replay time, log size and age
 *     trigger one too. Default: {@code 100000}.
 * @param logSegment Size of one log file; 64Ki to 1Gi, capped at 1/32 of the heap. Larger files slow down starts.
 *     Default: {@code 4Mi}.
 * @param backup Scheduled backups.
 * @param tls Certificates that encrypt all three ports. Relative paths start at this file's directory; changed files are
 *     reloaded. Default: no encryption.
 * @param auth Authentication and roles; needs {@code tls}. Default: the server listens only on loopback, and serves
 *     only its own account and root.
 * @param allowUnauthenticated Without {@code auth}, listen on any address, and let everybody who reaches the server run
 *     commands on every node. Default: {@code false}.
 * @param secretKeyFile File with the keys that encrypt secrets, scripts and variables, the same on all servers and
 *     outside {@code dataDir}. A relative path starts at this file's directory; a changed file is reloaded. Default:
 *     none, so there are no secrets. With {@code auth}, the server takes no job without it.
 * @param coolingUnits Cooling units that power budgets can name, the same on all servers. Default: none.
 * @param poolProviders Providers that node pools can name, the same on all servers. Default: none.
 * @param webhooks Where notifications of jobs may go.
 * @param mail How the leader sends mail about jobs. Default: it sends none.
 * @param submitHook A program that may refuse or amend jobs. Default: none.
 */
public record ServerConfig(
        String clusterId,
        String serverId,
        List<ServerAddress> servers,
        Path dataDir,
        boolean initialized,
        String http,
        Duration electionTimeout,
        Duration lease,
        Duration leaseMargin,
        Duration heartbeat,
        Duration reserveAfter,
        Duration holdDown,
        int snapshotEveryEntries,
        String logSegment,
        BackupConfig backup,

        @JsonInclude(JsonInclude.Include.NON_NULL) @NotEmpty @Nullable
        TlsFiles tls,

        @JsonInclude(JsonInclude.Include.NON_NULL) @NotEmpty @Nullable
        AuthConfig auth,

        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean allowUnauthenticated,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Path secretKeyFile,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<CoolingUnitConfig> coolingUnits,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ProviderConfig> poolProviders,
        WebhookConfig webhooks,

        @JsonInclude(JsonInclude.Include.NON_NULL) @NotEmpty @Nullable
        MailConfig mail,

        @JsonInclude(JsonInclude.Include.NON_NULL) @NotEmpty @Nullable
        SubmitHookConfig submitHook) {
    private static final String HTTP_DEFAULT = "127.0.0.1:7302";
    public static final Duration ELECTION_TIMEOUT_DEFAULT = Duration.ofSeconds(1);

    private static final String LOG_SEGMENT_DEFAULT = "4Mi";
    private static final long LOG_SEGMENT_BYTES_MIN = 64 << 10;
    private static final long LOG_SEGMENT_BYTES_MAX = 1 << 30;
    private static final int SNAPSHOT_EVERY_ENTRIES_DEFAULT = 100_000;

    /**
     * A voting member.
     *
     * @param id Server name, a DNS subdomain, unique in the cluster. Required.
     * @param peer Raft address, as {@code host:port}. It is both bound and advertised, so it cannot be a wildcard.
     *     Required.
     * @param client Address for clients, agents and forwarded requests, as {@code host:port}; also bound and
     *     advertised. Required.
     */
    public record ServerAddress(
            @Nullable String id,
            @Nullable String peer,
            @Nullable String client) {
        public ServerAddress {
            require(Names.subdomainProblem("servers.id", id == null ? "" : id));
            reachable("servers.peer", peer);
            reachable("servers.client", client);
        }

        public Voter voter() {
            return new Voter(String.valueOf(id), String.valueOf(peer), String.valueOf(client));
        }
    }

    public ServerConfig(
            @Nullable String clusterId,
            @Nullable String serverId,
            @Nullable List<ServerAddress> servers,
            @Nullable Path dataDir,
            boolean initialized,
            @Nullable String http,
            @Nullable Duration electionTimeout,
            @Nullable Duration lease,
            @Nullable Duration leaseMargin,
            @Nullable Duration heartbeat,
            @Nullable Duration reserveAfter,
            @Nullable Duration holdDown,
            int snapshotEveryEntries,
            @Nullable String logSegment,
            @Nullable BackupConfig backup,
            @Nullable TlsFiles tls,
            @Nullable AuthConfig auth,
            boolean allowUnauthenticated,
            @Nullable Path secretKeyFile,
            @Nullable List<CoolingUnitConfig> coolingUnits,
            @Nullable List<ProviderConfig> poolProviders,
            @Nullable WebhookConfig webhooks,
            @Nullable MailConfig mail,
            @Nullable SubmitHookConfig submitHook) {
        this.clusterId = clusterId == null ? "" : clusterId;
        this.serverId = serverId == null ? "" : serverId;
        this.servers = servers == null ? List.of() : List.copyOf(servers);
        this.dataDir = dataDir == null ? Path.of("") : dataDir;
        this.initialized = initialized;
        this.http = http == null ? HTTP_DEFAULT : http;
        this.electionTimeout = or(electionTimeout, ELECTION_TIMEOUT_DEFAULT);
        this.lease = or(lease, Duration.ofMillis(NodeLimits.LEASE_MILLIS_DEFAULT));
        this.leaseMargin = or(leaseMargin, Duration.ofMillis(NodeLimits.LEASE_MARGIN_MILLIS_DEFAULT));
        this.heartbeat = or(heartbeat, Duration.ofMillis(NodeLimits.HEARTBEAT_MILLIS_DEFAULT));
        this.reserveAfter = or(reserveAfter, Duration.ofMillis(SchedulingLimits.RESERVE_AFTER_MILLIS_DEFAULT));
        this.holdDown = or(holdDown, Duration.ofMillis(NodeLimits.HOLD_DOWN_MILLIS_DEFAULT));
        this.snapshotEveryEntries = snapshotEveryEntries == 0 ? SNAPSHOT_EVERY_ENTRIES_DEFAULT : snapshotEveryEntries;
        this.logSegment = logSegment == null ? LOG_SEGMENT_DEFAULT : logSegment;
        this.backup = backup == null ? BackupConfig.NONE : backup;
        this.tls = tls;
        this.auth = auth;
        this.allowUnauthenticated = allowUnauthenticated;
        this.secretKeyFile = secretKeyFile;
        this.coolingUnits = coolingUnits == null ? List.of() : List.copyOf(coolingUnits);
        this.poolProviders = poolProviders == null ? List.of() : List.copyOf(poolProviders);
        this.webhooks = webhooks == null ? WebhookConfig.NONE : webhooks;
        this.mail = mail;
        this.submitHook = submitHook;
        check();
    }

    private void check() {
        require(Names.subdomainProblem("clusterId", clusterId));
        require(Names.subdomainProblem("serverId", serverId));
        if (servers.size() != 1 && servers.size() != 3 && servers.size() != 5) {
            throw new IllegalArgumentException("servers: " + servers.size() + " (expected: 1, 3 or 5 voters)");
        }
        if (servers.stream().map(ServerAddress::id).distinct().count() != servers.size()) {
            throw new IllegalArgumentException("servers.id: given twice (expected: each id once)");
        }
        if (servers.stream().noneMatch(server -> serverId.equals(server.id()))) {
            throw new IllegalArgumentException(Names.message("serverId", serverId, "the id of one of servers"));
        }
        if (dataDir.toString().isEmpty()) {
            throw new IllegalArgumentException("dataDir: absent (expected: a directory of this server's own)");
        }
        if (auth != null && tls == null) {
            throw new IllegalArgumentException(
                    "auth: given without tls (expected: a tls section too, so that tokens are encrypted)");
        }
        if (secretKeyFile != null
                && secretKeyFile.isAbsolute()
                && secretKeyFile.normalize().startsWith(dataDir.toAbsolutePath().normalize())) {
            throw new IllegalArgumentException(Names.message(
                    "secretKeyFile", secretKeyFile.toString(), "outside dataDir, which holds what it encrypts"));
        }
        if (poolProviders.stream().map(ProviderConfig::name).distinct().count() != poolProviders.size()) {
            throw new IllegalArgumentException("poolProviders.name: given twice (expected: each name once)");
        }
        if (coolingUnits.stream().map(CoolingUnitConfig::name).distinct().count() != coolingUnits.size()) {
            throw new IllegalArgumentException("coolingUnits.name: given twice (expected: each name once)");
        }
        hostPort("http", http);
        range("electionTimeout", electionTimeout, 100, 60_000);
        range("lease", lease, NodeLimits.LEASE_MILLIS_MIN, NodeLimits.LEASE_MILLIS_MAX);
        if (lease.compareTo(electionTimeout.multipliedBy(NodeLimits.LEASE_ELECTIONS_MIN)) < 0) {
            throw new IllegalArgumentException("lease: " + lease.toMillis() + "ms (expected: at least "
                    + NodeLimits.LEASE_ELECTIONS_MIN + " times electionTimeout, so that it outlasts an election)");
        }
        range("leaseMargin", leaseMargin, NodeLimits.LEASE_MARGIN_MILLIS_MIN, NodeLimits.LEASE_MARGIN_MILLIS_MAX);
        range("heartbeat", heartbeat, NodeLimits.HEARTBEAT_MILLIS_MIN, NodeLimits.HEARTBEAT_MILLIS_MAX);
        range(
                "reserveAfter",
                reserveAfter,
                SchedulingLimits.RESERVE_AFTER_MILLIS_MIN,
                SchedulingLimits.RESERVE_AFTER_MILLIS_MAX);
        range("holdDown", holdDown, NodeLimits.HOLD_DOWN_MILLIS_MIN, NodeLimits.HOLD_DOWN_MILLIS_MAX);
        if (snapshotEveryEntries < 100) {
            throw new IllegalArgumentException(
                    "snapshotEveryEntries: " + snapshotEveryEntries + " (expected: 100 or more)");
        }
        if (logSegmentBytes() < LOG_SEGMENT_BYTES_MIN || logSegmentBytes() > LOG_SEGMENT_BYTES_MAX) {
            throw new IllegalArgumentException(Names.message("logSegment", logSegment, "64Ki-1Gi"));
        }
    }

    /** Why these settings cannot form a new cluster. Not checked on reading: a server of an existing cluster ignores them. */
    public Optional<String> bootstrapProblem() {
        return heartbeatProblem()
                .or(() -> BootstrapAddresses.problem(
                        servers.stream().map(ServerAddress::voter).toList()));
    }

    /** What a new cluster accepts from this file although {@code ssctl apply} refuses it. */
    public Optional<String> bootstrapWarning() {
        return heartbeat.multipliedBy(NodeLimits.HEARTBEATS_MISSED_MAX).compareTo(lease) <= 0
                ? Optional.empty()
                : Optional.of(Names.message(
                        "heartbeat",
                        Quantity.formatDuration(heartbeat.toMillis()),
                        "at most a third of the lease, or leases expire on healthy nodes"));
    }

    private Optional<String> heartbeatProblem() {
        return heartbeat.multipliedBy(2).compareTo(lease) <= 0
                ? Optional.empty()
                : Optional.of(Names.message(
                        "heartbeat",
                        Quantity.formatDuration(heartbeat.toMillis()),
                        "at most half of the lease of " + Quantity.formatDuration(lease.toMillis())
                                + ", or one late heartbeat stops tasks"));
    }

    /** The configuration in effect with this much memory. */
    public ServerConfig within(MemoryLimits memory) {
        if (logSegmentBytes() <= memory.logSegment()) {
            return this;
        }
        return with(Quantity.formatBytes(memory.logSegment()), tls, secretKeyFile);
    }

    /** With the paths of certificates and keys resolved against the directory of the configuration file. */
    public ServerConfig relativeTo(Path configFile) {
        return with(
                logSegment,
                tls == null ? null : tls.relativeTo(configFile),
                secretKeyFile == null ? null : configFile.toAbsolutePath().resolveSibling(secretKeyFile));
    }

    public boolean servesOwnAccountOnly() {
        return auth == null && !allowUnauthenticated;
    }

    /** Why the server must not listen on its addresses. Not checked on reading: a restore or a repair opens no port. */
    public Optional<String> listenProblem() {
        return Stream.of(
                        Map.entry("servers.client", String.valueOf(self().client())),
                        Map.entry("servers.peer", String.valueOf(self().peer())),
                        Map.entry("http", http))
                .filter(key -> servesOwnAccountOnly() && isBeyondLoopback(key.getValue()))
                .findFirst()
                .map(
                        key -> Names.message(
                                key.getKey(),
                                key.getValue(),
                                "127.0.0.1, or the sections tls and auth, as ssctl cluster init writes them;"
                                        + " allowUnauthenticated: true lets everybody who reaches the server run commands on every node"));
    }

    /** Whether other machines can reach the client or Raft port while callers are not authenticated. */
    public boolean exposed() {
        return auth == null && (isBeyondLoopback(self().client()) || isBeyondLoopback(self().peer()));
    }

    private static boolean isBeyondLoopback(@Nullable String address) {
        return !HostPort.parse(String.valueOf(address)).orElseThrow().isLoopback();
    }

    private ServerConfig with(String segment, @Nullable TlsFiles files, @Nullable Path keyFile) {
        return new ServerConfig(
                clusterId,
                serverId,
                servers,
                dataDir,
                initialized,
                http,
                electionTimeout,
                lease,
                leaseMargin,
                heartbeat,
                reserveAfter,
                holdDown,
                snapshotEveryEntries,
                segment,
                backup,
                files,
                auth,
                allowUnauthenticated,
                keyFile,
                coolingUnits,
                poolProviders,
                webhooks,
                mail,
                submitHook);
    }

    public long logSegmentBytes() {
        return Quantity.bytes("logSegment", logSegment);
    }

    /** This server's own addresses. */
    public ServerAddress self() {
        return servers.stream()
                .filter(server -> serverId.equals(server.id()))
                .findFirst()
                .orElseThrow();
    }

    private static Duration or(@Nullable Duration given, Duration otherwise) {
        return given == null ? otherwise : given;
    }

    private static void range(String field, Duration value, long minMillis, long maxMillis) {
        if (value.toMillis() < minMillis || value.toMillis() > maxMillis) {
            throw new IllegalArgumentException(
                    field + ": " + value.toMillis() + "ms (expected: " + minMillis + "ms-" + maxMillis + "ms)");
        }
    }

    private static void reachable(String field, @Nullable String address) {
        hostPort(field, address);
        if (address != null && HostPort.parse(address).orElseThrow().isWildcard()) {
            throw new IllegalArgumentException(
                    Names.message(field, address, "an address at which the others reach it"));
        }
    }

    private static void hostPort(String field, @Nullable String address) {
        require(Names.hostPortProblem(field, address == null ? "" : address));
    }

    public static String host(String hostPort) {
        return hostPort.substring(0, hostPort.lastIndexOf(':'));
    }

    public static int port(String hostPort) {
        return Integer.parseInt(hostPort.substring(hostPort.lastIndexOf(':') + 1));
    }

    private static void require(Optional<String> problem) {
        problem.ifPresent(message -> {
            throw new IllegalArgumentException(message);
        });
    }
}
