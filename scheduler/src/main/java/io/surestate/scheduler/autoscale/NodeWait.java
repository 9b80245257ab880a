package io.surestate.scheduler.autoscale;

import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;

/**
 * What a pending job waits for from node pools.
 *
 * @param code the wait code; if it is unspecified, the queue's code applies
 * @param dueMillis the timestamp at which its nodes are expected, or 0 if none are starting
 */
public record NodeWait(WaitReason code, String reason, long dueMillis) {
    /** Returns the job's whole reason, which may include the queue's. */
    public String beside(String queueReason) {
        boolean adds =
                code.getCode() == WaitCode.WAIT_CODE_UNSPECIFIED || code.getCode() == WaitCode.WAIT_CODE_NODE_POOL;
        return adds && !queueReason.isEmpty() ? queueReason + "; " + reason : reason;
    }
}
