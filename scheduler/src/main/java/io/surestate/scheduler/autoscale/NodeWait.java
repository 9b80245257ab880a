package io.surestate.scheduler.autoscale;

/**
 * What a pending job waits for from node pools.
 *
 * @param dueMillis timestamp at which its nodes are expected; 0 = none are starting, and the reason adds to the queue's
 */
public record NodeWait(String reason, long dueMillis) {
    /** The job's whole reason. */
    public String beside(String queueReason) {
        return dueMillis != 0 || queueReason.isEmpty() ? reason : queueReason + "; " + reason;
    }
}
