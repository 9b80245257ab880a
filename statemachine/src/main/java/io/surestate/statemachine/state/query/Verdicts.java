package io.surestate.statemachine.state.query;

import io.surestate.api.limits.AttestationLimits;
import io.surestate.api.v1.AttestationState;
import io.surestate.api.v1.AttestationVerdict;
import io.surestate.api.v1.JobSpec;
import io.surestate.statemachine.state.NodeEntry;

/** The rules of attestation verdicts, which are part of a node's status. Pure. */
public final class Verdicts {
    private Verdicts() {}

    /** Whether a task of this job may start on the node, and get the job's secrets, at this cluster time. */
    public static boolean permits(NodeEntry node, JobSpec job, long timeMillis) {
        return !job.getTrusted() || isValid(node, timeMillis);
    }

    public static boolean isValid(NodeEntry node, long timeMillis) {
        return node.attested()
                && timeMillis < node.node().getStatus().getAttestation().getExpiresMillis();
    }

    /** Whether trusted tasks that run are left alone: the verdict is attested or suspended. */
    public static boolean isInForce(AttestationVerdict verdict) {
        return verdict.getExpiresMillis() != 0;
    }

    /** A verdict in force that must be earned again. Suspending it once more does not prolong it. */
    public static AttestationVerdict suspended(AttestationVerdict verdict, String reason, long timeMillis) {
        return verdict.toBuilder()
                .setState(AttestationState.ATTESTATION_STATE_SUSPENDED)
                .setReason(reason)
                .setExpiresMillis(
                        Math.min(verdict.getExpiresMillis(), timeMillis + AttestationLimits.SUSPENSION_MILLIS_MAX))
                .build();
    }
}
