package io.surestate.scheduler.queue;

import io.surestate.api.Names;

/**
 * A waiting job, as the queue's rules see it. Times are in the queue's unit. Immutable.
 *
 * @param id unique within a queue, and ascending in order of arrival
 * @param share jobs with the same one wait in one line, and fair share orders the lines
 * @param user its owner, or {@link #USER_UNKNOWN}
 * @param kind equal for jobs of a user that are likely to run equally long
 * @param submitted when it was submitted
 * @param requested its time limit, from 0 to {@link #UNLIMITED}
 * @param predicted its expected run time, or {@link #UNLIMITED} if that is unknown
 * @param processors its size, at least 1
 */
public record QueuedJob(
        long id,
        String tenant,
        String share,
        int priority,
        int user,
        int kind,
        long submitted,
        long requested,
        long predicted,
        int processors) {
    public static final int USER_UNKNOWN = -1;
    /** This is longer than any time limit, and small enough to add to a time. */
    public static final long UNLIMITED = 1L << 50;

    public QueuedJob {
        require(requested >= 0, "requested", requested, "at least 0");
        require(predicted >= 0, "predicted", predicted, "at least 0");
        require(processors > 0, "processors", processors, "at least 1");
    }

    /** Creates a job that waits in the line of its tenant. */
    public QueuedJob(
            long id,
            String tenant,
            int priority,
            int user,
            int kind,
            long submitted,
            long requested,
            long predicted,
            int processors) {
        this(id, tenant, tenant, priority, user, kind, submitted, requested, predicted, processors);
    }

    /** Returns the job in another line of the queue. */
    public QueuedJob in(String otherShare, int otherPriority) {
        return new QueuedJob(
                id, tenant, otherShare, otherPriority, user, kind, submitted, requested, predicted, processors);
    }

    /** Creates a job of a workload log, which has no tenants, priorities or kinds. */
    public static QueuedJob requesting(long id, int user, long submitted, long requested, int processors) {
        return new QueuedJob(id, "", 0, user, 0, submitted, requested, requested, processors);
    }

    public boolean hasUser() {
        return user != USER_UNKNOWN;
    }

    public boolean hasLimit() {
        return requested < UNLIMITED;
    }

    /** Returns the job with a shorter time limit. */
    public QueuedJob withLimit(long time) {
        return new QueuedJob(
                id, tenant, share, priority, user, kind, submitted, time, Math.min(predicted, time), processors);
    }

    QueuedJob withPredicted(long time) {
        return new QueuedJob(id, tenant, share, priority, user, kind, submitted, requested, time, processors);
    }

    private static void require(boolean holds, String field, long value, String expected) {
        if (!holds) {
            throw new IllegalArgumentException(Names.message(field, Long.toString(value), expected));
        }
    }
}
