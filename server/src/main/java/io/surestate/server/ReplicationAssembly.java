package io.surestate.server;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ListServersResponse;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.StateDigest;
import io.surestate.server.access.auth.OwnAccountOnly;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.LevelGuard;
import io.surestate.server.api.Reads;
import io.surestate.server.config.MemoryLimits;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.config.ServerTls;
import io.surestate.server.config.Version;
import io.surestate.server.controller.ControllerWakeUps;
import io.surestate.server.datadir.DataDir;
import io.surestate.server.datadir.DivergenceMarker;
import io.surestate.server.datadir.JoinState;
import io.surestate.server.datadir.LogAssembly;
import io.surestate.server.error.Refused;
import io.surestate.server.metrics.Meters;
import io.surestate.server.metrics.Metric;
import io.surestate.server.replication.apply.StateDirectory;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.divergence.DivergenceMonitor;
import io.surestate.server.replication.divergence.GrpcReplicas;
import io.surestate.server.replication.election.LeaderMonitor;
import io.surestate.server.replication.peer.GrpcPeers;
import io.surestate.server.replication.peer.ServerChannels;
import io.surestate.server.replication.raft.ConnectionCheck;
import io.surestate.server.replication.raft.RatisLog;
import io.surestate.server.subsystem.backup.BackupWriter;
import io.surestate.server.subsystem.backup.PeerSnapshots;
import io.surestate.server.subsystem.cluster.ClusterSubsystem;
import io.surestate.server.subsystem.cluster.MembershipMonitor;
import io.surestate.server.subsystem.cluster.ServerRegistry;
import io.surestate.server.subsystem.monitoring.ReplicaMetrics;
import io.surestate.server.subsystem.staging.LiveUploads;
import io.surestate.server.thread.ServerThreads;
import io.surestate.statemachine.AppliedEntry;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires one replica: the {@link ServerCore} on a Ratis log and RocksDB, and its ties to the other servers. */
final class ReplicationAssembly implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationAssembly.class);
    private static final long CONTROLLER_POLL_MILLIS = 50;
    private static final long LEADERSHIP_POLL_MILLIS = 100;
    private static final long MEMBERSHIP_POLL_MILLIS = 1_000;
    private static final long APPLY_STOP_MILLIS = 2_000;

    private final ServerConfig config;
    private final DataDir dataDir;
    private final ServerThreads threads;
    private final ServerChannels channels;
    private final ServerCore core;
    private final LeaderCalls leaderCalls;
    private final Reads reads;
    private final JoinState joinState;
    private final ServerRegistry servers;
    private final MembershipMonitor membership;
    private final LeaderMonitor leaderMonitor;
    private final ApplyThread applyThread;
    private final AtomicBoolean pollPending = new AtomicBoolean();

    ReplicationAssembly(
            ServerConfig config,
            DataDir dataDir,
            Optional<ServerTls> tls,
            ServerThreads threads,
            Meters meters,
            StartLog phases) {
        this.config = config;
        this.dataDir = dataDir;
        this.threads = threads;
        MemoryLimits memory = MemoryLimits.ofThisProcess();
        channels = new ServerChannels(() -> ratis().voters(), tls.map(ServerTls::peers));
        StateDirectory stateDirectory = new StateDirectory(dataDir.directory().resolve("state"));
        core = new ServerCore(
                new ServerCore.Environment(
                        config.serverId(),
                        LogAssembly.initCluster(config),
                        System::currentTimeMillis,
                        System::nanoTime,
                        threads::onLeaderLoop,
                        threads.timers("surestate-history", 1),
                        threads.timers("surestate-scheduler", 1),
                        threads.timers("surestate-migration", 1),
                        snapshot -> phases.loading(() -> stateDirectory.open(snapshot)),
                        memory,
                        meters,
                        log -> leaderCalls().notLeader(),
                        this::voters,
                        this::fault),
                consumer -> new RatisLog(
                        LogAssembly.settings(config, dataDir, memory),
                        consumer,
                        new GrpcPeers(channels, config.electionTimeout()),
                        new PeerSnapshots(channels, config.clusterId(), config.serverId()),
                        tls.map(ServerTls::peers),
                        config.servesOwnAccountOnly() ? new OwnAccountOnly()::problem : ConnectionCheck.NONE));
        Views views = core.applyLoop().views();
        leaderCalls = new LeaderCalls(core.log(), config.serverId(), channels);
        reads = new Reads(views, core.readIndex());
        Runnable startLog = () -> {
            stateDirectory.loadRocksDb();
            ratis().start();
            ratis().observe(meters.histogram(Metric.COMMIT_DURATION), meters.histogram(Metric.FSYNC_DURATION));
        };
        joinState = new JoinState(config, dataDir, core.log(), startLog, views, threads::fault);
        ServerRegistry.Identity self = new ServerRegistry.Identity(
                config.clusterId(), config.self().voter(), Version.current(), config.exposed());
        servers = new ServerRegistry(self, core.log(), ratis().membership(), views, channels, joinState);
        membership = new MembershipMonitor(servers, dataDir::voted, threads::fault);
        leaderMonitor = new LeaderMonitor(
                config.serverId(), core.log(), ratis().elections(), channels, config.electionTimeout());
        applyThread = new ApplyThread(
                core.applyLoop(),
                () -> core.log().leadership().leading() || core.watchFeed().isWatched(),
                threads.fatalOnFailure(this::recordCommitIndex));
        core.applyLoop().afterApply(this::pollControllersSoon);
        core.applyLoop()
                .afterApply(entries -> phases.applied(entries, views.newest().term()));
        core.applyLoop().onLeadership(phases::leadershipChanged);
    }

    ServerCore core() {
        return core;
    }

    ServerChannels channels() {
        return channels;
    }

    LeaderCalls leaderCalls() {
        return leaderCalls;
    }

    Reads reads() {
        return reads;
    }

    DivergenceMonitor divergenceMonitor() {
        String self = config.serverId();
        Supplier<Optional<StateDigest>> newest = () -> core.applyLoop()
                .published()
                .filter(engine -> engine.view().state().initialised())
                .flatMap(engine -> engine.digest(0))
                .map(digest -> digest.toBuilder().setServerId(self).build());
        GrpcReplicas others = new GrpcReplicas(
                self, channels, () -> reads.newest().state().meta().getHistoryId());
        return new DivergenceMonitor(newest, core.log()::voters, others, diverged -> {
            DivergenceMarker.write(dataDir.directory(), diverged);
            threads.fault(diverged);
        });
    }

    ClusterSubsystem.Replica replica(Consumer<String> onDivergenceReport) {
        return new ClusterSubsystem.Replica(
                core.applyLoop(), servers, ratis().membership(), leaderMonitor, joinState::welcome, onDivergenceReport);
    }

    ReplicaMetrics metrics(long stateBytesMax) {
        return new ReplicaMetrics(new ReplicaMetrics.Sources(
                new ReplicaMetrics.Host(config.serverId(), Version.current(), config.exposed(), config.dataDir()),
                core.log(),
                core.applyLoop(),
                core.commit(),
                ratis()::newestSnapshot,
                ratis()::newestSnapshotIndex,
                stateBytesMax));
    }

    BackupWriter backupWriter(LiveUploads uploads) {
        Path checkpoints = dataDir.directory().resolve("state/checkpoints.tmp");
        return new BackupWriter(
                core.applyLoop(), reads, core.log(), uploads, ratis()::newestSnapshot, checkpoints, Version.current());
    }

    private CompletableFuture<List<Server>> voters() {
        return servers.all().thenApply(ListServersResponse::getServersList);
    }

    private void fault(Throwable cause) {
        membership.report(cause);
    }

    private RatisLog ratis() {
        return (RatisLog) core.log();
    }

    /** Opens the state and joins the others. */
    void start() {
        applyThread.start();
        if (dataDir.waits()) {
            LOG.info("Waiting to join: {}", joinState.waitsFor().orElse(""));
        } else {
            joinState.begin();
        }
        threads.repeat(core::poll, CONTROLLER_POLL_MILLIS);
        threads.repeat(ratis()::poll, LEADERSHIP_POLL_MILLIS);
    }

    /** Starts to check the leader and this server's membership. Call once the client port is open. */
    void startMonitors() {
        threads.repeat(membership::poll, MEMBERSHIP_POLL_MILLIS);
        threads.repeat(leaderMonitor::poll, LEADERSHIP_POLL_MILLIS);
    }

    /** Completes when this server can serve a linearizable read. */
    CompletableFuture<?> ready() {
        Optional<String> problem = joinState.waitsFor().or(ratis()::applyStall);
        return problem.<CompletableFuture<?>>map(
                        reason -> CompletableFuture.failedFuture(Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, reason)))
                .orElseGet(() -> reads.linearizable().thenAccept(LevelGuard::require));
    }

    /** The status line for systemd. */
    String status() {
        String self = config.serverId();
        return joinState
                .waitsFor()
                .orElseGet(() -> core.log()
                        .leadership()
                        .leaderId()
                        .map(leader -> leader.equals(self) ? self + " leads" : self + " follows " + leader)
                        .orElse(self + " knows no leader"));
    }

    /** One pending poll is enough, however much was applied; followers run no controllers. */
    private void pollControllersSoon(List<AppliedEntry> entries) {
        if (core.log().leadership().leading()
                && ControllerWakeUps.isNeeded(entries, reads.newest().state())
                && pollPending.compareAndSet(false, true)) {
            threads.onLeaderLoop(() -> {
                pollPending.set(false);
                core.poll();
            });
        }
    }

    private void recordCommitIndex() {
        if (joinState.begun()) {
            ratis().noteReached();
        }
    }

    @Override
    public void close() {
        core.log().close();
        channels.close();
        await(applyThread.finish(), APPLY_STOP_MILLIS);
        core.applyLoop().suspend();
    }

    private static void await(Thread thread, long millis) {
        try {
            thread.join(millis);
            thread.interrupt();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
