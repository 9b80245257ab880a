package io.surestate.server.subsystem.job;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobLogin;
import io.surestate.api.v1.Role;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.jobclass.ClassRefusal;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.scheduling.Feasibility;
import io.surestate.server.subsystem.secret.JobSeals;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.job.StatedRequests;
import io.surestate.statemachine.job.limits.GraceLimits;
import io.surestate.statemachine.job.limits.SubmissionLimits;
import io.surestate.statemachine.state.ClusterState;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The steps of a submission before its commit, for clients and for peer regions. Throws {@link Refused}.
 *
 * @param subsystems lets the other subsystems complete or refuse a job
 */
public record JobSubmissions(
        Feasibility feasibility, NodeShareCache shares, BiFunction<ClusterState, Job, Job> subsystems, JobSeals seals) {
    /** Checks what needs no state. */
    public static Job admit(Job request, String tenant, String principal) {
        if (request.getSpec().getJobClass().equals(JobClasses.NONE)) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                    "class: none (expected: only in a job that an admin submits)");
        }
        if (request.getSpec().getIgnoreCordons()) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                    "ignoreCordons: true (expected: only in a job that an admin submits)");
        }
        return validated(request, tenant, principal);
    }

    private static Job validated(Job request, String tenant, String principal) {
        return TypeAdmission.admit(request.getSpec(), JobAdmission.admit(request, tenant, principal));
    }

    /** As above, for a client's own job. */
    static Job admit(Job request, String tenant, Identity caller) {
        Job job = caller.getRole() == Role.ROLE_ADMIN
                ? validated(request, tenant, caller.getPrincipal())
                : admit(request, tenant, caller.getPrincipal());
        return Authorizer.isLogin(caller)
                ? job.toBuilder()
                        .setLogin(JobLogin.newBuilder().addAllTenants(caller.getTenantsList()))
                        .build()
                : job;
    }

    /** Fills in what depends on the cluster's state and history, and seals the job. */
    public Job completed(StateView view, Job admitted) {
        ClusterState state = view.state();
        Job resolved = NetworkAdmission.admit(
                state, StagingAdmission.withInputUids(view, JobTarget.withDependencyUids(view, admitted)));
        Job learned = subsystems.apply(state, withResources(state, resolved));
        Job sized = DefaultResources.afterLearning(state, feasibility, shares, learned);
        return seals.seal(state, StatedRequests.record(state.meta(), resolved, sized));
    }

    /** As {@link #withDefaults}, and with the cores and memory that the job neither states nor wants learned. */
    public Job withResources(ClusterState state, Job job) {
        return DefaultResources.beforeLearning(state, feasibility, shares, job, sized -> withDefaults(state, sized));
    }

    /** Gives the job its classes and its default time limit. */
    public static Job withDefaults(ClusterState state, Job job) {
        try {
            return SubmissionLimits.withDefaults(state, ClassAdmission.admit(state, job));
        } catch (ClassRefusal refused) {
            throw Refused.of(refused.code(), String.valueOf(refused.getMessage()));
        }
    }

    /** Why the cluster does not take the completed job now. Each region says later whether it can run one that names regions. */
    public Optional<Refused> refusal(StateView view, Job job, boolean allowFuture) {
        return SubmissionLimits.refusal(view.state(), job)
                .map(outcome -> Refused.of(
                        outcome.getRejected().getCode(), outcome.getRejected().getMessage()))
                .or(() -> new GraceLimits(view.state(), job).problem().map(Problems::invalid))
                .or(() -> BatchAdmission.refusal(view, job))
                .or(() -> CheckpointAdmission.refusal(job))
                .or(() -> job.getSpec().getRegionsCount() > 0
                        ? Optional.empty()
                        : cannotRun(view.state(), job, allowFuture));
    }

    /** Why this cluster could not run the job. */
    public Optional<Refused> cannotRun(ClusterState state, Job job, boolean allowFuture) {
        return SecretAdmission.refusal(state, job)
                .or(() -> allowFuture ? Optional.empty() : feasibility.refusal(state, job));
    }
}
