package io.surestate.server.transport.rest;

import com.google.protobuf.Message;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationResource;
import io.surestate.api.v1.AllocationsPage;
import io.surestate.api.v1.CommitPlanResponse;
import io.surestate.api.v1.ConfirmHoldResponse;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.EventsPage;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.GetNodeResponse;
import io.surestate.api.v1.HistoryPage;
import io.surestate.api.v1.HoldPlanResponse;
import io.surestate.api.v1.HoldsPage;
import io.surestate.api.v1.JobResource;
import io.surestate.api.v1.JobsPage;
import io.surestate.api.v1.ListAllocationsResponse;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.ListHoldsResponse;
import io.surestate.api.v1.ListJobEventsResponse;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.ListTelemetryResponse;
import io.surestate.api.v1.NodeResource;
import io.surestate.api.v1.NodesPage;
import io.surestate.api.v1.ProblemDetails;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskResource;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.TelemetryPage;
import io.surestate.api.v1.WaitCode;
import io.surestate.server.api.Authorizer;
import io.surestate.server.transport.http.JsonReplies;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Converts gRPC responses into the shapes that {@code ssctl -o json} prints. */
public final class Representations {
    private Representations() {}

    public static JobResource job(GetJobResponse reply) {
        JobResource.Builder job = JobResource.newBuilder()
                .setJob(reply.getJob())
                .setPendingReason(reply.getPendingReason())
                .addAllFailureOutputs(reply.getFailureOutputsList());
        if (reply.hasWaitReason()) {
            job.setWaitReason(reply.getWaitReason());
        }
        if (reply.hasPlacement()) {
            job.setPlacement(reply.getPlacement());
        }
        for (Task task : reply.getTasksList()) {
            TaskResource.Builder shown = job.addTasksBuilder().setTask(task);
            if (task.getExitCode() != 0 || task.getState() == TaskState.TASK_STATE_SUCCEEDED) {
                shown.setExitCode(task.getExitCode());
            }
        }
        return job.build();
    }

    public static JobResource submitted(SubmitJobResponse reply) {
        return JobResource.newBuilder()
                .setJob(reply.getJob())
                .addAllWarnings(reply.getWarningsList())
                .build();
    }

    public static NodeResource node(GetNodeResponse reply) {
        return NodeResource.newBuilder()
                .setNode(reply.getNode())
                .setUsage(reply.getUsage())
                .addAllDrainWaits(reply.getDrainWaitsList())
                .build();
    }

    public static JobsPage jobs(ListJobsResponse reply) {
        return JobsPage.newBuilder()
                .addAllJobs(IntStream.range(0, reply.getJobsCount())
                        .mapToObj(i -> listed(reply, i))
                        .toList())
                .setNextPageToken(reply.getPage().getNextPageToken())
                .setContinued(reply.getPage().getContinued())
                .setRevision(reply.getRevision())
                .build();
    }

    private static JobResource listed(ListJobsResponse reply, int i) {
        JobResource.Builder job =
                JobResource.newBuilder().setJob(reply.getJobs(i)).setNodeState(reply.getNodeStates(i));
        if (i < reply.getWaitReasonsCount() && reply.getWaitReasons(i).getCode() != WaitCode.WAIT_CODE_UNSPECIFIED) {
            job.setWaitReason(reply.getWaitReasons(i));
        }
        return job.build();
    }

    public static NodesPage nodes(ListNodesResponse reply) {
        return NodesPage.newBuilder()
                .addAllNodes(zip(
                        reply.getNodesList(),
                        reply.getUsagesList(),
                        (node, usage) -> NodeResource.newBuilder()
                                .setNode(node)
                                .setUsage(usage)
                                .build()))
                .setNextPageToken(reply.getPage().getNextPageToken())
                .setRevision(reply.getRevision())
                .build();
    }

    public static EventsPage events(ListJobEventsResponse reply) {
        return EventsPage.newBuilder()
                .addAllEvents(reply.getEventsList())
                .setNextPageToken(reply.getPage().getNextPageToken())
                .setRevision(reply.getRevision())
                .build();
    }

    public static HoldsPage holds(ListHoldsResponse reply) {
        return HoldsPage.newBuilder()
                .addAllHolds(reply.getHoldsList())
                .setNextPageToken(reply.getPage().getNextPageToken())
                .setRevision(reply.getRevision())
                .build();
    }

    public static TelemetryPage telemetry(ListTelemetryResponse reply) {
        return TelemetryPage.newBuilder()
                .addAllNodes(reply.getNodesList())
                .setNextPageToken(reply.getPage().getNextPageToken())
                .build();
    }

    public static AllocationsPage allocations(ListAllocationsResponse reply) {
        return AllocationsPage.newBuilder()
                .addAllAllocations(
                        zip(reply.getAllocationsList(), reply.getJobNamesList(), Representations::allocation))
                .setNextPageToken(reply.getPage().getNextPageToken())
                .setRevision(reply.getRevision())
                .build();
    }

    public static HistoryPage history(ListHistoryResponse reply) {
        return HistoryPage.newBuilder()
                .addAllChanges(zip(reply.getChangesList(), reply.getJobNamesList(), Representations::allocation))
                .setNextPageToken(reply.getPage().getNextPageToken())
                .setRevision(reply.getRevision())
                .build();
    }

    private static AllocationResource allocation(Allocation allocation, String jobName) {
        return AllocationResource.newBuilder()
                .setAllocation(allocation)
                .setJobName(jobName)
                .build();
    }

    private static <A, B, C> List<C> zip(List<A> left, List<B> right, BiFunction<A, B, C> pair) {
        return IntStream.range(0, left.size())
                .mapToObj(i -> pair.apply(left.get(i), right.get(i)))
                .toList();
    }

    /** Empty if the request was only validated. */
    public static String location(SubmitJobResponse reply) {
        return reply.getRevision() == 0
                ? ""
                : "/v1/jobs/" + reply.getJob().getUid()
                        + tenantQuery(reply.getJob().getTenant());
    }

    public static String location(HoldPlanResponse reply) {
        return reply.getRevision() == 0
                ? ""
                : "/v1/holds/" + reply.getHold().getId()
                        + tenantQuery(reply.getHold().getTenant());
    }

    /** A caller with a tenant of its own needs none, but others must name it. */
    private static String tenantQuery(String tenant) {
        return tenant.equals(Authorizer.DEFAULT_TENANT) ? "" : "?tenant=" + tenant;
    }

    /** Conflicts are a result in gRPC, and status 409 here. */
    public static Optional<ProblemDetails> conflict(Message reply) {
        ProblemDetails.Builder details = ProblemDetails.newBuilder();
        if (reply instanceof CommitPlanResponse plan) {
            details.addAllConflicts(plan.getConflictsList())
                    .addAllGangs(plan.getGangsList())
                    .setRevision(plan.getRevision());
        } else if (reply instanceof HoldPlanResponse hold) {
            details.addAllConflicts(hold.getConflictsList()).setRevision(hold.getRevision());
        } else if (reply instanceof ConfirmHoldResponse hold) {
            details.addAllConflicts(hold.getConflictsList()).setRevision(hold.getRevision());
        }
        return details.getConflictsList().stream()
                .findFirst()
                .map(first -> details.mergeFrom(
                                JsonReplies.problem(409, ErrorCode.ERROR_CODE_PLAN_CONFLICT, first.getMessage()))
                        .build());
    }
}
