package io.surestate.server.subsystem.region;

import io.surestate.api.JobGates;
import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.StagedFiles;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.task.CheckpointSources;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.EstimateJobRequest;
import io.surestate.api.v1.EstimateJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.Region;
import io.surestate.api.v1.SyncJobsRequest;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.SubmitJob;
import io.surestate.scheduler.region.RegionScores;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Problems;
import io.surestate.server.api.request.StateMemoryLimit;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.replication.commit.GroupCommit;
import io.surestate.server.subsystem.job.JobSubmissions;
import io.surestate.server.subsystem.job.PriorityAdmission;
import io.surestate.server.subsystem.queue.QueueQueries;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.JobEntry;
import java.util.concurrent.CompletableFuture;

/** Admits, estimates and commits the jobs of other regions, on the leader. Thread-safe; may read the store. */
public record JobImporter(
        JobSubmissions submissions,
        QueueQueries queue,
        GroupCommit commit,
        StateMemoryLimit memory,
        ClusterClock clock) {
    private static final int ORIGIN_BYTES_MAX = 1_024;

    /** Completes once the request's effect is applied here. */
    CompletableFuture<?> sync(StateView view, Region origin, SyncJobsRequest request) {
        return Imports.command(view.state(), request, job -> admit(view, origin, job))
                .<CompletableFuture<?>>map(commit::submit)
                .orElseGet(() -> CompletableFuture.completedFuture(view));
    }

    /** @param origin may be the local region */
    CompletableFuture<EstimateJobResponse> estimate(StateView view, Region origin, EstimateJobRequest request) {
        EstimateJobResponse.Builder answer = EstimateJobResponse.newBuilder()
                .setHistoryId(view.state().meta().getHistoryId())
                .setFeatureLevel(view.state().meta().getFeatureLevel());
        try {
            if (view.state().nodes().isEmpty()) {
                throw Refused.of(ErrorCode.ERROR_CODE_UNSATISFIABLE, "has no nodes");
            }
            CompletableFuture<JobExplanation> explained = request.hasJob()
                    ? queue.explainDraft(view, draft(view, origin, request.getJob()), true)
                    : queue.explain(view, waiting(view, origin, request.getJobUid()), true);
            return explained.handle((explanation, failure) -> explanation == null
                    ? answer.setRefusal(Router.message(failure)).build()
                    : answer.setWaitMillis(RegionScores.waitMillis(explanation, clock.wallMillis()))
                            .setPredictedRunMillis(explanation.getPredictedRunMillis())
                            .build());
        } catch (Refused refused) {
            return CompletableFuture.completedFuture(
                    answer.setRefusal(refused.detail().getMessage()).build());
        }
    }

    private static Job waiting(StateView view, Region origin, String uid) {
        return view.state()
                .job(uid)
                .map(JobEntry::job)
                .filter(job -> JobGates.isSchedulable(job)
                        && (origin.getLocal() || job.getOrigin().getRegion().equals(origin.getName())))
                .orElseThrow(() -> Refused.of(ErrorCode.ERROR_CODE_NOT_FOUND, "the job is not queued there"));
    }

    private Job draft(StateView view, Region origin, Job job) {
        if (!origin.getLocal()) {
            return admit(view, origin, job);
        }
        submissions.cannotRun(view.state(), job, false).ifPresent(refused -> {
            throw refused;
        });
        // The job itself is live here, and has its own name.
        return renamed(job, origin);
    }

    private static Job renamed(Job job, Region origin) {
        return job.toBuilder()
                .setName(job.getName().replace('_', '-') + "." + origin.getName())
                .build();
    }

    /** As a job of a local user of the tenant that the origin's tenant is mapped to. */
    private Job admit(StateView view, Region origin, Job sent) {
        String tenant = origin.getTenantsList().stream()
                .filter(mapping -> mapping.getKey().equals(sent.getTenant()))
                .map(Label::getValue)
                .findFirst()
                .orElseThrow(() -> Problems.invalid(Names.message(
                        "tenant", sent.getTenant(), "one of the tenants of region " + origin.getName() + " there")));
        JobSpec spec = sent.getSpec();
        if (spec.getRegionsCount() > 0
                || spec.hasArray()
                || spec.hasDependencies()
                || StagedFiles.areNeededBy(spec)
                || CheckpointSources.areNamedBy(spec)
                || CheckpointSources.of(spec).findAny().isPresent()) {
            throw Problems.invalid(
                    "regions, array, dependencies, upload, inputs or the checkpoint of another job: set (expected: none in a job of a peer)");
        }
        Problems.range("origin bytes", sent.getOrigin().getSerializedSize(), 0, ORIGIN_BYTES_MAX);
        Problems.length("principal", sent.getPrincipal(), ApiLimits.NAME_CHARS_MAX);
        Problems.noNul("principal", sent.getPrincipal());
        String principal = Authorizer.region().isEmpty()
                ? Roles.ANONYMOUS
                : "region:" + origin.getName() + ":" + sent.getPrincipal();
        Job job = submissions.completed(view, JobSubmissions.admit(renamed(sent, origin), tenant, principal));
        submissions
                .refusal(view, job, false)
                .or(() -> PriorityAdmission.refusal(view.state(), tenant, spec.getPriority()))
                .or(() -> memory.refusal(
                        view.state(),
                        Envelope.newBuilder()
                                .setSubmitJob(SubmitJob.newBuilder().setJob(job))
                                .build()))
                .ifPresent(refused -> {
                    throw refused;
                });
        return job;
    }
}
