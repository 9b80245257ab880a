package io.surestate.server;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ReadOptions;
import io.surestate.daemon.ServiceManager;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.GrpcPeers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.LeaderHeader;
import io.surestate.server.api.Pages;
import io.surestate.server.api.Reads;
import io.surestate.server.api.Refused;
import io.surestate.server.api.RestoreGuard;
import io.surestate.server.api.ServerChannels;
import io.surestate.server.apply.ApplyLoop;
import io.surestate.server.apply.StateDirectory;
import io.surestate.server.backup.BackupSchedule;
import io.surestate.server.backup.BackupWriter;
import io.surestate.server.backup.BackupsService;
import io.surestate.server.backup.PeerSnapshots;
import io.surestate.server.cluster.ClusterService;
import io.surestate.server.cluster.MembershipChanges;
import io.surestate.server.cluster.MembershipMonitor;
import io.surestate.server.cluster.PeersService;
import io.surestate.server.cluster.ServerRegistry;
import io.surestate.server.console.WebConsole;
import io.surestate.server.election.LeaderMonitor;
import io.surestate.server.http.HttpEndpoint;
import io.surestate.server.http.Meters;
import io.surestate.server.job.JobsService;
import io.surestate.server.ledger.LedgerService;
import io.surestate.server.log.ReplicatedLog;
import io.surestate.server.node.AgentsService;
import io.surestate.server.node.NodesService;
import io.surestate.server.queue.QueueQueries;
import io.surestate.server.queue.SchedulingService;
import io.surestate.server.raft.RatisLog;
import io.surestate.server.relay.ExecRelay;
import io.surestate.server.relay.OutputRelay;
import io.surestate.server.request.Mutations;
import io.surestate.server.request.RequestsService;
import io.surestate.server.request.StateMemoryLimit;
import io.surestate.server.rest.RestApi;
import io.surestate.server.watch.ReplicaLag;
import io.surestate.server.watch.WatchOpening;
import io.surestate.server.watch.WatchService;
import io.surestate.server.wire.MessageMemoryLimit;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires and runs one server; the only class that creates its threads and services. {@link #start} returns once it
 * listens; {@link #close} stops everything in reverse order.
 */
public final class ServerAssembly implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerAssembly.class);
    private static final MemoryLimits MEMORY = MemoryLimits.ofThisProcess();
    private static final long POLL_MILLIS = 50;
    private static final long WATCH_POLL_MILLIS = 1_000;
    private static final long BACKUP_POLL_MILLIS = 3_000;
    private static final long LEADERSHIP_POLL_MILLIS = 100;
    private static final long STATUS_MILLIS = 1_000;
    private static final long NOTE_NANOS = 1_000_000_000;
    private static final long APPLY_WAIT_MILLIS = 100;
    private static final long STOP_WAIT_MILLIS = 2_000;
    private static final long LOG_CLOSE_MILLIS = 30_000;
    private static final int REQUEST_THREADS = 16;
    private static final int REQUESTS_WAITING_MAX = 10_000;

    private final ServerConfig config;
    private final Consumer<Throwable> onFault;
    private final Optional<ServerTls> tls;
    private final ScheduledExecutorService tlsReloader =
            Executors.newSingleThreadScheduledExecutor(named("surestate-tls"));
    private final DataDir dataDir;
    private final Meters meters = new Meters();
    private final ScheduledExecutorService leaderLoop;
    private final ExecutorService historyReader;
    private final ThreadPoolExecutor requests;
    private final Thread applyThread;
    private final ServerCore core;
    private final ServerChannels channels;
    private final LeaderCalls leaderCalls;
    private final AccessAssembly access;
    private final Reads reads;
    private final HealthStatusManager health = new HealthStatusManager();
    private final JoinState joinState;
    private final ServerRegistry directory;
    private final MembershipMonitor vote;
    private final LeaderMonitor leaderMonitor;
    private final WatchService watch;
    private final BackupWriter backups;

    /** One for a client, one for the schedule. */
    private final ScheduledExecutorService backupThreads =
            Executors.newScheduledThreadPool(2, named("surestate-backup"));

    private final ExecutorService forecasts = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QueueQueries.WAITING_MAX), named("surestate-forecast"));
    private final Server grpc;
    private final HttpEndpoint http;
    private final AtomicBoolean pollPending = new AtomicBoolean();
    /** Apply thread only. */
    private long notedNanos = System.nanoTime();

    private volatile boolean stopping;
    /** Until then more may be committed, and the log ends only after all of it was applied. */
    private volatile boolean logClosed;

    /**
     * Locks the data directory and puts everything together.
     *
     * @param first what an empty data directory is taken for
     * @param onFault called when this server has a fatal error; the process must end
     */
    public ServerAssembly(ServerConfig config, FirstStart first, Consumer<Throwable> onFault) {
        this.config = config;
        this.onFault = onFault;
        tls = Optional.ofNullable(config.tls()).map(files -> ServerTls.load(files, config.serverId()));
        dataDir = DataDir.open(config, first);
        leaderLoop = Executors.newSingleThreadScheduledExecutor(named("surestate-leader"));
        historyReader = Executors.newSingleThreadExecutor(named("surestate-history"));
        requests = new ThreadPoolExecutor(
                REQUEST_THREADS,
                REQUEST_THREADS,
                1,
                TimeUnit.MINUTES,
                new ArrayBlockingQueue<>(REQUESTS_WAITING_MAX),
                named("surestate-request"));
        requests.allowCoreThreadTimeOut(true);
        channels = new ServerChannels(() -> log().voters(), tls.map(ServerTls::peers));
        StateDirectory stateDirectory = new StateDirectory(dataDir.directory().resolve("state"));
        core = new ServerCore(
                new ServerCore.Environment(
                        config.serverId(),
                        LogAssembly.initCluster(config),
                        System::currentTimeMillis,
                        System::nanoTime,
                        this::onLeaderLoop,
                        historyReader,
                        stateDirectory::open,
                        MEMORY,
                        meters,
                        log -> notLeader(),
                        this::fault),
                consumer -> new RatisLog(
                        LogAssembly.settings(config, dataDir, MEMORY),
                        consumer,
                        new GrpcPeers(channels),
                        new PeerSnapshots(channels, config.clusterId(), config.serverId()),
                        tls.map(ServerTls::peers)));
        leaderCalls = new LeaderCalls(core.log(), config.serverId(), channels);
        meters.bind(core.log(), core.applyLoop(), core.commit());
        meters.bindExposure(config.exposed());
        applyThread = named("surestate-apply").newThread(this::runApply);
        core.applyLoop().afterChange(this::askPoll);
        reads = new Reads(core.applyLoop().views(), core.readIndex());
        access = new AccessAssembly(config, reads, leaderCalls, requests);
        joinState = new JoinState(
                config,
                dataDir,
                core.log(),
                () -> {
                    stateDirectory.loadRocksDb();
                    ratis().start();
                },
                core.applyLoop().views(),
                this::fault);
        directory = new ServerRegistry(
                new ServerRegistry.Identity(
                        config.clusterId(), config.self().voter(), Version.current(), config.exposed()),
                core.log(),
                core.applyLoop().views(),
                channels,
                joinState);
        vote = new MembershipMonitor(directory, dataDir::voted, this::fault);
        leaderMonitor = new LeaderMonitor(
                config.serverId(), core.log(), ratis().elections(), channels, config.electionTimeout());
        watch = watchService();
        backups = new BackupWriter(
                core.applyLoop(),
                reads,
                core.log(),
                ratis()::newestSnapshot,
                dataDir.directory().resolve("state/checkpoints.tmp"),
                Version.current());
        List<ServerServiceDefinition> services = services();
        grpc = GrpcEndpoint.create(
                String.valueOf(config.self().client()),
                tls,
                services,
                requests,
                new MessageMemoryLimit(MEMORY.clientMessages()));
        http = new HttpEndpoint(
                new InetSocketAddress(ServerConfig.host(config.http()), ServerConfig.port(config.http())),
                meters::scrape,
                core.agents().telemetry()::gauges,
                this::newestState,
                tls.map(ServerTls::clients),
                access.http(),
                new WebConsole(
                        Optional.ofNullable(config.auth())
                                .map(auth -> auth.oidc())
                                .orElse(List.of()),
                        HttpsProxy.of(System.getenv())),
                new RestApi(services, requests, MEMORY.clientMessages(), config.auth() != null));
    }

    private CompletableFuture<?> newestState() {
        Optional<String> problem = joinState.waitsFor().or(log()::applyStall);
        return problem.<CompletableFuture<?>>map(
                        reason -> CompletableFuture.failedFuture(Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, reason)))
                .orElseGet(() -> reads.view(ReadOptions.getDefaultInstance()));
    }

    private Refused notLeader() {
        return leaderCalls.notLeader();
    }

    private WatchService watchService() {
        WatchOpening opening =
                new WatchOpening(core.watchFeed(), reads, core.applyLoop().views());
        return new WatchService(core.watchFeed(), opening, requests, System::nanoTime);
    }

    /** The services behind their access control, for both the gRPC and the HTTP port. */
    private List<ServerServiceDefinition> services() {
        ApplyLoop applyLoop = core.applyLoop();
        ApiContext api = new ApiContext(reads, new Pages(reads, System::nanoTime), leaderCalls);
        StateMemoryLimit memory = new StateMemoryLimit(MEMORY.liveState());
        Mutations mutations = new Mutations(core.commit(), core.clock(), leaderCalls, reads, memory);
        OutputRelay outputs = new OutputRelay(core.agents(), config.serverId());
        ExecRelay execs = new ExecRelay(core.agents(), config.serverId());
        List<BindableService> services = List.of(
                new JobsService(mutations, core.scheduling(), ServerCore.feasibility(), outputs, execs, api),
                new SchedulingService(mutations, new QueueQueries(core.scheduling(), forecasts), api),
                new NodesService(mutations, core.agents(), core.migration()::reason, api),
                new LedgerService(mutations, api),
                new RequestsService(core.commit(), memory, api),
                new ClusterService(mutations, directory, serverChanges(), api, core.log(), applyLoop, core.clock()),
                new PeersService(
                        config.serverId(),
                        core.log(),
                        core.readIndex(),
                        leaderCalls,
                        leaderMonitor,
                        joinState::welcome),
                watch,
                new AgentsService(core.agents(), outputs, execs, leaderCalls, access.jobTokenKeys()),
                access.service(mutations, core.log()::voters, channels),
                new BackupsService(backups, backupThreads),
                health.getHealthService(),
                ProtoReflectionServiceV1.newInstance());
        // The last interceptor runs first. Access control needs parsed requests for the audit log.
        return services.stream()
                .map(service -> ServerInterceptors.intercept(
                        service,
                        new LeaderHeader(leaderCalls),
                        new RestoreGuard(applyLoop.views()),
                        access.interceptor()))
                .toList();
    }

    private MembershipChanges serverChanges() {
        return new MembershipChanges(directory, ratis().membership(), core.log(), leaderCalls);
    }

    private RatisLog ratis() {
        return (RatisLog) core.log();
    }

    /**
     * Opens the state, joins the others and listens.
     *
     * @param manager gets a watchdog ping and the status from each iteration of the leader loop
     */
    public void start(ServiceManager manager) {
        if (config.exposed()) {
            LOG.warn(
                    "Authentication is off: anybody who reaches {} or {} can run commands on every node. Configure tls and auth; see docs/tls.md",
                    config.self().client(),
                    config.self().peer());
        }
        tls.map(ServerTls::store).ifPresent(this::scheduleTlsReload);
        applyThread.start();
        access.start();
        if (dataDir.waits()) {
            LOG.info("Waiting to join: {}", joinState.waitsFor().orElse(""));
        } else {
            joinState.begin();
        }
        repeat(core::poll, POLL_MILLIS);
        repeat(watch::poll, WATCH_POLL_MILLIS);
        ReplicaLag lag = new ReplicaLag(() -> reads.newest().revision(), this::readIndexesOfOthers);
        repeat(() -> watch.endIfStalled(lag), WATCH_POLL_MILLIS);
        repeat(ratis()::poll, LEADERSHIP_POLL_MILLIS);
        try {
            grpc.start();
        } catch (IOException cannotListen) {
            throw new UncheckedIOException(
                    "client port: " + config.self().client() + ": " + cannotListen.getMessage(), cannotListen);
        }
        repeat(
                () -> {
                    manager.beat();
                    manager.status(statusLine());
                    vote.poll();
                },
                STATUS_MILLIS);
        repeat(leaderMonitor::poll, LEADERSHIP_POLL_MILLIS);
        http.start();
        health.setStatus("", ServingStatus.SERVING);
        if (!config.backup().dir().isEmpty()) {
            scheduleBackups();
        }
    }

    private Stream<CompletableFuture<Long>> readIndexesOfOthers() {
        return log().voters().stream()
                .filter(voter -> !voter.id().equals(config.serverId()))
                .map(voter -> new GrpcPeers(channels).readIndex(voter.id()));
    }

    private void scheduleTlsReload(TlsStore store) {
        meters.bindTls(store);
        Runnable reload = () -> {
            Optional<X509Certificate> before = store.certificate();
            store.reload();
            if (!before.equals(store.certificate())) {
                channels.reconnect();
            }
        };
        tlsReloader.scheduleWithFixedDelay(
                reload, TlsStore.RELOAD_MILLIS, TlsStore.RELOAD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void scheduleBackups() {
        BackupSchedule schedule = new BackupSchedule(
                config.backup(),
                config.clusterId(),
                config.serverId(),
                out -> backups.write(ReadOptions.getDefaultInstance(), out));
        meters.bindBackups(schedule::newest);
        backupThreads.scheduleWithFixedDelay(
                () -> schedule.poll(Instant.now()), BACKUP_POLL_MILLIS, BACKUP_POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The status line for systemd. */
    private String statusLine() {
        return joinState.waitsFor().orElseGet(() -> {
            String self = config.serverId();
            return core.log()
                    .leadership()
                    .leaderId()
                    .map(leader -> leader.equals(self) ? self + " leads" : self + " follows " + leader)
                    .orElse(self + " knows no leader");
        });
    }

    private void repeat(Runnable work, long everyMillis) {
        onLeaderLoop(() -> {
            work.run();
            if (!stopping) {
                leaderLoop.schedule(() -> repeat(work, everyMillis), everyMillis, TimeUnit.MILLISECONDS);
            }
        });
    }

    /** A bug in leader work is fatal, so that another server takes over. */
    private void onLeaderLoop(Runnable work) {
        try {
            leaderLoop.execute(() -> {
                try {
                    work.run();
                } catch (RuntimeException defect) {
                    fault(defect);
                }
            });
        } catch (RejectedExecutionException alreadyStopped) {
            if (!stopping) {
                throw alreadyStopped;
            }
        }
    }

    private void fault(Throwable cause) {
        if (!stopping) {
            onFault.accept(cause);
        }
    }

    /** One waiting poll is enough, however much was applied; followers have no controllers. */
    private void askPoll() {
        if (!stopping && log().leadership().leading() && pollPending.compareAndSet(false, true)) {
            onLeaderLoop(() -> {
                pollPending.set(false);
                core.poll();
            });
        }
    }

    private void runApply() {
        while (!logClosed || core.applyLoop().backlog() > 0) {
            try {
                core.applyLoop().awaitWork(APPLY_WAIT_MILLIS);
                noteReached();
            } catch (InterruptedException interrupted) {
                return;
            }
        }
    }

    /** Here, because the leader's controllers must not wait for a disk. */
    private void noteReached() {
        long now = System.nanoTime();
        if (joinState.begun() && now - notedNanos >= NOTE_NANOS) {
            notedNanos = now;
            ratis().noteReached();
        }
    }

    public ReplicatedLog log() {
        return core.log();
    }

    /** Every RPC that is served, by name. */
    public List<MethodDescriptor<?, ?>> methods() {
        return grpc.getServices().stream()
                .<MethodDescriptor<?, ?>>flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                .sorted(Comparator.comparing(MethodDescriptor::getFullMethodName))
                .toList();
    }

    public ServerCore core() {
        return core;
    }

    @Override
    public void close() {
        health.enterTerminalState();
        stopping = true;
        grpc.shutdown();
        http.close();
        leaderLoop.shutdownNow();
        historyReader.shutdownNow();
        backupThreads.shutdownNow();
        forecasts.shutdownNow();
        tlsReloader.shutdown();
        grpc.shutdownNow();
        closeLog();
        logClosed = true;
        channels.close();
        requests.shutdownNow();
        await(applyThread, STOP_WAIT_MILLIS);
        core.applyLoop().suspend();
        access.close();
        meters.close();
        dataDir.close();
    }

    /** The disk is consistent at all times, so shutdown does not wait for a log that hangs. */
    private void closeLog() {
        Thread closing = new Thread(core.log()::close, "surestate-log-close");
        closing.setDaemon(true);
        closing.start();
        await(closing, LOG_CLOSE_MILLIS);
    }

    private static void await(Thread thread, long millis) {
        try {
            thread.join(millis);
            thread.interrupt();
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }

    static ThreadFactory named(String name) {
        AtomicInteger number = new AtomicInteger();
        return work -> {
            Thread thread = new Thread(work, name + "-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }
}
