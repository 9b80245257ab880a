package io.surestate.server.subsystem.job;

import io.grpc.Deadline;
import io.surestate.api.JobGates;
import io.surestate.api.NameLists;
import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.RequeueJobRequest;
import io.surestate.api.v1.SignalJobRequest;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.server.api.RequestDeadline;
import io.surestate.server.error.Refused;
import io.surestate.server.federation.CopyChange;
import io.surestate.server.federation.CopyResult;
import io.surestate.server.federation.RemoteChanges;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Completes a committed change of a job or array: repeats it in peer regions, and tells the caller which elements it has
 * not reached. Thread-safe.
 */
record ChangePropagation(RemoteChanges remote, Supplier<ClusterState> state) {
    /** Of the request's time, so that the caller hears which copies were missed instead of a timeout. */
    private static final double TIME_FRACTION = 0.8;

    /** The returned step must be made on the request's thread, whose deadline it keeps. */
    Step update(UpdateJobRequest request) {
        return step(
                request.getHeader(),
                new CopyChange<>(
                        JobsGrpc.getUpdateJobMethod(), (job, header) -> forCopy(request, job, header), copy -> false),
                (members, copies) -> request.hasTimeLimitMillis()
                        ? warning(
                                members,
                                job -> job.getSpec().getTimeLimitMillis() != request.getTimeLimitMillis(),
                                "the time limit of %s is unchanged: only an admin can extend a job that has started")
                        : List.of());
    }

    Step requeue(RequeueJobRequest request) {
        return step(
                request.getHeader(),
                new CopyChange<>(
                        JobsGrpc.getRequeueJobMethod(),
                        (job, header) -> Optional.of(request.toBuilder()
                                .clearIncludeFinished()
                                .clearSpecialExit()
                                .setHeader(header)
                                .setJob(RemoteJobs.copyUid(job))
                                .build()),
                        copy -> false),
                (members, copies) -> warning(
                        members,
                        job -> isRunningHere(job) && job.getStatus().getRequeues() >= JobLimits.REQUEUES_MAX,
                        "%s cannot be requeued more than " + JobLimits.REQUEUES_MAX + " times"));
    }

    Step signal(SignalJobRequest request) {
        return step(
                request.getHeader(),
                new CopyChange<>(
                        JobsGrpc.getSignalJobMethod(),
                        (job, header) -> Optional.of(request.toBuilder()
                                .setHeader(header)
                                .setJob(RemoteJobs.copyUid(job))
                                .build()),
                        copy -> copy.getTasksList().stream()
                                .noneMatch(task -> task.getState() == TaskState.TASK_STATE_RUNNING)),
                (members, copies) -> {
                    if (!copies.isEmpty()
                            && copies.stream().noneMatch(CopyResult::changed)
                            && members.stream().noneMatch(ChangePropagation::isRunningHere)) {
                        throw Refused.of(
                                ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                                Names.message("job", request.getJob(), "a job with running tasks"));
                    }
                    return warning(
                            members, this::isStarting, "tasks of %s are still starting, and did not get the signal");
                });
    }

    /** What follows the commit. It fails with {@link Refused} if a copy was missed. */
    interface Step extends Function<UpdateJobResponse, CompletableFuture<UpdateJobResponse>> {}

    /** @param warnings given the job or its live elements, and what became of their copies */
    private Step step(
            RequestHeader header,
            CopyChange<?> change,
            BiFunction<List<Job>, List<CopyResult>, List<String>> warnings) {
        Deadline deadline =
                Deadline.after((long) (RequestDeadline.remainingMillis() * TIME_FRACTION), TimeUnit.MILLISECONDS);
        return reply -> {
            if (header.getValidateOnly()) {
                return CompletableFuture.completedFuture(reply);
            }
            List<Job> members = members(reply.getJob());
            return remote.forward(members, change, reply.getRevision(), header.getRequestId(), deadline)
                    .thenApply(copies -> {
                        requireAllReached(reply.getJob(), copies);
                        return reply.toBuilder()
                                .addAllWarnings(warnings.apply(members, copies))
                                .build();
                    });
        };
    }

    private List<Job> members(Job job) {
        ClusterState now = state.get();
        return now.job(job.getUid()).stream()
                .flatMap(entry -> job.getStatus().hasArray() ? now.elements(entry.job()).stream() : Stream.of(entry))
                .map(JobEntry::job)
                .filter(member -> !JobTimers.isEnding(member))
                .toList();
    }

    /** Only the values that the job has here now: neither an extension that was denied, nor one that a later request has replaced. */
    private Optional<UpdateJobRequest> forCopy(UpdateJobRequest request, Job job, RequestHeader header) {
        UpdateJobRequest.Builder copy =
                request.toBuilder().clearChanges().setHeader(header).setJob(RemoteJobs.copyUid(job));
        JobSpec spec = job.getSpec();
        if (spec.getHeld() != request.getHeld()) {
            copy.clearHeld();
        }
        if (spec.getTimeLimitMillis() != request.getTimeLimitMillis()) {
            copy.clearTimeLimitMillis();
        }
        if (spec.getPriority() != request.getPriority()) {
            copy.clearPriority();
        }
        return copy.hasHeld() || copy.hasTimeLimitMillis() || copy.hasPriority()
                ? Optional.of(copy.build())
                : Optional.empty();
    }

    private boolean isStarting(Job job) {
        return state.get()
                .job(job.getUid())
                .filter(entry ->
                        entry.count(TaskState.TASK_STATE_ALLOCATED) + entry.count(TaskState.TASK_STATE_STARTING) > 0)
                .isPresent();
    }

    private static boolean isRunningHere(Job job) {
        return !JobGates.isRemote(job) && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING;
    }

    /** @param text in which the names of the skipped jobs replace {@code %s} */
    private static List<String> warning(List<Job> members, Predicate<Job> skipped, String text) {
        List<String> names = members.stream().filter(skipped).map(Job::getName).toList();
        return names.isEmpty() ? List.of() : List.of(text.replace("%s", NameLists.of(names)));
    }

    /** The code is one that clients do not retry by themselves. */
    private static void requireAllReached(Job job, List<CopyResult> copies) {
        List<CopyResult> missed =
                copies.stream().filter(copy -> !copy.problem().isEmpty()).toList();
        if (missed.isEmpty()) {
            return;
        }
        throw Refused.of(
                ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                "the change did not reach "
                        + NameLists.of(missed.stream().map(CopyResult::job).toList())
                        + (job.getStatus().hasArray() ? ", but holds for the other elements of " + job.getName() : "")
                        + ": " + missed.get(0).problem());
    }
}
