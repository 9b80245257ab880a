package io.surestate.statemachine.job.change;

import io.surestate.api.Ranges;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.OperatorChanges;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.HeldJobs;
import io.surestate.statemachine.job.JobEdit;
import java.util.Optional;

/** Records what operators do to the priority and the time limit of another's job, and keeps its owner from raising what they have lowered. */
final class OperatorOverrides {
    private OperatorOverrides() {}

    /** Returns why the caller may not make this change, if it would undo an operator's. */
    static Optional<Outcome> refusal(Job job, AmendJob command) {
        OperatorChanges changes = job.getStatus().getOperatorChanges();
        if (exceedsPriority(changes, command)) {
            return denied("priority", command.getPriority() + "", changes.getMaxPriority() + "");
        }
        if (exceedsTimeLimit(changes, command)) {
            return denied(
                    "timeLimit",
                    TimeLimitUpdate.describe(command.getTimeLimitMillis()),
                    Ranges.describe(changes.getMaxTimeLimitMillis()));
        }
        return Optional.empty();
    }

    /** Returns the part of an array's change that the caller may make to this element. */
    static AmendJob allowedFor(Job element, AmendJob command) {
        OperatorChanges changes = element.getStatus().getOperatorChanges();
        AmendJob.Builder allowed = command.toBuilder();
        if (exceedsPriority(changes, command)) {
            allowed.clearPriority();
        }
        if (exceedsTimeLimit(changes, command)) {
            allowed.clearTimeLimitMillis();
        }
        return allowed.build();
    }

    /**
     * Records a change if an operator makes it to another's job. A bound that exists follows the operator's latest value.
     *
     * @param target the job that the command names, as it was before; what is lowered for an array is so for each element
     * @return whether the record has changed
     */
    static boolean record(StateTransaction txn, JobEdit edit, Job job, Job target, AmendJob command) {
        if (!txn.hasLevel(FeatureLevels.OPERATOR_BOUNDS) || !command.getMayExtend() || !HeldJobs.isByOther(txn, job)) {
            return false;
        }
        OperatorChanges before = job.getStatus().getOperatorChanges();
        OperatorChanges.Builder changes = before.toBuilder();
        if (command.hasPriority()) {
            int priority = command.getPriority();
            if (before.hasMaxPriority()
                    || priority < job.getSpec().getPriority()
                    || priority < target.getSpec().getPriority()) {
                changes.setMaxPriority(priority);
            }
            if (priority > job.getSpec().getPriority()) {
                changes.setPriorityRaised(true);
            }
        }
        if (command.hasTimeLimitMillis()) {
            long limit = command.getTimeLimitMillis();
            if (before.getMaxTimeLimitMillis() != 0
                    || isLonger(job.getSpec().getTimeLimitMillis(), limit)
                    || isLonger(target.getSpec().getTimeLimitMillis(), limit)) {
                changes.setMaxTimeLimitMillis(limit);
            }
        }
        if (changes.build().equals(before)) {
            return false;
        }
        edit.status().setOperatorChanges(changes);
        return true;
    }

    /** Lowers an element that returns from the history to the bounds that its array has by now. */
    static void inherit(JobEdit element, Job array) {
        OperatorChanges bounds = array.getStatus().getOperatorChanges();
        OperatorChanges own = element.status().getOperatorChanges();
        JobSpec.Builder spec = element.job().getSpecBuilder();
        if (bounds.hasMaxPriority() && (!own.hasMaxPriority() || own.getMaxPriority() > bounds.getMaxPriority())) {
            element.status().getOperatorChangesBuilder().setMaxPriority(bounds.getMaxPriority());
            spec.setPriority(Math.min(spec.getPriority(), bounds.getMaxPriority()));
        }
        long longest = bounds.getMaxTimeLimitMillis();
        if (isLonger(own.getMaxTimeLimitMillis(), longest)) {
            element.status().getOperatorChangesBuilder().setMaxTimeLimitMillis(longest);
            if (isLonger(spec.getTimeLimitMillis(), longest)) {
                spec.setTimeLimitMillis(longest);
            }
        }
    }

    private static boolean exceedsPriority(OperatorChanges changes, AmendJob command) {
        return !command.getMayExtend()
                && command.hasPriority()
                && changes.hasMaxPriority()
                && command.getPriority() > changes.getMaxPriority();
    }

    private static boolean exceedsTimeLimit(OperatorChanges changes, AmendJob command) {
        return !command.getMayExtend()
                && command.hasTimeLimitMillis()
                && isLonger(command.getTimeLimitMillis(), changes.getMaxTimeLimitMillis());
    }

    /** Compares two time limits, of which 0 means none. */
    private static boolean isLonger(long limit, long other) {
        return other != 0 && (limit == 0 || limit > other);
    }

    private static Optional<Outcome> denied(String field, String value, String most) {
        return Optional.of(Outcomes.rejected(
                ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                field,
                value,
                "at most " + most
                        + ", which an operator has set; only an admin, or an operator on a login host, can raise it"));
    }
}
