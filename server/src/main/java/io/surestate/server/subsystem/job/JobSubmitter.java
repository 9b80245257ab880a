package io.surestate.server.subsystem.job;

import io.surestate.api.JobClasses;
import io.surestate.api.Names;
import io.surestate.api.task.CheckpointSources;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.SubmitJob;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.Problems;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.subsystem.submithook.Review;
import io.surestate.server.subsystem.submithook.SubmitHook;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Takes a client's submission through validation, the submit hook, defaults and the commit. Thread-safe. */
record JobSubmitter(Mutations mutations, LeaderCalls leader, JobSubmissions submissions, Optional<SubmitHook> hook) {
    CompletableFuture<SubmitJobResponse> submit(SubmitJobRequest request) {
        Identity caller = Callers.current();
        String tenant = Authorizer.tenant(
                request.getHeader().getTenant().isEmpty()
                        ? request.getJob().getTenant()
                        : request.getHeader().getTenant());
        Job admitted = JobSubmissions.admit(request.getJob(), tenant, caller);
        if (hook.isEmpty() || admitted.getSpec().getJobClass().equals(JobClasses.NONE)) {
            return commit(request, tenant, Review.allowed(admitted));
        }
        if (!leader.leading()) {
            return leader.unary(JobsGrpc.getSubmitJobMethod(), request);
        }
        Problems.require(
                Names.requestIdProblem("header.requestId", request.getHeader().getRequestId()));
        return hook.get()
                .review(admitted, caller, request.getHeader())
                .thenCompose(Callers.bound(review ->
                        commit(request, tenant, review.job().equals(admitted) ? review : readmitted(review, caller))));
    }

    /** The hook can move a job only to a tenant that its user could have named. */
    private static Review readmitted(Review review, Identity caller) {
        Job job = JobSubmissions.admit(
                review.job(), Authorizer.tenant(review.job().getTenant()), caller);
        return new Review(job, review.refusal(), review.warnings());
    }

    /**
     * The hook's refusal counts only for a request that was not decided before, so that a retry gets the first outcome.
     *
     * @param tenant is the one that the caller named, under which it will ask for the outcome
     */
    private CompletableFuture<SubmitJobResponse> commit(SubmitJobRequest request, String tenant, Review review) {
        Job job = review.job();
        return mutations.submit(
                JobsGrpc.getSubmitJobMethod(),
                request,
                view -> JobTarget.dependenciesAreLive(view, job)
                        && !StagingAdmission.hasInputs(job)
                        && !Authorizer.isJob(Callers.current())
                        && !job.getSpec().hasCheckpoint()
                        && !CheckpointSources.areNamedBy(job.getSpec()),
                view -> submission(
                        view,
                        request,
                        tenant,
                        review.refusal().isPresent()
                                ? job
                                : attached(view, request, completed(view, ChildAdmission.admit(view, job))),
                        review));
    }

    private Job completed(StateView view, Job job) {
        JobSpec spec = new CheckpointAdmission(view, job.getTenant(), job.getPrincipal()).ofJob(job.getSpec());
        return submissions.completed(view, job.toBuilder().setSpec(spec).build());
    }

    /** An array is followed one element at a time, and a peer region may be too old to pass acknowledgements on. */
    private static Job attached(StateView view, SubmitJobRequest request, Job job) {
        if (!request.getAttach()
                || view.state().meta().getFeatureLevel() < FeatureLevels.ATTACHED_OUTPUT
                || job.getSpec().hasArray()
                || job.getSpec().getRegionsCount() > 0) {
            return job;
        }
        Job.Builder attached = job.toBuilder();
        attached.getSpecBuilder().getGroupsBuilderList().forEach(group -> group.setAttached(true));
        return attached.build();
    }

    private Mutations.Mutation<SubmitJobRequest, SubmitJobResponse> submission(
            StateView applied, SubmitJobRequest request, String tenant, Job job, Review review) {
        int asked = request.getJob().getSpec().getPriority();
        // A priority that the hook has chosen is the site's.
        int priority = job.getSpec().getPriority() == asked ? asked : 0;
        List<String> namesake = new CheckpointAdmission(applied, job.getTenant(), job.getPrincipal())
                .warning(job).stream().toList();
        return new Mutations.Mutation<>(
                JobsGrpc.getSubmitJobMethod(),
                request,
                tenant,
                Envelope.newBuilder().setSubmitJob(SubmitJob.newBuilder().setJob(job)),
                Callers.bound(view -> review.refusal()
                        .or(() -> PriorityAdmission.refusal(view.state(), job.getTenant(), priority))
                        .or(() -> submissions.refusal(view, job, request.getAllowFuture()))),
                done -> SubmitJobResponse.newBuilder()
                        // A job that is only validated has no uid.
                        .setJob(done.revision() == 0 ? job : done.outcome().getJob())
                        .setRevision(done.revision())
                        .addAllWarnings(review.warnings())
                        .addAllWarnings(namesake)
                        .build(),
                submissions.seals().fingerprints(applied.state(), request));
    }
}
