package io.surestate.server.subsystem.staging;

import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.Names;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.InputSource;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobInput;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.PoolPhase;
import io.surestate.api.v1.StagedAllocation;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.UploadPartKey;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.subsystem.job.JobLookup;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The task of an allocation, and the files that it may be given. May read the store. */
record StagedTask(StateView view, Job job, TaskGroup group) {
    /** Refuses every caller but the agent of the allocation's node. */
    static StagedTask of(StateView view, StagedAllocation named) {
        if (named.getNode().isEmpty()) {
            throw Problems.invalid("allocation.node: empty (expected: the caller's node)");
        }
        Authorizer.nodeRefusal(named.getNode()).ifPresent(refused -> {
            throw refused;
        });
        Supplier<Refused> gone = () -> Refused.of(
                ErrorCode.ERROR_CODE_NOT_FOUND, Names.message("allocation", named.getId(), "one of a live job"));
        Allocation allocation =
                view.state().allocation(named.getNode(), named.getId()).orElseThrow(gone);
        Job job = view.state()
                .job(allocation.getTask().getJobUid())
                .orElseThrow(gone)
                .job();
        return new StagedTask(
                view,
                job,
                job.getSpec().getGroupsList().stream()
                        .filter(group ->
                                group.getName().equals(allocation.getTask().getGroup()))
                        .findFirst()
                        .orElseThrow(gone));
    }

    static UploadPartKey.Builder uploadKey(Job job, TaskGroup group) {
        return UploadPartKey.newBuilder()
                .setTenant(job.getTenant())
                .setPrincipal(job.getPrincipal())
                .setDigest(group.getUpload());
    }

    List<InputSource> sources() {
        List<InputSource> sources = IntStream.range(0, group.getInputsCount())
                .boxed()
                .flatMap(this::sources)
                .limit(StagingLimits.SOURCES_MAX + 1)
                .toList();
        Problems.range("tasks of all inputs", sources.size(), 0, StagingLimits.SOURCES_MAX);
        return sources;
    }

    private Stream<InputSource> sources(int position) {
        JobInput input = group.getInputs(position);
        JobLookup.Found found = find(input.getJob());
        if (!found.job().getSpec().hasArray()) {
            return tasksOf(view.state(), position, found, input.getName());
        }
        IndexSet indices = IndexSet.parse(found.job().getSpec().getArray().getIndices());
        Problems.range("elements of " + input.getName(), indices.size(), 1, StagingLimits.SOURCES_MAX);
        List<JobLookup.Found> succeeded = indices.stream()
                .mapToObj(index -> find(new ElementName(input.getJob(), index).toString()))
                .filter(element -> element.job().getStatus().getPhase() == JobPhase.JOB_PHASE_SUCCEEDED)
                .toList();
        if (succeeded.size() < found.job().getStatus().getArray().getSucceeded()) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_NOT_FOUND,
                    Names.message("input", input.getName(), "an array whose elements are all still in the history"));
        }
        return succeeded.stream()
                .flatMap(element -> tasksOf(
                        view.state(),
                        position,
                        element,
                        input.getName() + "/" + element.job().getElement().getIndex()));
    }

    static Stream<InputSource> tasksOf(ClusterState state, int position, JobLookup.Found found, String directory) {
        RemoteJobs.requireLocalInput(found.job());
        return found.tasks().stream()
                .filter(task -> task.getState() == TaskState.TASK_STATE_SUCCEEDED)
                .map(task -> InputSource.newBuilder()
                        .setInput(position)
                        .setJobUid(task.getJobUid())
                        .setGroup(task.getGroup())
                        .setIndex(task.getIndex())
                        .setNodeStarting(state.node(task.getNode())
                                .filter(StagedTask::willStart)
                                .isPresent())
                        .setDirectory(
                                found.tasks().size() == 1
                                        ? directory
                                        : directory + "/" + task.getGroup() + "-" + task.getIndex())
                        .build());
    }

    /** A pool starts the nodes whose results a task needs, unless an operator has cordoned them. */
    private static boolean willStart(NodeEntry node) {
        NodeStatus status = node.node().getStatus();
        return status.hasPoolMember()
                && status.getPoolMember().getPhase() != PoolPhase.POOL_PHASE_ON
                && (!status.hasCordon() || status.getCordon().getPool());
    }

    /** The task that a source names; refused unless it belongs to the input. */
    Task taskOf(InputSource source) {
        Problems.range("source.input", source.getInput(), 0, group.getInputsCount() - 1);
        String named = find(group.getInputs(source.getInput()).getJob()).job().getUid();
        JobLookup.Found found = find(source.getJobUid());
        boolean belongs = found.job().getUid().equals(named)
                || found.job().getElement().getArrayUid().equals(named);
        return found.tasks().stream()
                .filter(task ->
                        belongs && task.getGroup().equals(source.getGroup()) && task.getIndex() == source.getIndex())
                .findFirst()
                .orElseThrow(
                        () -> Problems.invalid(Names.message("source", source.getJobUid(), "a task of the input")));
    }

    private JobLookup.Found find(String uid) {
        return JobLookup.find(view, new JobScope(job.getTenant(), false), uid);
    }
}
