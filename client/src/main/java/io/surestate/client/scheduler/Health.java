package io.surestate.client.scheduler;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether a copy of a scheduler is fit to keep its lease. The scheduler's thread reports the calls of the function, and the lease's thread asks about them. */
final class Health {
    static final long HANG_MILLIS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);
    private static final int FAILURES_MAX = 10;

    /** This is longer than a lease lasts, so that another copy gets it. */
    private static final long YIELD_MILLIS = 4_500;

    private long hangsAt = Long.MAX_VALUE;
    private List<PendingJob> unreported = List.of();
    private int failures;
    private long yieldUntil;

    synchronized void begin(List<PendingJob> jobs, long now) {
        hangsAt = now + HANG_MILLIS;
        unreported = jobs;
    }

    synchronized void end(boolean failed, long now) {
        hangsAt = Long.MAX_VALUE;
        unreported = List.of();
        failures = failed ? failures + 1 : 0;
        if (failures == FAILURES_MAX) {
            LOG.error("the function has failed {} times in a row; another copy may take over", FAILURES_MAX);
            failures = 0;
            yieldUntil = now + YIELD_MILLIS;
        }
    }

    synchronized boolean isHealthy(long now) {
        return now >= yieldUntil && now < hangsAt;
    }

    /** Returns the jobs of a call that hangs, once. */
    synchronized List<PendingJob> stalledJobs(long now) {
        if (now < hangsAt) {
            return List.of();
        }
        List<PendingJob> jobs = unreported;
        unreported = List.of();
        return jobs;
    }
}
