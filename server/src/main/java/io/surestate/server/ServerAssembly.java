package io.surestate.server;

import com.google.common.collect.Streams;
import io.grpc.MethodDescriptor;
import io.surestate.api.HostPort;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Job;
import io.surestate.daemon.ServiceManager;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.server.access.oidc.OidcIssuer;
import io.surestate.server.access.privacy.SealedReplies;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.Pages;
import io.surestate.server.api.ReadPool;
import io.surestate.server.api.Reads;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.api.request.StateMemoryLimit;
import io.surestate.server.config.MemoryLimits;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.config.ServerTls;
import io.surestate.server.datadir.DataDir;
import io.surestate.server.datadir.DivergenceMarker;
import io.surestate.server.datadir.FirstStart;
import io.surestate.server.datadir.LogAssembly;
import io.surestate.server.federation.RegionChannels;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.metrics.Meters;
import io.surestate.server.metrics.Metric;
import io.surestate.server.replication.divergence.DivergenceMonitor;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.attestation.AttestationSubsystem;
import io.surestate.server.subsystem.backup.BackupSubsystem;
import io.surestate.server.subsystem.cluster.ClusterSubsystem;
import io.surestate.server.subsystem.cluster.DivergenceSubsystem;
import io.surestate.server.subsystem.diagnostics.DiagnosticsSubsystem;
import io.surestate.server.subsystem.discovery.DiscoverySubsystem;
import io.surestate.server.subsystem.endpoints.EndpointsSubsystem;
import io.surestate.server.subsystem.job.FailureOutputs;
import io.surestate.server.subsystem.job.JobSubmissions;
import io.surestate.server.subsystem.job.JobSubsystem;
import io.surestate.server.subsystem.job.NodeShareCache;
import io.surestate.server.subsystem.ledger.LedgerSubsystem;
import io.surestate.server.subsystem.maintenance.MaintenanceSubsystem;
import io.surestate.server.subsystem.monitoring.MonitoringSubsystem;
import io.surestate.server.subsystem.monitoring.TlsMetrics;
import io.surestate.server.subsystem.node.NodeSubsystem;
import io.surestate.server.subsystem.pool.PoolSubsystem;
import io.surestate.server.subsystem.power.PowerSubsystem;
import io.surestate.server.subsystem.prediction.ForecastSubsystem;
import io.surestate.server.subsystem.prediction.PredictionSubsystem;
import io.surestate.server.subsystem.queue.QueueSubsystem;
import io.surestate.server.subsystem.region.JobImporter;
import io.surestate.server.subsystem.region.RegionSubsystem;
import io.surestate.server.subsystem.request.RequestSubsystem;
import io.surestate.server.subsystem.resource.ResourceSubsystem;
import io.surestate.server.subsystem.scheduling.Feasibility;
import io.surestate.server.subsystem.secret.SecretSubsystem;
import io.surestate.server.subsystem.service.ReplicaAdmission;
import io.surestate.server.subsystem.service.ServiceSubsystem;
import io.surestate.server.subsystem.settings.SettingsSubsystem;
import io.surestate.server.subsystem.staging.StagingSubsystem;
import io.surestate.server.subsystem.stall.StallSubsystem;
import io.surestate.server.subsystem.submithook.SubmitHook;
import io.surestate.server.subsystem.usage.UsageSubsystem;
import io.surestate.server.subsystem.watch.WatchSubsystem;
import io.surestate.server.subsystem.webhook.Destinations;
import io.surestate.server.subsystem.webhook.WebhookSubsystem;
import io.surestate.server.thread.ServerThreads;
import io.surestate.server.transport.rest.Route;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterState;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds and runs one server. This is the place to see what a server consists of: {@code ReplicationAssembly} has the
 * log and the state, the constructor lists the subsystems that work on them, and {@code TransportAssembly} opens the
 * ports to those subsystems. A new capability is one more entry in that list.
 *
 * <p>These rules always hold:
 *
 * <ul>
 *   <li>A server locks its data directory before it opens the log, and does not start if its state was found to differ
 *       from that of the other servers.
 *   <li>Subsystems start in the order of the list, before the ports open, and are closed in reverse order. Every server
 *       has all of them, but their controllers run only while it leads.
 *   <li>A subsystem reads immutable views of the state, and changes the state only by proposing a command.
 * </ul>
 *
 * <p>A submitted job reaches {@code JobSubsystem} after the transport has authenticated its caller. A follower forwards
 * it to the leader. There the job is validated, and every subsystem may complete or refuse it. {@code Mutations} then
 * adds the request's key, by which a repeated request is recognized, and hands the command to {@code GroupCommit}. The
 * caller gets its answer once the leader has applied the entry.
 *
 * <p>{@link #start} returns once the server listens, and {@link #close} stops everything.
 */
public final class ServerAssembly implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerAssembly.class);
    private static final long STATUS_MILLIS = 1_000;
    private static final double NANOS_PER_SECOND = 1e9;

    private final ServerConfig config;
    private final DataDir dataDir;
    private final StartLog phases = StartLog.ofThisProcess();
    private final Meters meters;
    private final ServerThreads threads;
    private final ReplicationAssembly replication;
    private final List<Subsystem> subsystems;
    /** It is built while the state loads, since each takes one core for a while. */
    private final CompletableFuture<TransportAssembly> transport = new CompletableFuture<>();

    private final Supplier<TransportAssembly> buildTransport;
    private final AtomicBoolean building = new AtomicBoolean();

    /**
     * Locks the data directory and puts everything together.
     *
     * @param first what an empty data directory is taken for
     * @param onFault called when this server has a fatal error; the process must end
     */
    public ServerAssembly(ServerConfig config, FirstStart first, Consumer<Throwable> onFault) {
        phases.end("jvm");
        this.config = config;
        meters = new Meters();
        Optional<ServerTls> tls =
                Optional.ofNullable(config.tls()).map(files -> ServerTls.load(files, config.serverId()));
        DivergenceMarker.requireAbsent(config.dataDir());
        dataDir = DataDir.open(config, first);
        threads = new ServerThreads(onFault, Callers::charged);
        replication = new ReplicationAssembly(config, dataDir, tls, threads, meters, phases);
        ServerCore core = replication.core();
        long stateBytesMax = MemoryLimits.ofThisProcess().liveState();
        StateMemoryLimit memory = new StateMemoryLimit(stateBytesMax);
        ServerContext server = context(memory);

        AccessAssembly access = new AccessAssembly(config, tls.map(ServerTls::store), server);
        DiscoverySubsystem discovery = new DiscoverySubsystem(
                server,
                tls.map(ServerTls::store),
                HostPort.parse(config.http()).map(HostPort::port).orElse(0));
        NodeSubsystem nodes = new NodeSubsystem(
                server, core.agents(), core.migration()::reason, access.jobTokenKeys(), discovery.agents());
        DivergenceMonitor divergence = replication.divergenceMonitor();
        MonitoringSubsystem monitoring = new MonitoringSubsystem(
                server, replication.metrics(stateBytesMax), core.schedulerCounters(), core.scheduling()::topology);
        PredictionSubsystem prediction = new PredictionSubsystem(server, core.finishedJobs(), core.historyReader());
        ForecastSubsystem forecasts =
                new ForecastSubsystem(server, prediction.feed(), core.scheduling(), core.historyReader());

        SecretSubsystem secrets = new SecretSubsystem(
                server, core.agents(), Optional.ofNullable(config.secretKeyFile()), config.auth() != null);
        core.scheduling().setMissingKey(secrets.seals()::missingKey);
        JobSubmissions submissions = new JobSubmissions(
                new Feasibility(DefaultScheduler.probing()), new NodeShareCache(), this::admit, secrets.seals());
        RegionChannels regions =
                new RegionChannels(() -> server.api().reads().newest().state(), tls.map(ServerTls::store));
        RemoteJobs remote = new RemoteJobs(regions);
        QueueSubsystem queue = new QueueSubsystem(
                server,
                core.scheduling(),
                remote,
                (state, job) -> prediction.classify(state, submissions.withResources(state, job)));
        WebhookSubsystem webhooks =
                new WebhookSubsystem(server, new Destinations(config.webhooks(), Optional.ofNullable(config.mail())));
        StallSubsystem stalls = new StallSubsystem(server, core.agents().telemetry());
        PowerSubsystem power = new PowerSubsystem(server, core.agents().telemetry(), config.coolingUnits());
        StagingSubsystem staging = new StagingSubsystem(server, nodes.outputs(), config.dataDir());
        subsystems = List.of(
                new JobSubsystem(
                        server,
                        core.scheduling(),
                        nodes,
                        submissions,
                        submitHook(server),
                        remote,
                        new FailureOutputs(secrets::decryptOutput)),
                prediction,
                forecasts,
                new PoolSubsystem(server, core.scheduling(), forecasts.demand(), config.poolProviders()),
                nodes,
                new AttestationSubsystem(server, core.agents()),
                staging,
                webhooks,
                new LedgerSubsystem(server, core.agents().telemetry(), core.scheduling()::reservations),
                stalls,
                new UsageSubsystem(server, core.agents().telemetry(), stalls::annotate, webhooks::send),
                power,
                new ServiceSubsystem(
                        server,
                        new ReplicaAdmission(submissions, memory),
                        core.agents().telemetry().probes(),
                        List.of(core.scheduling()::blockedPreemptions, power::blockedMoves),
                        core.scheduling()::published),
                new EndpointsSubsystem(server),
                new MaintenanceSubsystem(server),
                queue,
                new RegionSubsystem(
                        server,
                        regions,
                        new JobImporter(
                                submissions,
                                queue.queries(),
                                core.commit(),
                                memory,
                                server.controllers().clock()),
                        tls.isPresent(),
                        core::addApplyListener),
                new ResourceSubsystem(server, this::problem, this::conflict, secrets.seals()),
                secrets,
                settings(server),
                new WatchSubsystem(server, core.watchFeed()),
                new RequestSubsystem(server, core.commit(), memory, core.applyLoop()::published),
                new ClusterSubsystem(
                        server,
                        replication.replica(divergence::reported),
                        staging.uploads()::syncOn,
                        secrets.seals()::refusalAt),
                new BackupSubsystem(
                        server, config.backup(), config.dataDir(), replication.backupWriter(staging.uploads())),
                new DivergenceSubsystem(server, divergence),
                discovery,
                monitoring,
                new DiagnosticsSubsystem(
                        server,
                        core.schedulerCounters()::read,
                        () -> ConfigFile.write(config),
                        secrets.seals()::keyProblem),
                access);

        subsystems.forEach(subsystem -> subsystem.controllers().forEach(core.controllers()::add));
        core.controllers()
                .busyNanos()
                .forEach((name, nanos) -> meters.collect(
                        samples -> samples.add(Metric.CONTROLLER_TIME, nanos.getAsLong() / NANOS_PER_SECOND, name)));
        core.controllers()
                .planners()
                .forEach(planner -> meters.collect(samples -> {
                    samples.add(Metric.PLANNER_TIME, planner.busyNanos() / NANOS_PER_SECOND, planner.name());
                    samples.add(Metric.PLANNER_FAILURES, (double) planner.failures(), planner.name());
                }));
        meters.collect(samples -> TlsMetrics.sampleAuthorityFiles(authorityFiles(config), samples));
        buildTransport = () -> new TransportAssembly(
                config,
                tls,
                server,
                replication,
                access,
                new SealedReplies(secrets.seals()::open),
                monitoring,
                subsystems);
        if (first != FirstStart.REFUSED) {
            // A port that is taken must stop a first start before it uses the data directory.
            var _ = transport();
        }
        phases.end("assemble");
    }

    /** Returns the files with the authorities of OIDC issuers and Redfish services. */
    private static List<Path> authorityFiles(ServerConfig config) {
        return Streams.concat(
                        Stream.ofNullable(config.auth())
                                .flatMap(auth -> auth.oidc().stream())
                                .map(OidcIssuer::ca)
                                .filter(file -> !file.isEmpty())
                                .map(Path::of),
                        config.coolingUnits().stream().flatMap(unit -> Stream.ofNullable(unit.ca())),
                        config.poolProviders().stream().flatMap(provider -> Stream.ofNullable(provider.ca())))
                .distinct()
                .toList();
    }

    private void beginTransport() {
        if (!building.getAndSet(true)) {
            transport.completeAsync(
                    buildTransport,
                    work -> ServerThreads.named("surestate-start")
                            .newThread(work)
                            .start());
        }
    }

    private TransportAssembly transport() {
        beginTransport();
        try {
            return transport.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    private Optional<SubmitHook> submitHook(ServerContext server) {
        return Optional.ofNullable(config.submitHook()).map(hook -> SubmitHook.of(server, hook));
    }

    private Subsystem settings(ServerContext server) {
        List<String> ids = config.servers().stream()
                .map(entry -> String.valueOf(entry.id()))
                .toList();
        return new SettingsSubsystem(
                server, LogAssembly.initCluster(config).getSettings(), ids, config.electionTimeout());
    }

    private Job admit(ClusterState state, Job submitted) {
        Job job = submitted;
        for (Subsystem subsystem : subsystems) {
            job = subsystem.admit(state, job);
        }
        return job;
    }

    private Optional<String> problem(ConfigResource resource) {
        return subsystems.stream()
                .flatMap(subsystem -> subsystem.problem(resource).stream())
                .findFirst();
    }

    private Optional<String> conflict(StateView view, ConfigResource resource) {
        return subsystems.stream()
                .flatMap(subsystem -> subsystem.conflict(view, resource).stream())
                .findFirst();
    }

    private ServerContext context(StateMemoryLimit memory) {
        ServerCore core = replication.core();
        Reads reads = replication.reads();
        LeaderCalls leader = replication.leaderCalls();
        ReadPool pool = ReadPool.forPages(
                count -> threads.timers("surestate-read", count),
                () -> core.commit().pending() > 0);
        return new ServerContext(
                config.clusterId(),
                config.serverId(),
                new ApiContext(reads, new Pages(reads, System::nanoTime), pool, leader),
                new Mutations(core.commit(), core.clock(), leader, reads, memory),
                core.controllerContext(),
                core.log(),
                replication.channels(),
                threads,
                meters);
    }

    /**
     * Opens the state, joins the others and listens.
     *
     * @param manager gets a watchdog ping and the status from the leader loop
     */
    public void start(ServiceManager manager) {
        if (config.exposed()) {
            LOG.warn(
                    "Authentication is off: anybody who reaches {} or {} can run commands on every node. Configure tls and auth; see docs/operate/tls.md",
                    config.self().client(),
                    config.self().peer());
        }
        beginTransport();
        replication.start();
        phases.end("log");
        subsystems.forEach(Subsystem::start);
        transport().listen();
        phases.listening();
        replication.startMonitors();
        threads.repeat(
                () -> {
                    manager.beat();
                    manager.status(replication.status());
                },
                STATUS_MILLIS);
    }

    public ReplicatedLog log() {
        return core().log();
    }

    public ServerCore core() {
        return replication.core();
    }

    /** Every RPC that is served, by name. */
    public List<MethodDescriptor<?, ?>> methods() {
        return transport().methods();
    }

    /** Every route of the HTTP API. */
    public List<Route<?, ?>> routes() {
        return TransportAssembly.routes(subsystems);
    }

    @Override
    public void close() {
        threads.beginShutdown();
        if (building.get()) {
            // A transport that could not be built has nothing to close, and start has thrown the reason.
            transport
                    .thenAccept(TransportAssembly::close)
                    .exceptionally(failure -> null)
                    .join();
        }
        threads.stopBackground();
        replication.close();
        threads.close();
        for (int i = subsystems.size() - 1; i >= 0; i--) {
            subsystems.get(i).close();
        }
        meters.close();
        dataDir.close();
    }
}
