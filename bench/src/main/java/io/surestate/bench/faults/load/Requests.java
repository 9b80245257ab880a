package io.surestate.bench.faults.load;

import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.CancelJobResponse;
import io.surestate.api.v1.CommitPlanRequest;
import io.surestate.api.v1.CommitPlanResponse;
import io.surestate.api.v1.ConfirmHoldRequest;
import io.surestate.api.v1.ConfirmHoldResponse;
import io.surestate.api.v1.HoldPlanRequest;
import io.surestate.api.v1.HoldPlanResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.PlacedGang;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.ReleaseAllocationsRequest;
import io.surestate.api.v1.ReleaseAllocationsResponse;
import io.surestate.api.v1.ReleaseHoldRequest;
import io.surestate.api.v1.ReleaseHoldResponse;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.bench.faults.history.Event.Answer;
import io.surestate.bench.faults.history.Event.Operation;
import io.surestate.client.ClusterClient;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Builds the writes of a campaign. The request id follows from the operation and the name. */
final class Requests {
    /** The default of ssctl, which decides how long a client waits for a silent server. */
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final long HOLD_MILLIS = 2_000;
    private static final int WHOLE_MILLI = 1_000;

    private Requests() {}

    /** A write that can be sent any number of times. */
    record Request(Operation operation, String name, String device, Function<ClusterClient, Answer> call) {}

    static Request submit(Operation operation, Job job) {
        SubmitJobRequest request = SubmitJobRequest.newBuilder()
                .setHeader(header(operation, job.getName()))
                .setJob(job)
                .setAllowFuture(true)
                .build();
        return new Request(operation, job.getName(), "", client -> {
            SubmitJobResponse reply = client.call(JobsGrpc.getSubmitJobMethod(), request, TIMEOUT);
            return new Answer(reply.getRevision(), reply.getJob().getUid(), "");
        });
    }

    static Request cancel(String name) {
        CancelJobRequest request = CancelJobRequest.newBuilder()
                .setHeader(header(Operation.CANCEL, name))
                .setJob(name)
                .build();
        return new Request(Operation.CANCEL, name, "", client -> {
            CancelJobResponse reply = client.call(JobsGrpc.getCancelJobMethod(), request, TIMEOUT);
            return new Answer(reply.getRevision(), reply.getJob().getUid(), "");
        });
    }

    static Request commit(String name, Node node, int ordinal) {
        CommitPlanRequest request = CommitPlanRequest.newBuilder()
                .setHeader(header(Operation.COMMIT, name))
                .setPlan(plan(name, node, ordinal))
                .build();
        return new Request(Operation.COMMIT, name, node.getName() + "/" + ordinal, client -> {
            CommitPlanResponse reply = client.call(LedgerGrpc.getCommitPlanMethod(), request, TIMEOUT);
            return answer(reply.getRevision(), allocation(reply.getGangsList()), reply.getConflictsList());
        });
    }

    /** {@code holdId} gets the id of the hold, if there is one. */
    static Request hold(String name, Node node, int ordinal, Consumer<String> holdId) {
        HoldPlanRequest request = HoldPlanRequest.newBuilder()
                .setHeader(header(Operation.HOLD, name))
                .setPlan(plan(name, node, ordinal))
                .setTtlMillis(HOLD_MILLIS)
                .build();
        return new Request(Operation.HOLD, name, node.getName() + "/" + ordinal, client -> {
            HoldPlanResponse reply = client.call(LedgerGrpc.getHoldPlanMethod(), request, TIMEOUT);
            holdId.accept(reply.getHold().getId());
            return answer(reply.getRevision(), allocation(reply.getGangsList()), reply.getConflictsList());
        });
    }

    static Request confirm(Request hold, String holdId, String allocation) {
        ConfirmHoldRequest request = ConfirmHoldRequest.newBuilder()
                .setHeader(header(Operation.CONFIRM, hold.name()))
                .setHold(holdId)
                .build();
        return new Request(Operation.CONFIRM, hold.name(), hold.device(), client -> {
            ConfirmHoldResponse reply = client.call(LedgerGrpc.getConfirmHoldMethod(), request, TIMEOUT);
            return answer(reply.getRevision(), allocation, reply.getConflictsList());
        });
    }

    static Request releaseHold(Request hold, String holdId, String allocation) {
        ReleaseHoldRequest request = ReleaseHoldRequest.newBuilder()
                .setHeader(header(Operation.RELEASE_HOLD, hold.name()))
                .setHold(holdId)
                .build();
        return new Request(Operation.RELEASE_HOLD, hold.name(), hold.device(), client -> {
            ReleaseHoldResponse reply = client.call(LedgerGrpc.getReleaseHoldMethod(), request, TIMEOUT);
            return new Answer(reply.getRevision(), allocation, "");
        });
    }

    static Request release(Request granted, String allocation) {
        ReleaseAllocationsRequest request = ReleaseAllocationsRequest.newBuilder()
                .setHeader(header(Operation.RELEASE, granted.name()))
                .setName(granted.name())
                .build();
        return new Request(Operation.RELEASE, granted.name(), granted.device(), client -> {
            ReleaseAllocationsResponse reply = client.call(LedgerGrpc.getReleaseAllocationsMethod(), request, TIMEOUT);
            return new Answer(reply.getRevision(), allocation, "");
        });
    }

    private static RequestHeader header(Operation operation, String name) {
        return RequestHeader.newBuilder().setRequestId(name + "." + operation).build();
    }

    private static Plan plan(String name, Node node, int ordinal) {
        Plan.Builder plan = Plan.newBuilder().setScheduler("campaign");
        plan.addGangsBuilder()
                .setName(name)
                .addPlacementsBuilder()
                .setNode(node.getName())
                .setNodeEpoch(node.getStatus().getEpoch())
                .getClaimBuilder()
                .addDevicesBuilder()
                .setOrdinal(ordinal)
                .setMilli(WHOLE_MILLI);
        return plan.build();
    }

    private static String allocation(List<PlacedGang> gangs) {
        return gangs.isEmpty() ? "" : gangs.get(0).getAllocations(0).getId();
    }

    private static Answer answer(long revision, String allocation, List<PlanConflict> conflicts) {
        return conflicts.isEmpty()
                ? new Answer(revision, allocation, "")
                : new Answer(revision, "", conflicts.get(0).getKind().name());
    }
}
