package io.surestate.client.scheduler;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;

/** The time of a round, the times of jobs at it, and the scheduler's timer. It is not thread-safe. */
final class Clock {
    /** The cluster time of the round. */
    long nowMillis;

    /** What makes a timestamp of cluster time. */
    long wallOffsetMillis;

    /** The cluster time at which the timer is due, or 0. */
    long wakeMillis;

    boolean isDue(long millis) {
        return wakeMillis > 0 && wakeMillis <= millis;
    }

    long runMillis(Job job) {
        JobStatus status = job.getStatus();
        // A job that an earlier release has retried records only the runs whose work was kept.
        long earlier = status.getEarlierAttemptsMillis() > 0
                ? status.getEarlierAttemptsMillis()
                : status.getProductiveMillis();
        if (status.getPhase() != JobPhase.JOB_PHASE_RUNNING) {
            return earlier;
        }
        long since = status.getAllocatedClusterMillis() > 0
                ? status.getAllocatedClusterMillis()
                : status.getAllocatedMillis() - wallOffsetMillis;
        return earlier + Math.max(0, nowMillis - since);
    }

    long waitedMillis(Job job) {
        return Math.max(0, nowMillis + wallOffsetMillis - job.getCreatedMillis() - runMillis(job));
    }
}
