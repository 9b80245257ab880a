package io.surestate.server.subsystem.job;

import io.surestate.api.Names;
import io.surestate.api.Signals;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.RequeueJobRequest;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.SignalJobRequest;
import io.surestate.api.v1.SignalTarget;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RequeueJob;
import io.surestate.log.v1.SignalJob;
import io.surestate.log.v1.UpdateJob;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.Optional;
import java.util.function.Function;

/** Validates the requests that change a live job, and makes their commands. Apply checks what depends on the state. */
final class ChangeAdmission {
    private ChangeAdmission() {}

    static Function<JobTarget, Envelope.Builder> update(UpdateJobRequest request) {
        if (!request.hasTimeLimitMillis() && !request.hasPriority()) {
            UpdateJob.Builder hold = UpdateJob.newBuilder();
            if (request.hasHeld()) {
                hold.setHeld(request.getHeld());
            }
            return target -> Envelope.newBuilder()
                    .setUpdateJob(hold.setTenant(target.tenant()).setJob(target.job()));
        }
        AmendJob.Builder command = AmendJob.newBuilder()
                .setMayExtend(Callers.current().getRole() == Role.ROLE_ADMIN
                        || Authorizer.isLoginOperator(Callers.current()));
        if (request.hasHeld()) {
            command.setHeld(request.getHeld());
        }
        if (request.getTimeLimitMillis() != 0) {
            Problems.duration(
                    "timeLimit",
                    request.getTimeLimitMillis(),
                    JobLimits.TIME_LIMIT_MILLIS_MIN,
                    JobLimits.TIME_LIMIT_MILLIS_MAX);
        }
        if (request.hasTimeLimitMillis()) {
            command.setTimeLimitMillis(request.getTimeLimitMillis());
        }
        if (request.hasPriority()) {
            Problems.range(
                    "priority",
                    request.getPriority(),
                    -JobLimits.PRIORITY_ABSOLUTE_MAX,
                    JobLimits.PRIORITY_ABSOLUTE_MAX);
            command.setPriority(request.getPriority());
        }
        return target -> Envelope.newBuilder()
                .setAmendJob(command.setTenant(target.tenant()).setJob(target.job()));
    }

    static Function<JobTarget, Envelope.Builder> requeue(RequeueJobRequest request) {
        Authorizer.requireJobOfToken(request.getJob());
        return target -> Envelope.newBuilder()
                .setRequeueJob(RequeueJob.newBuilder()
                        .setTenant(target.tenant())
                        .setJob(target.job())
                        .setHold(request.getHold()));
    }

    static Function<JobTarget, Envelope.Builder> signal(SignalJobRequest request) {
        int number = Signals.number(request.getSignal())
                .orElseThrow(() -> Problems.invalid(
                        Names.message("signal", request.getSignal(), "a signal such as SIGUSR1, or 1 to 31")));
        if (request.getTarget() == SignalTarget.UNRECOGNIZED) {
            throw Problems.invalid(Names.message("target", request.getTargetValue() + "", "SCRIPT, ALL or none"));
        }
        return target -> Envelope.newBuilder()
                .setSignalJob(SignalJob.newBuilder()
                        .setTenant(target.tenant())
                        .setJob(target.job())
                        .setNumber(number)
                        .setTarget(request.getTarget()));
    }

    /** Whether the command may name a job that is in a peer region. */
    static boolean reachesOtherRegions(StateView view, Envelope.Builder command) {
        boolean forwarded = switch (command.getCommandCase()) {
            case UPDATE_JOB -> !command.getUpdateJob().hasSchedulerReason();
            case AMEND_JOB, REQUEUE_JOB, SIGNAL_JOB -> true;
            default -> false;
        };
        return command.hasCancelJob()
                || (forwarded && view.state().meta().getFeatureLevel() >= FeatureLevels.CHANGES_REACH_ALL_ELEMENTS);
    }

    /** Checked before the proposal, since an older server does not know the command. */
    static Optional<Refused> belowLevel(StateView view, Envelope.Builder command) {
        return switch (command.getCommandCase()) {
            case UPDATE_JOB -> Problems.belowLevel(view, FeatureLevels.BATCH_JOBS);
            case AMEND_JOB, REQUEUE_JOB, SIGNAL_JOB -> Problems.belowLevel(view, FeatureLevels.JOB_CHANGES);
            default -> Optional.empty();
        };
    }
}
