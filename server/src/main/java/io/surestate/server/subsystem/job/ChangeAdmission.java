package io.surestate.server.subsystem.job;

import io.surestate.api.Names;
import io.surestate.api.Signals;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.RequeueJobRequest;
import io.surestate.api.v1.SignalJobRequest;
import io.surestate.api.v1.SignalTarget;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.RequeueJob;
import io.surestate.log.v1.SignalJob;
import io.surestate.log.v1.UpdateJob;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.job.change.SignalJobHandler;
import java.util.Optional;
import java.util.function.BiFunction;

/** Validates the requests that change a live job, and makes their commands. Apply checks what depends on the state. */
final class ChangeAdmission {
    private ChangeAdmission() {}

    /** Makes the command for a job that was looked up in this view. May throw {@link Refused}. */
    interface Command extends BiFunction<StateView, JobTarget, Envelope.Builder> {
        /** Returns why the command is not proposed, unless its request was decided before. */
        default Optional<Refused> refusal() {
            return Optional.empty();
        }
    }

    /**
     * @param unreviewed whether the cluster has a submit hook that has not seen this update
     * @param hookDecided whether that hook has refused the update, or replaced the priority that the caller asked for
     */
    static Command update(UpdateJobRequest request, boolean unreviewed, boolean hookDecided) {
        boolean byOperator = Authorizer.actsAsOperator() && !(request.getHeld() && request.getOwnerMayRelease());
        if (!request.hasTimeLimitMillis() && !request.hasPriority() && !request.hasChanges()) {
            UpdateJob.Builder hold = UpdateJob.newBuilder();
            if (request.hasHeld()) {
                hold.setHeld(request.getHeld()).setByOperator(byOperator);
            }
            return (view, target) -> Envelope.newBuilder()
                    .setUpdateJob(hold.setTenant(target.tenant()).setJob(target.job()));
        }
        AmendJob.Builder command =
                AmendJob.newBuilder().setMayRaise(Authorizer.isJobOperator()).setMayExtend(Authorizer.actsAsOperator());
        if (request.hasHeld()) {
            command.setHeld(request.getHeld()).setByOperator(byOperator);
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
        if (request.hasChanges()) {
            PatchAdmission.check(request.getChanges());
            command.setChanges(request.getChanges());
        }
        return (view, target) -> {
            AmendJob.Builder amend = command.clone().setTenant(target.tenant()).setJob(target.job());
            if (amend.getPriority() > 0 && !hookDecided && target.refusal().isEmpty()) {
                new JobScope(target.tenant(), false)
                        .find(view, target.job())
                        .filter(job -> amend.getPriority() > job.getSpec().getPriority())
                        .flatMap(job -> PriorityAdmission.refusal(view.state(), job.getTenant(), amend.getPriority()))
                        .ifPresent(refused -> {
                            throw refused;
                        });
            }
            if (amend.hasChanges() && target.refusal().isEmpty()) {
                if (!Authorizer.region().isEmpty()) {
                    throw Problems.invalid("changes: set (expected: none from a peer region)");
                }
                Job job = new JobScope(target.tenant(), false).require(view, target.job());
                PatchAdmission.complete(view, job, amend.setJob(job.getUid()), unreviewed);
            }
            return Envelope.newBuilder().setAmendJob(amend);
        };
    }

    static Command requeue(RequeueJobRequest request, RequeueAdmission finished) {
        Authorizer.requireJobOfToken(request.getJob());
        if (request.getFromStep() < 0) {
            throw Problems.invalid(
                    "fromStep: " + request.getFromStep() + " (expected: a checkpoint step, or 0 for the beginning)");
        }
        if (request.getSpecialExit() && !request.getHold()) {
            throw Problems.invalid("specialExit: true (expected: only with hold)");
        }
        return (view, target) -> {
            RequeueJob.Builder command = RequeueJob.newBuilder()
                    .setTenant(target.tenant())
                    .setJob(target.job())
                    .setHold(request.getHold())
                    .setByOperator(Authorizer.actsAsOperator())
                    .setSpecialExit(request.getSpecialExit());
            if (request.hasFromStep()) {
                command.setFromStep(request.getFromStep());
            }
            if (request.getIncludeFinished() && target.refusal().isEmpty()) {
                finished.admit(view, target).ifPresent(command::setFinished);
            }
            return Envelope.newBuilder().setRequeueJob(command);
        };
    }

    static Command signal(SignalJobRequest request) {
        int number = Signals.number(request.getSignal())
                .orElseThrow(() -> Problems.invalid(
                        Names.message("signal", request.getSignal(), "a signal such as SIGUSR1, or 1 to 31")));
        if (request.getTarget() == SignalTarget.UNRECOGNIZED) {
            throw Problems.invalid(Names.message("target", request.getTargetValue() + "", "SCRIPT, ALL or none"));
        }
        Problems.length("group", request.getGroup(), ApiLimits.NAME_CHARS_MAX);
        return (view, target) -> {
            SignalJob.Builder command = SignalJob.newBuilder()
                    .setTenant(target.tenant())
                    .setJob(target.job())
                    .setNumber(number)
                    .setTarget(request.getTarget())
                    .setGroup(request.getGroup());
            if (request.hasIndex()) {
                command.setIndex(request.getIndex());
            }
            if (SignalJobHandler.selectsTasks(command)) {
                Problems.belowLevel(view, FeatureLevels.TASK_SIGNALS).ifPresent(refused -> {
                    throw refused;
                });
            }
            return Envelope.newBuilder().setSignalJob(command);
        };
    }

    /** Whether the command may name a job that is in a peer region. */
    static boolean reachesOtherRegions(Envelope.Builder command) {
        return switch (command.getCommandCase()) {
            case UPDATE_JOB -> !command.getUpdateJob().hasSchedulerReason();
            case SIGNAL_JOB -> !SignalJobHandler.selectsTasks(command.getSignalJob());
            case CANCEL_JOB, AMEND_JOB, REQUEUE_JOB -> true;
            default -> false;
        };
    }
}
