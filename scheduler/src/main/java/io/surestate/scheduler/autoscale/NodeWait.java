package io.surestate.scheduler.autoscale;

import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;

/**
 * What a pending job waits for from node pools.
 *
 * @param code unspecified = the queue's code holds
 * @param dueMillis timestamp at which its nodes are expected; 0 = none are starting
 */
public record NodeWait(WaitReason code, String reason, long dueMillis) {
    /** The job's whole reason. */
    public String beside(String queueReason) {
        boolean adds =
                code.getCode() == WaitCode.WAIT_CODE_UNSPECIFIED || code.getCode() == WaitCode.WAIT_CODE_NODE_POOL;
        return adds && !queueReason.isEmpty() ? queueReason + "; " + reason : reason;
    }
}
