package io.surestate.server.subsystem.job;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.surestate.api.JobGates;
import io.surestate.api.WaitReasons;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.CancelJobResponse;
import io.surestate.api.v1.CancelJobsRequest;
import io.surestate.api.v1.ChangeJobsResponse;
import io.surestate.api.v1.ExecRequest;
import io.surestate.api.v1.ExecResponse;
import io.surestate.api.v1.FetchFilesRequest;
import io.surestate.api.v1.FetchFilesResponse;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobEventsRequest;
import io.surestate.api.v1.ListJobEventsResponse;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.ParseJobRequest;
import io.surestate.api.v1.ParseJobResponse;
import io.surestate.api.v1.ReadOptions;
import io.surestate.api.v1.ReadOutputRequest;
import io.surestate.api.v1.ReadOutputResponse;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.RequeueJobRequest;
import io.surestate.api.v1.ResizeJobRequest;
import io.surestate.api.v1.ResizeJobResponse;
import io.surestate.api.v1.SetPendingReasonRequest;
import io.surestate.api.v1.SignalJobRequest;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.api.v1.UpdateJobsRequest;
import io.surestate.api.v1.WaitReason;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ResizeJob;
import io.surestate.log.v1.UpdateJob;
import io.surestate.scheduler.cluster.reason.GateReason;
import io.surestate.scheduler.cluster.reason.NominationReason;
import io.surestate.scheduler.summary.JobPlacements;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.Pages;
import io.surestate.server.api.Problems;
import io.surestate.server.api.ReadPool;
import io.surestate.server.api.Reads;
import io.surestate.server.api.Replies;
import io.surestate.server.api.request.Mutations;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.server.subsystem.node.relay.ExecRelay;
import io.surestate.server.subsystem.node.relay.OutputRelay;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import io.surestate.server.subsystem.submithook.SubmitHook;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** The Jobs gRPC service. Mutations and task output go to the leader; any server answers reads. */
public final class JobsService extends JobsGrpc.JobsImplBase {
    private final Mutations mutations;
    private final Reads reads;
    private final ReadPool pool;
    private final Pages pages;
    private final LeaderCalls leader;
    private final SchedulingLoop scheduling;
    private final TaskOutputs outputs;
    private final ExecRelay execs;
    private final FailureOutputs failures;
    private final JobListing listing;
    private final BulkChanges bulk;
    private final UpdateReviews reviews;
    private final JobWaits waits;
    private final JobPlacements placements = new JobPlacements();
    private final JobSubmitter submitter;
    private final PullProgress pulls;
    private final StageWaits stages;
    private final RemoteJobs remote;
    private final ChangePropagation propagation;

    public JobsService(
            Mutations mutations,
            SchedulingLoop scheduling,
            JobSubmissions submissions,
            Optional<SubmitHook> hook,
            OutputRelay outputs,
            ExecRelay execs,
            FailureOutputs failures,
            TelemetryCache telemetry,
            RemoteJobs remote,
            ChangePropagation propagation,
            ApiContext api) {
        this.propagation = propagation;
        this.remote = remote;
        this.pulls = new PullProgress(telemetry::pulls);
        this.stages = new StageWaits(telemetry::waits);
        this.submitter = new JobSubmitter(mutations, api.leader(), submissions, hook);

        this.mutations = mutations;
        this.scheduling = scheduling;
        this.outputs = new TaskOutputs(outputs, remote, api);
        this.execs = execs;
        this.failures = failures;
        this.reads = api.reads();
        this.pool = api.pool();
        this.pages = api.pages();
        this.leader = api.leader();
        this.waits = new JobWaits(scheduling::waitReason);
        this.listing = new JobListing(api, waits, submissions.seals());
        this.reviews = new UpdateReviews(hook, reads, leader);
        this.bulk = new BulkChanges(mutations, propagation, reviews);
    }

    @Override
    public void submitJob(SubmitJobRequest request, StreamObserver<SubmitJobResponse> caller) {
        Replies.mutation(
                request,
                caller,
                () -> SuccessorTenant.isOpen(request)
                        ? reads.linearizable()
                                .thenCompose(
                                        Callers.bound(view -> submitter.submit(SuccessorTenant.chosen(view, request))))
                        : submitter.submit(request));
    }

    /** Changes the job that an id names. The request id stays with the caller's tenant, where it will be asked for. */
    private <Q extends Message, R> CompletableFuture<R> change(
            MethodDescriptor<Q, R> method,
            Q request,
            JobScope scope,
            String id,
            ChangeAdmission.Command command,
            Function<CommandOutcome, R> reply) {
        return mutations.submit(method, request, view -> scope.isLive(view, id), found -> {
            JobTarget target = JobTarget.of(found, scope, id);
            Envelope.Builder envelope = command.apply(found, target).setTenant(target.tenant());
            return new Mutations.Mutation<>(
                    method,
                    request,
                    scope.tenant(),
                    envelope,
                    view -> target.refusal()
                            .or(command::refusal)
                            .or(() -> ChangeAdmission.reachesOtherRegions(envelope)
                                    ? Optional.empty()
                                    : scope.find(view, id).flatMap(RemoteJobs::refusal)),
                    reply);
        });
    }

    @Override
    public void cancelJob(CancelJobRequest request, StreamObserver<CancelJobResponse> caller) {
        Replies.mutation(request, caller, () -> {
            JobScope scope = JobScope.of(request.getHeader().getTenant());
            Problems.length("reason", request.getReason(), ApiLimits.REASON_CHARS_MAX);
            Problems.range("expectedGeneration", request.getExpectedGeneration(), 0, Long.MAX_VALUE);
            return change(
                    JobsGrpc.getCancelJobMethod(),
                    request,
                    scope,
                    request.getJob(),
                    (view, target) -> Envelope.newBuilder()
                            .setCancelJob(CancelJob.newBuilder()
                                    .setTenant(target.tenant())
                                    .setJob(target.job())
                                    .setExpectedGeneration(request.getExpectedGeneration())
                                    .setReason(request.getReason())
                                    .setForce(request.getForce())),
                    done -> CancelJobResponse.newBuilder()
                            .setJob(done.outcome().getJob())
                            .setRevision(done.revision())
                            .build());
        });
    }

    @Override
    public void cancelJobs(CancelJobsRequest request, StreamObserver<ChangeJobsResponse> caller) {
        Replies.mutation(request, caller, () -> bulk.cancel(request));
    }

    @Override
    public void updateJobs(UpdateJobsRequest request, StreamObserver<ChangeJobsResponse> caller) {
        Replies.mutation(request, caller, () -> bulk.update(request));
    }

    @Override
    public void resizeJob(ResizeJobRequest request, StreamObserver<ResizeJobResponse> caller) {
        Replies.mutation(request, caller, () -> {
            JobScope scope = JobScope.of(request.getHeader().getTenant());
            Problems.range("count", request.getCount(), 1, JobLimits.TASKS_PER_GROUP_MAX);
            Problems.range("expectedGeneration", request.getExpectedGeneration(), 0, Long.MAX_VALUE);
            return change(
                    JobsGrpc.getResizeJobMethod(),
                    request,
                    scope,
                    request.getJob(),
                    (view, target) -> Envelope.newBuilder()
                            .setResizeJob(ResizeJob.newBuilder()
                                    .setTenant(target.tenant())
                                    .setJob(target.job())
                                    .setGroup(request.getGroup())
                                    .setCount(request.getCount())
                                    .setFewestDomains(request.getFewestDomains())
                                    .setExpectedGeneration(request.getExpectedGeneration())),
                    done -> ResizeJobResponse.newBuilder()
                            .setJob(done.outcome().getJob())
                            .setRevision(done.revision())
                            .build());
        });
    }

    @Override
    public void updateJob(UpdateJobRequest request, StreamObserver<UpdateJobResponse> caller) {
        Replies.mutation(
                request,
                caller,
                () -> reviews.review(
                        JobsGrpc.getUpdateJobMethod(),
                        request,
                        request.getHeader(),
                        List.of(request),
                        verdicts -> update(request, verdicts.get(0))));
    }

    private CompletableFuture<UpdateJobResponse> update(UpdateJobRequest request, UpdateReviews.Verdict verdict) {
        return update(
                        JobsGrpc.getUpdateJobMethod(),
                        request,
                        request.getHeader(),
                        request.getJob(),
                        verdict,
                        propagation.update(verdict.update()))
                .thenApply(reply ->
                        reply.toBuilder().addAllWarnings(verdict.warnings()).build());
    }

    @Override
    public void requeueJob(RequeueJobRequest request, StreamObserver<UpdateJobResponse> caller) {
        Replies.mutation(
                request,
                caller,
                () -> update(
                        JobsGrpc.getRequeueJobMethod(),
                        request,
                        request.getHeader(),
                        request.getJob(),
                        ChangeAdmission.requeue(request, new RequeueAdmission(submitter.submissions())),
                        propagation.requeue(request)));
    }

    @Override
    public void signalJob(SignalJobRequest request, StreamObserver<UpdateJobResponse> caller) {
        Replies.mutation(
                request,
                caller,
                () -> update(
                        JobsGrpc.getSignalJobMethod(),
                        request,
                        request.getHeader(),
                        request.getJob(),
                        ChangeAdmission.signal(request),
                        propagation.signal(request)));
    }

    @Override
    public void setPendingReason(SetPendingReasonRequest request, StreamObserver<UpdateJobResponse> caller) {
        Replies.mutation(request, caller, () -> {
            Problems.length("reason", request.getReason(), ApiLimits.REASON_CHARS_MAX);
            return update(
                    JobsGrpc.getSetPendingReasonMethod(),
                    request,
                    request.getHeader(),
                    request.getJob(),
                    (view, target) -> Envelope.newBuilder()
                            .setUpdateJob(UpdateJob.newBuilder()
                                    .setTenant(target.tenant())
                                    .setJob(target.job())
                                    .setSchedulerReason(request.getReason())),
                    CompletableFuture::completedFuture);
        });
    }

    private <Q extends Message> CompletableFuture<UpdateJobResponse> update(
            MethodDescriptor<Q, UpdateJobResponse> method,
            Q request,
            RequestHeader header,
            String job,
            ChangeAdmission.Command command,
            ChangePropagation.Step afterCommit) {
        JobScope scope = JobScope.of(header.getTenant());
        Problems.length("job", job, ApiLimits.NAME_CHARS_MAX);
        // The reply of a forwarded request is complete: the leader has taken the step.
        AtomicBoolean committedHere = new AtomicBoolean();
        return change(method, request, scope, job, command, done -> {
                    committedHere.set(true);
                    return UpdateJobResponse.newBuilder()
                            .setJob(done.outcome().getJob())
                            .setRevision(done.revision())
                            .build();
                })
                .thenCompose(reply ->
                        committedHere.get() ? afterCommit.apply(reply) : CompletableFuture.completedFuture(reply));
    }

    @Override
    public void getJob(GetJobRequest request, StreamObserver<GetJobResponse> caller) {
        Replies.read(caller, () -> {
            JobScope scope = JobScope.toRead(request.getTenant());
            return reads.view(request.getRead()).thenCompose(Callers.bound(view -> {
                JobLookup.Found found = JobLookup.find(view, scope, request.getJob());
                GetJobResponse.Builder reply = GetJobResponse.newBuilder()
                        .setJob(found.job())
                        .addAllTasks(found.tasks())
                        .setSparesKept(
                                view.state().sparesOf(found.job().getUid()).size())
                        .setRevision(view.revision());
                Optional<JobEntry> live = view.state().job(found.job().getUid());
                live.ifPresent(entry -> reportSilence(UnresponsiveNodes.of(view.state(), entry), reply));
                Optional<WaitReason> wait = waits.of(
                        view.state(), found.job(), !reply.getPendingReason().isEmpty());
                if (wait.isEmpty() && !leader.leading() && canForward(request.getRead())) {
                    return leader.unary(JobsGrpc.getGetJobMethod(), request);
                }
                wait.filter(known -> !known.equals(WaitReasons.NONE)).ifPresent(reply::setWaitReason);
                boolean withOutputs = request.getIncludeFailureOutputs() && Authorizer.mayReadOutput(found.job());
                if (JobGates.isRemote(found.job())) {
                    return remote.get(reply, view.state(), withOutputs);
                }
                if (withOutputs) {
                    reply.addAllFailureOutputs(failures.of(view, found.job()));
                }
                boolean queued = found.job().getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                        || (found.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                                && live.filter(JobEntry::wantsMore).isPresent());
                if (found.job().getStatus().getPhase() == JobPhase.JOB_PHASE_NOMINATED) {
                    reply.setPendingReason(NominationReason.of(view.state(), found.job()));
                }
                Optional<String> gate = found.job().getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                                || (found.live() && found.job().getStatus().hasArray())
                        ? GateReason.of(view.state(), found.job())
                        : Optional.empty();
                gate.ifPresent(reply::setPendingReason);
                if (leader.leading() && StageWaits.concerns(reply)) {
                    submitter.submissions().seals().missingKey(found.job()).ifPresent(reply::setPendingReason);
                    stages.addTo(reply);
                    pulls.addTo(reply);
                } else if (StageWaits.concerns(reply) && canForward(request.getRead())) {
                    return leader.unary(JobsGrpc.getGetJobMethod(), request);
                }
                return withPlacement(view, request, reply)
                        .thenCompose(Callers.bound(placed -> queued && gate.isEmpty()
                                ? withReason(view, request, placed)
                                : CompletableFuture.completedFuture(placed.build())));
            }));
        });
    }

    /** Finding the fewest domains may take a search, for which the thread that delivers the view has no time. */
    private CompletableFuture<GetJobResponse.Builder> withPlacement(
            StateView view, GetJobRequest request, GetJobResponse.Builder reply) {
        List<Task> tasks = reply.getTasksList();
        return request.getIncludePlacement() && JobPlacements.isInDomain(view.state(), tasks)
                ? pool.submit(
                        "placement",
                        () -> placements
                                .of(view.state(), reply.getJob(), tasks, System.currentTimeMillis())
                                .map(reply::setPlacement)
                                .orElse(reply))
                : CompletableFuture.completedFuture(reply);
    }

    private static void reportSilence(UnresponsiveNodes silent, GetJobResponse.Builder reply) {
        if (silent.some()) {
            reply.setPendingReason(silent.describe()).setSilentSinceMillis(silent.sinceMillis());
        }
    }

    /** Only the leader looks at pending jobs; without one the job is shown without its reason. */
    private CompletableFuture<GetJobResponse> withReason(
            StateView view, GetJobRequest request, GetJobResponse.Builder reply) {
        if (leader.leading()) {
            // A pending array waits for what its first element waits for.
            Job queued = view.state().elements(reply.getJob()).stream()
                    .filter(element -> !element.job().getStatus().getThrottled())
                    .findFirst()
                    .map(JobEntry::job)
                    .orElse(reply.getJob());
            scheduling
                    .reason(view, queued)
                    .map(why -> reply.getPendingReason().isEmpty() ? why : reply.getPendingReason() + "; " + why)
                    .ifPresent(reply::setPendingReason);
            if (reply.getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING) {
                scheduling.predict(queued).ifPresent(reply.getJobBuilder().getStatusBuilder()::setPredictedRunMillis);
            }
            return CompletableFuture.completedFuture(reply.build());
        }
        return canForward(request.getRead())
                ? leader.unary(JobsGrpc.getGetJobMethod(), request)
                : CompletableFuture.completedFuture(reply.build());
    }

    private boolean canForward(ReadOptions read) {
        return !read.getStale() && !leader.leaderHint().isEmpty();
    }

    @Override
    public void listJobs(ListJobsRequest request, StreamObserver<ListJobsResponse> caller) {
        listing.answer(request, caller);
    }

    @Override
    public void listJobEvents(ListJobEventsRequest request, StreamObserver<ListJobEventsResponse> caller) {
        Replies.read(caller, () -> {
            JobScope scope = JobScope.toRead(request.getTenant());
            return pages.startOrContinue(request.getRead(), request.getPage())
                    .thenApply(start -> new EventPages(pages).events(scope, request.getJob(), start));
        });
    }

    @Override
    public void readOutput(ReadOutputRequest request, StreamObserver<ReadOutputResponse> caller) {
        outputs.read(request, caller);
    }

    @Override
    public void parseJob(ParseJobRequest request, StreamObserver<ParseJobResponse> caller) {
        caller.onNext(ParseJobResponse.newBuilder()
                .setJob(request.getJob().toByteString())
                .build());
        caller.onCompleted();
    }

    @Override
    public void fetchFiles(FetchFilesRequest request, StreamObserver<FetchFilesResponse> caller) {
        outputs.fetch(request, caller);
    }

    @Override
    public StreamObserver<ExecRequest> exec(StreamObserver<ExecResponse> caller) {
        return execs.open(caller, start -> {
            JobScope scope = JobScope.of(start.getTenant());
            ExecAdmission.check(start);
            if (!leader.leading()) {
                return CompletableFuture.completedFuture(new ExecRelay.Destination.Elsewhere(leader.leaderChannel()));
            }
            return reads.linearizable().thenApply(Callers.bound(view -> {
                Job job = scope.require(view, start.getJob());
                Authorizer.requireExec(job);
                RemoteJobs.requireLocal(job);
                return ExecAdmission.destination(view, job, start);
            }));
        });
    }
}
