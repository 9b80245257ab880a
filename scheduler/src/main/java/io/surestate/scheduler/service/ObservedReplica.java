package io.surestate.scheduler.service;

import io.surestate.api.Ranges;
import io.surestate.api.Services;
import io.surestate.api.task.DataSets;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.ProbeResult;
import io.surestate.api.v1.ReadinessProbe;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.job.Tasks;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * A replica as its job and its probe show it now.
 *
 * @param job its job, or empty if that has ended
 * @param failure why it must be replaced, which is reported only once
 * @param load its reading, if it has one
 */
record ObservedReplica(Replica replica, Optional<JobEntry> job, Optional<Failure> failure, OptionalDouble load) {
    /** What a failure says about the replica's version. */
    enum Blame {
        NONE,
        FAILED,
        NEVER_READY
    }

    record Failure(String message, Blame blame) {}

    static ObservedReplica of(ClusterState state, Replica stored, ServiceSignals signals, long nowMillis) {
        Optional<JobEntry> live = state.job(stored.getJobUid());
        if (stored.getState() == ReplicaState.REPLICA_STATE_STOPPING) {
            return new ObservedReplica(stored, live, Optional.empty(), OptionalDouble.empty());
        }
        if (live.isEmpty() || JobTimers.isEnding(live.get().job())) {
            Optional<Job> job = live.map(JobEntry::job).or(() -> signals.finished(stored.getJobUid()));
            String reason = job.map(ended -> ended.getStatus().getReason()).orElse("");
            Replica stopping = enter(stored, ReplicaState.REPLICA_STATE_STOPPING, reason, nowMillis)
                    .build();
            return new ObservedReplica(stopping, live, job.flatMap(ObservedReplica::failure), OptionalDouble.empty());
        }
        Job job = live.get().job();
        if (job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING) {
            return placed(state, stored, live.get(), signals, nowMillis);
        }
        Replica pending = enter(stored, ReplicaState.REPLICA_STATE_PENDING, "", nowMillis)
                .clearNode()
                .clearEndpoint()
                .build();
        Optional<Failure> held = Optional.of(new Failure("its job is held", Blame.FAILED))
                .filter(any -> job.getSpec().getHeld());
        return new ObservedReplica(pending, live, held, OptionalDouble.empty());
    }

    /** A program that exits is a failure even with code 0; a cancel or a time limit is none. */
    private static Optional<Failure> failure(Job ending) {
        JobStatus status = ending.getStatus();
        return switch (status.getTermination().getCode()) {
            case END_CODE_CANCELLED, END_CODE_TIME_LIMIT -> Optional.empty();
            default ->
                Optional.of(new Failure(
                        status.getReason().isEmpty() ? "its program has exited" : status.getReason(), Blame.FAILED));
        };
    }

    private static ObservedReplica placed(
            ClusterState state, Replica stored, JobEntry entry, ServiceSignals signals, long nowMillis) {
        Job job = entry.job();
        Task task = entry.task(Services.probedGroup(job), 0).orElseThrow();
        boolean same = stored.getAttempt() == job.getStatus().getAttempt()
                && stored.getState() != ReplicaState.REPLICA_STATE_PENDING;
        Replica before = same
                ? stored
                : stored.toBuilder()
                        .setState(ReplicaState.REPLICA_STATE_STARTING)
                        .setSinceMillis(nowMillis)
                        .setAttempt(job.getStatus().getAttempt())
                        .clearMessage()
                        .clearAvailable()
                        .build();
        boolean runs = ReadyReplicas.runs(state, entry);
        Optional<ProbeResult> result = runs ? signals.probe(task.getNode(), task.getAllocationId()) : Optional.empty();
        Replica.Builder probed = probed(before, runs, result, nowMillis);
        if (probed.getState() == ReplicaState.REPLICA_STATE_STARTING && mayBeCopying(entry)) {
            probed.setMessage("its nodes may be copying its data sets; ssctl get job " + job.getName() + " shows that");
        }
        Replica now = probed.setNode(task.getNode())
                .setEndpoint(endpoint(state, job, task))
                .build();
        OptionalDouble load = result.filter(ProbeResult::hasLoad).stream()
                .mapToDouble(ProbeResult::getLoad)
                .filter(value -> Double.isFinite(value) && value >= 0)
                .findFirst();
        return new ObservedReplica(
                now, Optional.of(entry), exited(entry).or(() -> timeout(state, now, entry, nowMillis)), load);
    }

    /** The job of a gang goes on when one task exits with 0, but the replica cannot be ready again. */
    private static Optional<Failure> exited(JobEntry entry) {
        return entry.tasks().stream()
                .filter(task -> task.getState() == TaskState.TASK_STATE_SUCCEEDED)
                .findFirst()
                .map(task -> new Failure("the program of its task " + Tasks.label(task) + " has exited", Blame.FAILED));
    }

    /**
     * Returns the replica in the state that its probe shows. Without a result, as under a new leader, the state stays.
     */
    private static Replica.Builder probed(Replica before, boolean runs, Optional<ProbeResult> result, long nowMillis) {
        boolean starting = before.getState() == ReplicaState.REPLICA_STATE_STARTING;
        ReplicaState notReady = starting ? ReplicaState.REPLICA_STATE_STARTING : ReplicaState.REPLICA_STATE_UNREADY;
        if (!runs) {
            return enter(
                    before,
                    notReady,
                    starting ? "its tasks are starting" : "a task has ended, or its node does not answer",
                    nowMillis);
        }
        return result.map(probe -> enter(
                        before,
                        probe.getReady() ? ReplicaState.REPLICA_STATE_READY : notReady,
                        probe.getMessage(),
                        nowMillis))
                .orElseGet(() ->
                        starting ? before.toBuilder().setMessage("no probe has answered yet") : before.toBuilder());
    }

    private static Replica.Builder enter(Replica before, ReplicaState state, String message, long nowMillis) {
        return before.toBuilder()
                .setState(state)
                .setMessage(Tasks.cut(message))
                .setSinceMillis(before.getState() == state ? before.getSinceMillis() : nowMillis);
    }

    private static String endpoint(ClusterState state, Job job, Task task) {
        return state.allocation(task.getNode(), task.getAllocationId())
                .map(allocation -> Services.portNumber(job, allocation, ""))
                .filter(port -> port != 0)
                .map(port -> Services.endpoint(
                        Services.host(state.node(task.getNode()).orElseThrow().node()), port))
                .orElse("");
    }

    private static Optional<Failure> timeout(ClusterState state, Replica replica, JobEntry entry, long nowMillis) {
        List<NodeEntry> nodes = entry.tasks().stream()
                .flatMap(task -> state.node(task.getNode()).stream())
                .toList();
        if (nodes.stream().anyMatch(node -> node.node().getStatus().getState() == NodeState.NODE_STATE_LOST)) {
            return Optional.of(new Failure("its node is lost", Blame.NONE));
        }
        ReadinessProbe probe = entry.job().getReplicaOf().getReadiness();
        boolean starting = replica.getState() == ReplicaState.REPLICA_STATE_STARTING;
        long limit = starting ? probe.getStartupTimeoutMillis() : probe.getUnreadyTimeoutMillis();
        long sinceMillis = starting ? startupMillis(replica, entry, nowMillis) : replica.getSinceMillis();
        if (replica.getState() == ReplicaState.REPLICA_STATE_READY || nowMillis - sinceMillis < limit) {
            return Optional.empty();
        }
        Blame blame = starting ? Blame.NEVER_READY : Blame.FAILED;
        return Optional.of(new Failure(
                (starting ? "not ready within " : "unready for ") + Ranges.describe(limit) + ": "
                        + replica.getMessage(),
                nodes.stream().allMatch(NodeEntry::ready) ? blame : Blame.NONE));
    }

    /** Returns when the startup timeout began. The copy of a data set does not count, since it may take far longer than any start. */
    private static long startupMillis(Replica replica, JobEntry entry, long nowMillis) {
        if (!DataSets.areUsedBy(entry.job().getSpec())) {
            return replica.getSinceMillis();
        }
        return mayBeCopying(entry)
                ? nowMillis
                : Math.max(replica.getSinceMillis(), entry.job().getStatus().getRunStartedMillis());
    }

    private static boolean mayBeCopying(JobEntry entry) {
        return DataSets.areUsedBy(entry.job().getSpec())
                && entry.tasks().stream()
                        .anyMatch(task -> task.getState() == TaskState.TASK_STATE_ALLOCATED
                                || task.getState() == TaskState.TASK_STATE_STARTING);
    }

    /**
     * Returns it marked as available once it has stayed ready for {@code stableMillis}, or as failed if its probe keeps
     * passing and failing beyond its startup timeout.
     */
    ObservedReplica tried(long stableMillis, long nowMillis) {
        if (replica.getAvailable() || failure.isPresent()) {
            return this;
        }
        if (hasStayedReady(stableMillis, nowMillis)) {
            return new ObservedReplica(replica.toBuilder().setAvailable(true).build(), job, failure, load);
        }
        Optional<Failure> unsteady = job.map(JobEntry::job)
                .filter(running -> is(ReplicaState.REPLICA_STATE_UNREADY)
                        && running.getStatus().getRunStartedMillis() != 0
                        && nowMillis - running.getStatus().getRunStartedMillis()
                                >= running.getReplicaOf().getReadiness().getStartupTimeoutMillis() + stableMillis)
                .map(any -> new Failure(
                        "not ready for " + Ranges.describe(stableMillis) + " in a row: " + replica.getMessage(),
                        Blame.NEVER_READY));
        return new ObservedReplica(replica, job, unsteady, load);
    }

    ObservedReplica withSplit(boolean split) {
        return split == replica.getSplit()
                ? this
                : new ObservedReplica(replica.toBuilder().setSplit(split).build(), job, failure, load);
    }

    boolean hasStayedReady(long millis, long nowMillis) {
        return isReady() && nowMillis - replica.getSinceMillis() >= millis;
    }

    boolean isAvailable() {
        return isReady() && replica.getAvailable();
    }

    boolean is(ReplicaState state) {
        return replica.getState() == state;
    }

    boolean isReady() {
        return is(ReplicaState.REPLICA_STATE_READY);
    }

    /** Returns whether its job has been in the queue for this long. */
    boolean isQueued(long millis, long nowMillis) {
        return is(ReplicaState.REPLICA_STATE_PENDING)
                && job.filter(entry -> entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING)
                        .isPresent()
                && nowMillis - replica.getSinceMillis() >= millis;
    }
}
