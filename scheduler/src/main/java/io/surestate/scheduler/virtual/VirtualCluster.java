package io.surestate.scheduler.virtual;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.HealthReport;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.StatusReport;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.ConfirmHold;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.FenceNode;
import io.surestate.log.v1.InitCluster;
import io.surestate.log.v1.LogEntry;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RegisterNode;
import io.surestate.log.v1.ReportTasks;
import io.surestate.log.v1.SubmitJob;
import io.surestate.log.v1.SuspectNode;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.Core;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Conservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A cluster without servers and agents. Commands go straight to the core with which servers apply them, and
 * conservation is checked after each entry. It keeps no rows, digests or history, so it forgets what has finished. A
 * command that fails throws a {@link ClusterRefusal}. Not thread-safe.
 */
public final class VirtualCluster {
    private static final String CLUSTER = "simulated";
    private static final long TERM = 1;

    private final Core core = new Core((index, command, fault) -> {
        throw new IllegalStateException("command " + command + " at index " + index, fault);
    });
    private Consumer<Job> listener = job -> {};
    private Consumer<Change> changeListener = change -> {};
    private ClusterState state;
    private long timeMillis;

    private VirtualCluster(ClusterState state) {
        this.state = state;
        this.timeMillis = state.meta().getTimeMillis();
    }

    /** Returns a cluster without nodes, at time 0. */
    public static VirtualCluster empty() {
        VirtualCluster cluster = new VirtualCluster(ClusterState.empty());
        cluster.apply(Envelope.newBuilder()
                .setInitCluster(InitCluster.newBuilder()
                        .setClusterId(CLUSTER)
                        .setHistoryId(CLUSTER)
                        .setFeatureLevel(FeatureLevels.NEWEST)));
        return cluster;
    }

    /** Returns a cluster that starts from an existing state. */
    public static VirtualCluster of(ClusterState state) {
        return new VirtualCluster(state);
    }

    /** Sets the listener for each version of a job that an entry writes. It is called once the state has that entry. */
    public void onJobChange(Consumer<Job> changed) {
        listener = changed;
    }

    /** Sets the listener for every change of the state. */
    public void onChange(Consumer<Change> changed) {
        changeListener = changed;
    }

    /** Returns the current state. */
    public ClusterState state() {
        return state;
    }

    /** Returns the state's revision, which grows by one with each entry. */
    public long revision() {
        return state.revision();
    }

    /** Advances the time to that moment, unless it is already later. */
    public void advance(long toMillis) {
        timeMillis = Math.max(timeMillis, toMillis);
    }

    public long timeMillis() {
        return timeMillis;
    }

    /** Registers a node. */
    public Node register(String name, NodeSpec spec) {
        Hello.Builder hello = Hello.newBuilder()
                .setClusterId(state.meta().getClusterId())
                .setNodeName(name)
                .setNodeId(name)
                .setBootId(CLUSTER)
                .setIncarnation(CLUSTER)
                .setSpec(spec);
        return apply(Envelope.newBuilder()
                        .setRegisterNode(RegisterNode.newBuilder().setHello(hello)))
                .getNode();
    }

    /** Submits a job, which must have a name, a tenant and a complete spec. */
    public Job submit(Job job) {
        return apply(Envelope.newBuilder().setSubmitJob(SubmitJob.newBuilder().setJob(job)))
                .getJob();
    }

    /** Commits a plan, and throws if any part of it conflicts. */
    public void commit(Plan plan) {
        Outcome outcome = apply(
                Envelope.newBuilder().setCommitPlan(CommitPlan.newBuilder().setPlan(plan)));
        if (outcome.getPlan().getConflictsCount() > 0) {
            throw new ClusterRefusal(
                    ErrorCode.ERROR_CODE_PLAN_CONFLICT,
                    outcome.getPlan().getConflicts(0).getMessage());
        }
    }

    /** Starts a job on what is held for its turn, if it has come, as its scheduler would. */
    public void takeTurn(String jobUid) {
        state.job(jobUid)
                .map(entry -> entry.job().getStatus().getTurn())
                .filter(turn -> !turn.getHold().isEmpty())
                .ifPresent(turn -> apply(Envelope.newBuilder()
                        .setPrincipal(turn.getClaimant())
                        .setConfirmHold(ConfirmHold.newBuilder().setHold(turn.getHold()))));
    }

    /** Returns the uids of the jobs whose allocations these gangs would evict. */
    public Set<String> victims(List<GangPlacement> gangs) {
        return gangs.stream()
                .flatMap(gang -> gang.getEvictionsList().stream())
                .flatMap(one -> state
                        .allocation(
                                one.getAllocation().getNode(),
                                one.getAllocation().getId())
                        .stream())
                .filter(Allocation::hasTask)
                .map(allocation -> allocation.getTask().getJobUid())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Reports a job's allocated tasks as running. */
    public void start(String jobUid) {
        List<Task> allocated = state.job(jobUid).orElseThrow().tasks().stream()
                .filter(task -> task.getState() == TaskState.TASK_STATE_ALLOCATED)
                .toList();
        report(allocated, TaskState.TASK_STATE_RUNNING);
    }

    /** Reports the tasks of a placed job as succeeded, on nodes that have an agent. */
    public void finish(String jobUid) {
        finish(jobUid, task -> true);
    }

    /** Reports the selected tasks of a placed job as succeeded. */
    public void finish(String jobUid, Predicate<Task> selected) {
        List<Task> placed = state.job(jobUid).orElseThrow().tasks().stream()
                .filter(selected)
                .filter(task ->
                        state.allocation(task.getNode(), task.getAllocationId()).isPresent())
                .filter(task -> state.node(task.getNode()).orElseThrow().ready())
                .toList();
        report(placed, TaskState.TASK_STATE_SUCCEEDED);
    }

    /** Reports a job's stopping tasks as stopped, on nodes that have an agent. */
    public void stop(String jobUid) {
        List<Task> stopping = state.job(jobUid).stream()
                .flatMap(job -> job.tasks().stream())
                .filter(task -> task.getState() == TaskState.TASK_STATE_STOPPING)
                .filter(task -> state.node(task.getNode()).orElseThrow().ready())
                .toList();
        report(stopping, TaskState.TASK_STATE_CANCELLED);
    }

    /** Reports the tasks in one entry, with one command for each node. */
    private void report(List<Task> tasks, TaskState reported) {
        Map<String, StatusReport.Builder> reports = new TreeMap<>();
        for (Task task : tasks) {
            Allocation allocation =
                    state.allocation(task.getNode(), task.getAllocationId()).orElseThrow();
            reports.computeIfAbsent(task.getNode(), this::report)
                    .addTasks(TaskReport.newBuilder()
                            .setAllocationId(allocation.getId())
                            .setEpoch(allocation.getEpoch())
                            .setTask(allocation.getTask())
                            .setState(reported));
        }
        List<Envelope> commands = new ArrayList<>();
        reports.forEach((node, report) -> commands.add(Envelope.newBuilder()
                .setReportTasks(ReportTasks.newBuilder().setNode(node).setReport(report))
                .build()));
        if (!commands.isEmpty()) {
            apply(commands);
        }
    }

    private StatusReport.Builder report(String name) {
        Node node = state.node(name).orElseThrow().node();
        return StatusReport.newBuilder()
                .setNodeEpoch(node.getStatus().getEpoch())
                .setSequence(node.getStatus().getReportSequence() + 1);
    }

    /** Reports what the hooks of a node have found. */
    public void reportHealth(String node, HealthReport health) {
        apply(Envelope.newBuilder()
                .setReportTasks(ReportTasks.newBuilder()
                        .setNode(node)
                        .setReport(report(node).setHealth(health))));
    }

    /** Fences a node permanently. */
    public void fence(String name, String reason) {
        Node node = state.node(name).orElseThrow().node();
        if (node.getStatus().getState() == NodeState.NODE_STATE_READY) {
            apply(Envelope.newBuilder()
                    .setSuspectNode(SuspectNode.newBuilder()
                            .setNode(name)
                            .setEpoch(node.getStatus().getEpoch())
                            .setReason(reason)));
        }
        apply(Envelope.newBuilder()
                .setFenceNode(FenceNode.newBuilder().setNode(name).setReason(reason)));
    }

    /** Applies any command. */
    public Outcome apply(Envelope.Builder command) {
        return apply(List.of(command.build())).get(0);
    }

    /** Applies commands together, as one entry of the log. */
    private List<Outcome> apply(List<Envelope> commands) {
        LogEntry entry = LogEntry.newBuilder()
                .setFeatureLevel(FeatureLevels.NEWEST)
                .setTerm(TERM)
                .setTimeMillis(timeMillis)
                .addAllCommands(commands)
                .build();
        Core.EntryDecision decision =
                core.decide(state, CommittedEntry.of(Math.max(TERM, state.term()), state.revision() + 1, entry));
        Conservation.checkTouched(decision.next(), decision.changes());
        for (int i = 0; i < commands.size(); i++) {
            Outcome outcome = decision.outcomes().get(i);
            if (outcome.hasRejected()) {
                throw new ClusterRefusal(
                        outcome.getRejected().getCode(), outcome.getRejected().getMessage());
            }
        }
        state = decision.next();
        for (Change change : decision.changes()) {
            changeListener.accept(change);
            if (change instanceof Change.JobPut put) {
                listener.accept(put.job());
            } else if (change instanceof Change.JobFinished finished) {
                listener.accept(finished.job());
            }
        }
        return decision.outcomes();
    }
}
