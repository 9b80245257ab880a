package io.surestate.scheduler.cluster;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Delays the jobs whose plans the ledger refuses. A race with another scheduler resolves on the next try, but a
 * disagreement between scheduler and ledger would fill the log. Not thread-safe.
 */
final class PlanBackoff {
    private static final int TRIES_AT_ONCE = 3;
    private static final long WAIT_MILLIS_MIN = 100;
    private static final long WAIT_MILLIS_MAX = 60_000;
    private static final int DOUBLINGS_MAX = 10;

    private final Map<String, Refused> byJob = new LinkedHashMap<>();

    private record Refused(int times, long untilMillis) {}

    void refused(String jobUid, long nowMillis) {
        int times = 1 + (byJob.containsKey(jobUid) ? byJob.get(jobUid).times() : 0);
        int doublings = Math.min(DOUBLINGS_MAX, times - TRIES_AT_ONCE);
        long wait = doublings < 0 ? 0 : Math.min(WAIT_MILLIS_MAX, WAIT_MILLIS_MIN << doublings);
        byJob.put(jobUid, new Refused(times, nowMillis + wait));
    }

    /** Returns the cluster time before which the job is not tried again, or 0. */
    long untilMillis(String jobUid) {
        return byJob.containsKey(jobUid) ? byJob.get(jobUid).untilMillis() : 0;
    }

    void forget(String jobUid) {
        byJob.remove(jobUid);
    }
}
