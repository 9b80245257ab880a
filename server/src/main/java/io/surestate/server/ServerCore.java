package io.surestate.server;

import io.surestate.api.v1.Server;
import io.surestate.log.v1.InitCluster;
import io.surestate.server.config.MemoryLimits;
import io.surestate.server.controller.ClusterInit;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.ControllerManager;
import io.surestate.server.controller.Deadlines;
import io.surestate.server.controller.Planner;
import io.surestate.server.controller.Proposals;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.apply.ApplyListeners;
import io.surestate.server.replication.apply.ApplyLoop;
import io.surestate.server.replication.apply.ChangedJobs;
import io.surestate.server.replication.apply.FinishedJobs;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.replication.commit.GroupCommit;
import io.surestate.server.replication.log.LogConsumer;
import io.surestate.server.replication.log.ReadIndexRounds;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.server.subsystem.cluster.LevelRaise;
import io.surestate.server.subsystem.history.HistoryRetention;
import io.surestate.server.subsystem.job.batch.JobController;
import io.surestate.server.subsystem.node.session.AgentHub;
import io.surestate.server.subsystem.node.session.ChangedNodes;
import io.surestate.server.subsystem.node.session.FailureDetector;
import io.surestate.server.subsystem.scheduling.MigrationLoop;
import io.surestate.server.subsystem.scheduling.SchedulerCounters;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import io.surestate.server.subsystem.watch.WatchFeed;
import io.surestate.statemachine.StateEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The server's logic between Raft log and gRPC, without threads: the owner drains the apply loop, runs the leader loop
 * and calls {@link #poll}. Shared by the daemon and the simulation.
 */
public final class ServerCore {
    /**
     * The core's dependencies.
     *
     * @param self this server's id
     * @param init written when the cluster is new: identity and settings
     * @param wallMillis seeds the time of a new cluster
     * @param monotonicNanos a clock that only goes forward
     * @param leaderLoop runs one thing at a time, in order
     * @param historyReader runs what may wait for the disk on behalf of the leader
     * @param schedulerWorker runs the passes of the scheduler, one at a time
     * @param migrationWorker searches places for gangs that must move, one at a time
     * @param engineOpener opens the state from a snapshot directory, or empty
     * @param memory how many bytes its parts may keep
     * @param applied sees every applied entry, beside the core's own parts
     * @param notLeader the error that a follower returns to agents
     * @param voters asks every server that votes for its status
     * @param onFault called when this server has a fatal error
     */
    public record Environment(
            String self,
            InitCluster init,
            LongSupplier wallMillis,
            LongSupplier monotonicNanos,
            Executor leaderLoop,
            Executor historyReader,
            Executor schedulerWorker,
            Executor migrationWorker,
            Function<Optional<Path>, StateEngine> engineOpener,
            MemoryLimits memory,
            ApplyListeners applied,
            Function<ReplicatedLog, Refused> notLeader,
            Supplier<CompletableFuture<List<Server>>> voters,
            Consumer<Throwable> onFault) {}

    private final ApplyLoop applyLoop;
    private final ClusterClock clock;
    private final WatchFeed watchFeed;
    private final ReplicatedLog log;
    private final ReadIndexRounds readIndex;
    private final GroupCommit commit;
    private final ControllerContext leading;
    private final AgentHub agents;
    private final SchedulingLoop scheduling;
    private final MigrationLoop migration;
    private final ControllerManager controllers;
    private final SchedulerCounters counters;
    private final FinishedJobs finishedJobs = new FinishedJobs();
    private final List<ApplyListeners> listeners = new CopyOnWriteArrayList<>();
    private final Executor historyReader;

    /** {@code openLog} gets the consumer of the log and gives back the log, not started yet. */
    public ServerCore(Environment at, Function<LogConsumer, ReplicatedLog> openLog) {
        clock = new ClusterClock(at.monotonicNanos(), at.wallMillis());
        historyReader = at.historyReader();
        ChangedNodes changedNodes = new ChangedNodes();
        ChangedJobs jobsToReconcile = new ChangedJobs();
        ChangedJobs jobsToSchedule = new ChangedJobs();
        counters = new SchedulerCounters(at.monotonicNanos());
        watchFeed = new WatchFeed(at.memory().watchedChanges());
        listeners.addAll(List.of(
                watchFeed, changedNodes, jobsToReconcile, jobsToSchedule, counters, finishedJobs, at.applied()));
        applyLoop = new ApplyLoop(
                at.memory().committedEntries(),
                at.engineOpener(),
                clock::follow,
                ApplyListeners.of(listeners),
                at.onFault());
        log = openLog.apply(applyLoop);
        readIndex = new ReadIndexRounds(log::readIndex);
        Views views = applyLoop.views();
        commit = new GroupCommit(
                log, clock, () -> views.newest().state().meta(), at.memory().pendingCommands());
        leading = new ControllerContext(
                views,
                clock,
                new Proposals(commit, at.leaderLoop()),
                readIndex,
                log::currentTerm,
                at.leaderLoop(),
                at.monotonicNanos(),
                at.onFault());
        agents = new AgentHub(
                leading,
                changedNodes,
                () -> at.notLeader().apply(log),
                at.self(),
                at.memory().desiredStates());
        scheduling = new SchedulingLoop(
                leading,
                new Planner(SchedulingLoop.class.getSimpleName(), leading, at.schedulerWorker()),
                jobsToSchedule,
                counters,
                at.historyReader(),
                agents.telemetry(),
                at.memory().liveState());
        migration = new MigrationLoop(leading, scheduling, agents.telemetry(), at.migrationWorker());
        controllers = new ControllerManager(
                leading,
                new LevelRaise(commit, at.voters())::attempt,
                List.of(
                        leading.proposals().controller(),
                        new ClusterInit(leading, at.init()),
                        agents,
                        new FailureDetector(leading, agents),
                        new JobController(
                                leading,
                                jobsToReconcile,
                                at.historyReader(),
                                at.memory().liveState()),
                        scheduling,
                        migration,
                        new Deadlines(leading, commit),
                        new HistoryRetention(leading, at.historyReader())));
        applyLoop.onLeadership(leadership -> clock.lead(leadership.leading()));
        applyLoop.onLeadership(controllers::leadershipChanged);
    }

    /** Subsystems add theirs before the server starts. */
    public ControllerManager controllers() {
        return controllers;
    }

    /** For a subsystem, before the server starts. */
    public void addApplyListener(ApplyListeners listener) {
        listeners.add(listener);
    }

    public ControllerContext controllerContext() {
        return leading;
    }

    /** Lets the controllers see that time passed or something was applied. On the leader loop. */
    public void poll() {
        controllers.poll();
    }

    public ApplyLoop applyLoop() {
        return applyLoop;
    }

    public ClusterClock clock() {
        return clock;
    }

    public ReplicatedLog log() {
        return log;
    }

    public ReadIndexRounds readIndex() {
        return readIndex;
    }

    public GroupCommit commit() {
        return commit;
    }

    public AgentHub agents() {
        return agents;
    }

    public SchedulingLoop scheduling() {
        return scheduling;
    }

    public MigrationLoop migration() {
        return migration;
    }

    public SchedulerCounters schedulerCounters() {
        return counters;
    }

    public FinishedJobs finishedJobs() {
        return finishedJobs;
    }

    public Executor historyReader() {
        return historyReader;
    }

    public WatchFeed watchFeed() {
        return watchFeed;
    }
}
