package io.surestate.scheduler.cluster.usage;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the jobs of which a task has just ended. Nodes report the end of a gang one by one, and backfill on the
 * first of them would delay the job that waits for all. Times are timestamps. Not thread-safe.
 */
public final class CompletingJobs {
    private static final long WAIT_MILLIS = 5_000;

    /** Maps job uids to their deadlines, earliest first. */
    private final Map<String, Long> deadlines = new LinkedHashMap<>();

    /** A gang that has started again goes on, although its old tasks have ended. */
    void taskStarted(String jobUid) {
        deadlines.remove(jobUid);
    }

    void taskEnded(String jobUid, long now) {
        deadlines.remove(jobUid);
        deadlines.put(jobUid, now + WAIT_MILLIS);
        for (Iterator<Long> oldest = deadlines.values().iterator(); oldest.next() <= now; ) {
            oldest.remove();
        }
    }

    void clear() {
        deadlines.clear();
    }

    /** Returns the jobs that are completing now, each with the time by which its other tasks are expected to end. */
    public Map<String, Long> deadlinesAfter(long now) {
        Map<String, Long> open = new LinkedHashMap<>(deadlines);
        open.values().removeIf(deadline -> deadline <= now);
        return open;
    }
}
