package io.surestate.server.subsystem.job;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.surestate.api.ElementRange;
import io.surestate.api.IndexSet;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.CancelJobsRequest;
import io.surestate.api.v1.ChangeJobsResponse;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.JobChangeResult;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.api.v1.UpdateJobsRequest;
import io.surestate.log.v1.CancelElements;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.ChangeJobs;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.JobChange;
import io.surestate.log.v1.Rejected;
import io.surestate.server.api.Problems;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Answers CancelJobs and UpdateJobs. Each job is admitted as in a request of its own, and all are changed by one command. Thread-safe.
 */
record BulkChanges(Mutations mutations, ChangePropagation propagation, UpdateReviews reviews) {
    /** Admits the change of one job in a view. It may throw {@link Refused}. */
    private interface Admission extends Function<StateView, JobChange.Builder> {}

    CompletableFuture<ChangeJobsResponse> cancel(CancelJobsRequest request) {
        JobScope scope = JobScope.of(request.getHeader().getTenant());
        Problems.range("jobs", request.getJobsCount(), 1, ApiLimits.JOBS_PER_REQUEST_MAX);
        Problems.length("reason", request.getReason(), ApiLimits.REASON_CHARS_MAX);
        CancelJob common = CancelJob.newBuilder()
                .setReason(request.getReason())
                .setForce(request.getForce())
                .build();
        List<Admission> changes = request.getJobsList().stream()
                .map(id -> cancellation(scope, id, common))
                .toList();
        Problems.range("ranges in jobs", rangeCount(request.getJobsList()), 0, ApiLimits.RANGES_PER_REQUEST_MAX);
        return submit(JobsGrpc.getCancelJobsMethod(), request, scope, changes, BulkChanges::reply);
    }

    private static long rangeCount(List<String> ids) {
        return ids.stream().filter(id -> ElementRange.parse(id).isPresent()).count();
    }

    private static Admission cancellation(JobScope scope, String id, CancelJob common) {
        return view -> ElementRange.parse(id)
                .map(range -> JobChange.newBuilder()
                        .setCancelElements(CancelElements.newBuilder()
                                .setArray(cancellation(view, scope, range.array(), common))
                                .setIndices(indices(range))))
                .orElseGet(() -> JobChange.newBuilder().setCancel(cancellation(view, scope, id, common)));
    }

    private static CancelJob.Builder cancellation(StateView view, JobScope scope, String id, CancelJob common) {
        JobTarget target = target(view, scope, id);
        return common.toBuilder().setTenant(target.tenant()).setJob(target.job());
    }

    private static String indices(ElementRange range) {
        try {
            return IndexSet.parse(range.indices()).toString();
        } catch (IllegalArgumentException malformed) {
            throw Problems.invalid(String.valueOf(malformed.getMessage()));
        }
    }

    private static JobTarget target(StateView view, JobScope scope, String id) {
        Problems.length("job", id, ApiLimits.NAME_CHARS_MAX);
        JobTarget target = JobTarget.of(view, scope, id);
        target.refusal().ifPresent(refused -> {
            throw refused;
        });
        return target;
    }

    CompletableFuture<ChangeJobsResponse> update(UpdateJobsRequest request) {
        JobScope scope = JobScope.of(request.getHeader().getTenant());
        Problems.range("updates", request.getUpdatesCount(), 1, ApiLimits.JOBS_PER_REQUEST_MAX);
        if (request.getUpdatesList().stream().anyMatch(UpdateJobRequest::hasHeader)) {
            throw Problems.invalid("updates.header: set (expected: only the header of the whole request)");
        }
        return reviews.review(
                JobsGrpc.getUpdateJobsMethod(),
                request,
                request.getHeader(),
                request.getUpdatesList(),
                verdicts -> update(request, scope, verdicts));
    }

    private CompletableFuture<ChangeJobsResponse> update(
            UpdateJobsRequest request, JobScope scope, List<UpdateReviews.Verdict> verdicts) {
        List<Admission> changes = new ArrayList<>();
        List<ChangePropagation.Step> steps = new ArrayList<>();
        for (UpdateReviews.Verdict verdict : verdicts) {
            changes.add(view -> change(view, scope, verdict));
            steps.add(propagation.update(
                    verdict.update().toBuilder().setHeader(request.getHeader()).build()));
        }
        // The reply of a forwarded request is complete, since the leader has taken the steps.
        AtomicBoolean committedHere = new AtomicBoolean();
        return submit(JobsGrpc.getUpdateJobsMethod(), request, scope, changes, done -> {
                    committedHere.set(true);
                    ChangeJobsResponse.Builder reply = reply(done).toBuilder();
                    for (int i = 0; i < reply.getResultsCount(); i++) {
                        reply.getResultsBuilder(i)
                                .addAllWarnings(verdicts.get(i).warnings());
                    }
                    return reply.build();
                })
                .thenCompose(reply ->
                        committedHere.get() ? propagate(reply, steps) : CompletableFuture.completedFuture(reply));
    }

    private static JobChange.Builder change(StateView view, JobScope scope, UpdateReviews.Verdict verdict) {
        verdict.refusal().ifPresent(refused -> {
            throw refused;
        });
        Envelope.Builder command =
                verdict.apply(view, target(view, scope, verdict.update().getJob()));
        return command.hasAmendJob()
                ? JobChange.newBuilder().setAmend(command.getAmendJob())
                : JobChange.newBuilder().setUpdate(command.getUpdateJob());
    }

    private <Q extends Message> CompletableFuture<ChangeJobsResponse> submit(
            MethodDescriptor<Q, ChangeJobsResponse> method,
            Q request,
            JobScope scope,
            List<Admission> changes,
            Function<CommandOutcome, ChangeJobsResponse> reply) {
        return mutations.submit(method, request, view -> false, view -> {
            ChangeJobs.Builder command = ChangeJobs.newBuilder();
            changes.forEach(change -> command.addChanges(admitted(view, change)));
            return new Mutations.Mutation<>(
                    method, request, scope.tenant(), Envelope.newBuilder().setChangeJobs(command), reply);
        });
    }

    private static JobChange.Builder admitted(StateView view, Admission change) {
        try {
            return change.apply(view);
        } catch (Refused refused) {
            return JobChange.newBuilder()
                    .setRefused(Rejected.newBuilder()
                            .setCode(refused.detail().getCode())
                            .setMessage(refused.detail().getMessage()));
        }
    }

    private static ChangeJobsResponse reply(CommandOutcome done) {
        ChangeJobsResponse.Builder reply = ChangeJobsResponse.newBuilder()
                .setRevision(done.revision())
                .addAllResults(done.outcome().getChangedJobs().getResultsList());
        for (JobChangeResult.Builder result : reply.getResultsBuilderList()) {
            if (result.hasError()) {
                result.setError(Refused.detail(
                        result.getError().getCode(), result.getError().getMessage()));
            }
        }
        return reply.build();
    }

    /** Repeats the changes in peer regions, and adds what they have missed to the results. */
    private CompletableFuture<ChangeJobsResponse> propagate(
            ChangeJobsResponse reply, List<ChangePropagation.Step> steps) {
        List<CompletableFuture<JobChangeResult>> results = new ArrayList<>();
        for (JobChangeResult result : reply.getResultsList()) {
            results.add(propagate(result, reply.getRevision(), steps.get(results.size())));
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> reply.toBuilder()
                        .clearResults()
                        .addAllResults(
                                results.stream().map(CompletableFuture::join).toList())
                        .build());
    }

    private CompletableFuture<JobChangeResult> propagate(
            JobChangeResult result, long revision, ChangePropagation.Step step) {
        return propagation.state().get().job(result.getUid()).stream()
                .map(live -> step.apply(UpdateJobResponse.newBuilder()
                        .setJob(live.job())
                        .setRevision(revision)
                        .build()))
                .map(taken -> taken.handle((done, failure) -> (failure == null
                                ? result.toBuilder().addAllWarnings(done.getWarningsList())
                                : result.toBuilder().setError(missed(failure).detail()))
                        .build()))
                .findFirst()
                .orElseGet(() -> CompletableFuture.completedFuture(result));
    }

    private static Refused missed(Throwable failure) {
        return failure.getCause() instanceof Refused refused
                ? refused
                : Refused.of(ErrorCode.ERROR_CODE_ILLEGAL_STATE, "the change did not reach a peer region");
    }
}
