package io.surestate.api;

import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import java.util.Optional;

/** Builds the reasons for which jobs wait. */
public final class WaitReasons {
    /** The job does not wait, or it is unknown why. */
    public static final WaitReason NONE = WaitReason.getDefaultInstance();

    private WaitReasons() {}

    public static WaitReason of(WaitCode code) {
        return of(code, "");
    }

    public static WaitReason of(WaitCode code, String subject) {
        return WaitReason.newBuilder().setCode(code).setSubject(subject).build();
    }

    /** What keeps a pending job or an array out of the queue; the job alone shows that. */
    public static Optional<WaitReason> ofGate(Job job) {
        JobStatus status = job.getStatus();
        if (status.getHeldByOperator()) {
            return Optional.of(of(WaitCode.WAIT_CODE_HELD_BY_OPERATOR));
        }
        if (job.getSpec().getHeld()) {
            boolean prolog = status.getTermination().getCode() == EndCode.END_CODE_PROLOG_FAILED;
            return Optional.of(of(prolog ? WaitCode.WAIT_CODE_HELD_AFTER_PROLOG : WaitCode.WAIT_CODE_HELD));
        }
        if (JobGates.hasOpenDependencies(job)) {
            return Optional.of(of(
                    status.hasNeverSatisfied()
                            ? WaitCode.WAIT_CODE_DEPENDENCY_NEVER_SATISFIED
                            : WaitCode.WAIT_CODE_DEPENDENCY));
        }
        if (status.getDeferred()) {
            return Optional.of(of(WaitCode.WAIT_CODE_START_TIME));
        }
        if (status.getThrottled()) {
            return Optional.of(of(WaitCode.WAIT_CODE_ARRAY_LIMIT));
        }
        return JobGates.isGated(job)
                ? Optional.of(of(WaitCode.WAIT_CODE_REGION, status.getRouting().getRegion()))
                : Optional.empty();
    }
}
