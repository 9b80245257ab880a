package io.surestate.server.subsystem.node.session;

import io.surestate.api.JobGates;
import io.surestate.api.Roles;
import io.surestate.api.StallPolicies;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.StallLimits;
import io.surestate.api.task.CheckpointSources;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.CheckpointPolicy;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Gang;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.NodeHealth;
import io.surestate.api.v1.PeerList;
import io.surestate.api.v1.Rank;
import io.surestate.api.v1.RepairOrder;
import io.surestate.api.v1.Segment;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.job.ImageDigests;
import io.surestate.statemachine.job.RetainedAttachments;
import io.surestate.statemachine.job.TaskReports;
import io.surestate.statemachine.job.limits.GraceLimits;
import io.surestate.statemachine.node.AgentVersions;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.Verdicts;
import io.surestate.statemachine.state.value.JobState;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/** Computes a node's desired state from the cluster state. Pure. */
final class DesiredTasks {

    private DesiredTasks() {}

    /** Lets the tasks of a group on one node share one copy of their data. */
    private static final class Shared implements StartData {
        private final StartData source;
        private final Map<String, DesiredTask> byGroup = new HashMap<>();
        private final Map<TaskGroup, Optional<TaskGroup>> opened = new HashMap<>();

        Shared(StartData source) {
            this.source = source;
        }

        @Override
        public DesiredTask of(ClusterState state, Job job, TaskGroup group, String node) {
            return byGroup.computeIfAbsent(
                    job.getUid() + "/" + group.getName(), key -> source.of(state, job, group, node));
        }

        @Override
        public Optional<TaskGroup> open(TaskGroup stored) {
            return opened.computeIfAbsent(stored, source::open);
        }
    }

    /** Tasks and gangs; a revision is for the session to give. */
    static DesiredState of(GangRanks rankCache, String node, StartData startData) {
        StartData cached = new Shared(startData);
        DesiredState.Builder desired = DesiredState.newBuilder();
        Map<String, Gang> gangs = new TreeMap<>();
        rankCache.state().node(node).ifPresent(entry -> {
            DevicePeers peers = new DevicePeers(rankCache.state(), entry);
            entry.allocations().stream()
                    .flatMap(allocation -> desired(rankCache, allocation, cached).stream())
                    .map(task -> ranked(task, rankCache, gangs))
                    .forEach(task -> desired.addTasks(task.hasRank() ? peers.addTo(task) : task));
        });
        rankCache
                .state()
                .node(node)
                .map(entry -> entry.node().getStatus().getHealth())
                .filter(health -> health.getRepairId() != 0)
                .ifPresent(health -> desired.setRepair(repair(rankCache.state(), health)));
        DesiredState limited =
                DesiredStateLimit.apply(desired.addAllGangs(gangs.values()).build());
        Collection<Segment> segments =
                rankCache.state().node(node).map(rankCache.segments()::on).orElse(List.of());
        List<String> retained = rankCache
                .state()
                .node(node)
                .map(entry -> RetainedAttachments.on(rankCache.state(), entry))
                .orElse(List.of());
        List<PeerList> peers =
                rankCache.state().node(node).map(rankCache.peerLists()::on).orElse(List.of());
        return segments.isEmpty() && retained.isEmpty() && peers.isEmpty()
                ? limited
                : limited.toBuilder()
                        .addAllPeerLists(peers)
                        .addAllSegments(segments)
                        .addAllRetainedAttachments(retained)
                        .build();
    }

    private static RepairOrder repair(ClusterState state, NodeHealth health) {
        Maintenance ordering = ResourceKinds.MAINTENANCE.in(state).get(health.getMaintenance());
        return RepairOrder.newBuilder()
                .setId(health.getRepairId())
                .setAttempt(health.getMaintenance().isEmpty() ? health.getRepairs() : 1)
                .setMaintenance(health.getMaintenance())
                .setReason(ordering == null ? "" : ordering.getReason())
                .addAllFailures(health.getFailuresList())
                .build();
    }

    /** Gang membership is large, so only tasks that have yet to start get it. */
    private static DesiredTask ranked(DesiredTask task, GangRanks rankCache, Map<String, Gang> gangs) {
        TaskRef ref = task.getAllocation().getTask();
        Optional<JobEntry> job = rankCache
                .state()
                .job(ref.getJobUid())
                .filter(entry -> task.hasGroup() && !task.getStarted() && !task.getStop());
        OptionalInt position =
                job.map(entry -> entry.position(ref.getGroup(), ref.getIndex())).orElse(OptionalInt.empty());
        if (job.isEmpty() || position.isEmpty()) {
            return task;
        }
        if (job.get().isIndependent(ref.getGroup())) {
            Gang alone = rankCache.alone(job.get(), job.get().tasks().get(position.getAsInt()));
            return task.toBuilder()
                    .setRank(Rank.getDefaultInstance())
                    .setGang(alone)
                    .build();
        }
        GangRanks.Ranks gangRanks = rankCache.of(job.get());
        Rank rank = gangRanks.ranks().get(position.getAsInt());
        if (rank == null) {
            return task;
        }
        gangs.put(ref.getJobUid(), gangRanks.gang());
        return task.toBuilder().setRank(rank).build();
    }

    private static Optional<DesiredTask> desired(GangRanks rankCache, Allocation allocation, StartData startData) {
        if (!TaskReports.mayRun(allocation) || RetainedAttachments.awaitsRestart(rankCache.state(), allocation)) {
            return Optional.empty();
        }
        Optional<JobEntry> job = rankCache.state().job(allocation.getTask().getJobUid());
        Optional<DesiredTask> owned = job.flatMap(entry -> entry.task(
                        allocation.getTask().getGroup(), allocation.getTask().getIndex())
                .filter(task -> task.getAttempt() == allocation.getTask().getAttempt())
                .map(task -> ReplicaTasks.complete(
                        rankCache.state(), entry.job(), task, desired(entry, rankCache, task, allocation)))
                .map(task -> GrantedGpus.fit(rankCache.state(), unsealed(task, startData)))
                .map(task -> SlurmModeVariables.forStart(rankCache.state(), task))
                .map(task -> task.getStarted() || task.getStop()
                        ? task
                        : forStart(
                                rankCache.state(),
                                entry.job(),
                                TaskPorts.forStart(
                                        rankCache.state(),
                                        entry,
                                        rankCache
                                                .segments()
                                                .forStart(
                                                        entry.job(),
                                                        ReplicaMembership.forStart(
                                                                rankCache.state(), entry.job(), task))),
                                startData)));
        return owned.or(() -> Optional.of(orphan(allocation)));
    }

    /** Only a task that is to start gets its command and variables. Its group stays sealed if their key is missing. */
    private static DesiredTask unsealed(DesiredTask task, StartData startData) {
        TaskGroup stored = task.getGroup();
        if (!stored.hasSealed()) {
            return task;
        }
        return task.toBuilder()
                .setGroup(
                        task.getStarted() || task.getStop()
                                ? stored.toBuilder().clearSealed().build()
                                : startData.open(stored).orElse(stored))
                .build();
    }

    private static DesiredTask forStart(ClusterState state, Job job, DesiredTask task, StartData startData) {
        NodeEntry entry = state.node(task.getAllocation().getNode()).orElseThrow();
        if (!Verdicts.permits(entry, job.getSpec(), state.meta().getTimeMillis())
                || AgentVersions.isOutdated(entry.node().getStatus().getAgentVersion())
                || task.getGroup().hasSealed()) {
            // It waits without its command or secrets until the node is attested or upgraded, the key is back, or it is
            // moved.
            return DesiredStateLimit.brief(task);
        }
        return VersionCheck.forStart(entry.node(), task).toBuilder()
                .addAllImages(ImageDigests.of(state, job, task.getGroup()))
                .mergeFrom(
                        startData.of(state, job, task.getGroup(), entry.node().getName()))
                .build();
    }

    /** Its job was force-cancelled, or it only has amounts to detach: the agent must stop it and confirm the release. */
    private static DesiredTask orphan(Allocation allocation) {
        return DesiredTask.newBuilder()
                .setAllocation(allocation)
                .setTenant(allocation.getTenant())
                .setOnLeaseEnd(allocation.getOnLeaseEnd())
                .setStop(true)
                .setGraceMillis(JobLimits.STOP_GRACE_MILLIS)
                .setGraceExplicit(true)
                .build();
    }

    private static DesiredTask desired(JobEntry entry, GangRanks rankCache, Task task, Allocation allocation) {
        Job job = entry.job();
        GraceLimits grace = new GraceLimits(rankCache.state(), job);

        DesiredTask.Builder desired = DesiredTask.newBuilder()
                .setAllocation(allocation)
                .setJobName(job.getName())
                .setTenant(job.getTenant())
                .setGroup(rankCache.group(entry, task.getGroup()))
                .setOnLeaseEnd(allocation.getOnLeaseEnd())
                .setStarted(started(task.getState()))
                .setStop(allocation.getState() == AllocationState.ALLOCATION_STATE_RELEASING)
                .setIgnoreCordons(job.getSpec().getIgnoreCordons())
                .setGraceMillis(grace.graceMillis())
                .setGraceExplicit(job.getSpec().getStopGraceMillis() != 0);
        if (!job.getPrincipal().equals(Roles.ANONYMOUS)) {
            desired.setPrincipal(job.getPrincipal()).setLogin(job.hasLogin());
        }
        if (!desired.getStarted()) {
            addLaunchData(job, desired.setBackoffMillis(task.getBackoffMillis()).setGetsPeers(entry.hasIndependent()));
        }
        if (desired.getStop() && (isStopping(job) || job.getStatus().getPhase() == JobPhase.JOB_PHASE_CANCELLING)) {
            desired.setStopCause(job.getStatus().getTermination().getCode());
        }
        desired.addAllSignals(task.getSignalsList());
        if (job.getSpec().hasTimeLimitSignal() || job.getSpec().getCheckpoint().getSignalValue() != 0) {
            desired.setCurrentTimeLimitMillis(job.getSpec().getTimeLimitMillis());
        }
        if (entry.isIndependent(task.getGroup())) {
            desired.clearSavesState().clearResumeSource();
        } else {
            addGangData(job, task, rankCache.checkpointRequest(entry), grace, desired);
        }
        return desired.build();
    }

    /** Adds what concerns checkpoints and stalls, in which independent tasks take no part. */
    private static void addGangData(
            Job job, Task task, long checkpointRequest, GraceLimits grace, DesiredTask.Builder desired) {
        desired.setResumeStep(job.getStatus().getCheckpoint().getStep())
                .setCheckpointFirst(job.getStatus().getPlannedStop() || (checkpointRequest != 0 && task.getLeaving()))
                .setCheckpointRequest(checkpointRequest);
        StallPolicies.of(job.getSpec())
                .ifPresent(policy -> desired.setStallTimeoutMillis(policy.getTimeoutMillis())
                        .setStallPattern(policy.getPattern())
                        .setEndsOnStall(job.getSpec().hasStall()));
        if (desired.getStop()
                && !desired.getGraceExplicit()
                && job.getStatus().getTermination().getCode() == EndCode.END_CODE_STALLED
                && isStopping(job)) {
            desired.setGraceMillis(StallLimits.STOP_GRACE_MILLIS).setGraceExplicit(true);
        }
        if (desired.getStop() && !desired.getGraceExplicit() && JobState.wasStoppedForRestartInPlace(job)) {
            // A broken gang can commit no further checkpoint, and all its devices wait for the last task.
            desired.setGraceMillis(StallLimits.STOP_GRACE_MILLIS).setGraceExplicit(true);
        }
        if (job.getSpec().hasCheckpoint()) {
            CheckpointPolicy policy = job.getSpec().getCheckpoint();
            desired.setCheckpoint(policy.toBuilder().setGraceMillis(grace.checkpointMillis(policy.getGraceMillis())));
        }
    }

    /** Otherwise its termination is that of an earlier attempt. */
    private static boolean isStopping(Job job) {
        JobPhase phase = job.getStatus().getPhase();
        return phase == JobPhase.JOB_PHASE_RESTARTING || phase == JobPhase.JOB_PHASE_FAILING;
    }

    private static void addLaunchData(Job job, DesiredTask.Builder desired) {
        JobSpec spec = job.getSpec();
        JobGates.element(job).ifPresent(desired::setElement);
        if (CheckpointSources.isResuming(job)) {
            desired.setResumeSource(spec.getResumeSource());
        }
        desired.setTimeLimitMillis(spec.getTimeLimitMillis()).setSavesState(spec.hasSavesState());
        if (spec.hasTimeLimitSignal()) {
            desired.setTimeLimitSignal(spec.getTimeLimitSignal());
        }
        desired.setMaxChildren(spec.getMaxChildren());
        slurmName(spec).ifPresent(desired::setDisplayName);
    }

    /** Every job of sbatch has one. */
    private static Optional<String> slurmName(JobSpec spec) {
        return spec.getAnnotationsList().stream()
                .filter(annotation -> annotation.getKey().equals("slurm/job-name"))
                .map(Label::getValue)
                .findFirst();
    }

    /** Whether the ledger recorded a start. A stopping task may never have started; the agent knows. */
    private static boolean started(TaskState state) {
        return state == TaskState.TASK_STATE_STARTING || state == TaskState.TASK_STATE_RUNNING;
    }
}
