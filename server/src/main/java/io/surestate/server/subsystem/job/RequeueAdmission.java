package io.surestate.server.subsystem.job;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.JobClasses;
import io.surestate.api.Names;
import io.surestate.api.StagedFiles;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.log.v1.FinishedJob;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.batch.JobResolver;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterState;
import java.util.Optional;

/** Decides whether a finished job may run again, much as for a submission. May read the store. Throws {@link Refused}. */
record RequeueAdmission(JobSubmissions submissions) {
    /** What apply needs to know of the job; empty unless it has finished. */
    Optional<FinishedJob> admit(StateView view, JobTarget target) {
        JobResolver jobs = new JobResolver(view, target.tenant());
        return jobs.find(target.job())
                .filter(job -> job.getStatus().getFinishedMillis() != 0)
                .map(job -> {
                    authorize(job);
                    check(view.state(), job);
                    new DependencyTargets(jobs).requeueRefusal(job).ifPresent(refused -> {
                        throw refused;
                    });
                    ClusterMeta meta = view.state().meta();
                    FinishedJob.Builder finished = FinishedJob.newBuilder()
                            .setJob(job)
                            .setDeletionsBefore(meta.getHistoryDeletions())
                            .setRequeuesBefore(meta.getHistoryRequeues());
                    String array = job.getElement().getArrayUid();
                    if (job.hasElement() && view.state().job(array).isEmpty()) {
                        finished.setArray(
                                jobs.find(array)
                                        .filter(whole -> !whole.getDetailsPurged())
                                        .orElseThrow(
                                                () -> illegal(
                                                        job,
                                                        "an element whose array is still in history with its script, but that was purged")));
                    }
                    return finished.build();
                });
    }

    /** The job runs as its owner and for its tenant. A job must not undo its own cancellation. */
    private static void authorize(Job job) {
        Identity caller = Callers.current();
        if (caller.getMethod() == AuthMethod.AUTH_METHOD_JOB
                || !Authorizer.region().isEmpty()) {
            throw illegal(job, "a live job; this one is over");
        }
        Authorizer.requireOwner(job);
        var _ = Authorizer.tenant(job.getTenant());
    }

    private void check(ClusterState state, Job job) {
        obstacle(state, job).ifPresent(expected -> {
            throw illegal(job, expected);
        });
        BatchAdmission.deadlineRefusal(state.meta(), job.getSpec())
                .or(() -> PriorityAdmission.refusal(
                        state, job.getTenant(), job.getSpec().getPriority()))
                .or(() -> submissions.cannotRun(state, job, false))
                .ifPresent(refused -> {
                    throw refused;
                });
    }

    private static Optional<String> obstacle(ClusterState state, Job job) {
        JobSpec spec = job.getSpec();
        if (job.getStatus().hasArray()) {
            return Optional.of("one element of this array, which has finished");
        }
        if (job.getDetailsPurged()) {
            return Optional.of("a finished job with its script and variables, but those were purged; submit it again");
        }
        if (job.hasReplicaOf() || job.hasOrigin() || spec.getRegionsCount() > 0) {
            return Optional.of("a finished job that is no replica of a service and involves no other region");
        }
        if (StagedFiles.areNeededBy(spec)) {
            return Optional.of("a finished job without an upload or inputs, which are not kept");
        }
        if (spec.getGroupsList().stream().anyMatch(BatchSupervisor::isAttached)) {
            return Optional.of("a finished job of sbatch, not of srun or salloc");
        }
        if (spec.getGroupsList().stream().anyMatch(DefaultResources::isUnbounded)) {
            return Optional.of("a finished job with bounds on its cores and memory; submit it again");
        }
        if (holdsResources(state, job)) {
            return Optional.of("a finished job whose nodes have confirmed that its tasks are gone");
        }
        return hasSameRules(
                        spec,
                        JobSubmissions.withDefaults(state, NetworkAdmission.admit(state, job))
                                .getSpec())
                ? Optional.empty()
                : Optional.of("a finished job whose class, time limit and network policy still apply; submit it again");
    }

    /** After a forced cancel. */
    private static boolean holdsResources(ClusterState state, Job job) {
        return state.nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .anyMatch(allocation -> allocation.getTask().getJobUid().equals(job.getUid()));
    }

    private static boolean hasSameRules(JobSpec before, JobSpec now) {
        return JobClasses.of(before).equals(JobClasses.of(now))
                && before.getTimeLimitMillis() == now.getTimeLimitMillis()
                && before.getNetwork().equals(now.getNetwork());
    }

    private static Refused illegal(Job job, String expected) {
        return Refused.of(ErrorCode.ERROR_CODE_ILLEGAL_STATE, Names.message("job", job.getName(), expected));
    }
}
