package io.surestate.scheduler.cluster;

import io.surestate.api.v1.Job;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.SetAsideJobs;
import java.util.LinkedHashMap;
import java.util.Map;
import org.pcollections.TreePMap;

/**
 * Delays the jobs whose plans the ledger refuses, and those that are set aside. A race with another scheduler resolves on the next try,
 * but a disagreement between scheduler and ledger would fill the log. Not thread-safe.
 */
final class PlanBackoff {
    private static final int TRIES_AT_ONCE = 3;
    private static final long WAIT_MILLIS_MIN = 100;
    private static final long WAIT_MILLIS_MAX = 60_000;
    private static final int DOUBLINGS_MAX = 10;

    private final Map<String, Refused> byJob = new LinkedHashMap<>();
    private TreePMap<String, String> conflicts = TreePMap.empty();
    private SetAsideJobs setAside;

    private record Refused(int times, ClusterTime until) {}

    PlanBackoff(SetAsideJobs setAside) {
        this.setAside = setAside;
    }

    void refused(String jobUid, String message, ClusterTime now) {
        int times = 1 + (byJob.containsKey(jobUid) ? byJob.get(jobUid).times() : 0);
        int doublings = Math.min(DOUBLINGS_MAX, times - TRIES_AT_ONCE);
        long wait = doublings < 0 ? 0 : Math.min(WAIT_MILLIS_MAX, WAIT_MILLIS_MIN << doublings);
        byJob.put(jobUid, new Refused(times, now.plus(wait)));
        conflicts = conflicts.plus(jobUid, message);
    }

    /** Takes the latest version of a job, and returns whether it is still set aside. */
    boolean isSetAside(Job job, ClusterTime now) {
        setAside = setAside.following(job, now);
        return setAside.until(job.getUid()).isPresent();
    }

    /** Returns the time before which the job is not tried again, or zero. */
    ClusterTime until(String jobUid) {
        return setAside.until(jobUid)
                .orElse(ClusterTime.ZERO)
                .max(byJob.containsKey(jobUid) ? byJob.get(jobUid).until() : ClusterTime.ZERO);
    }

    void forget(String jobUid) {
        byJob.remove(jobUid);
        conflicts = conflicts.minus(jobUid);
    }

    /** Returns the ledger's message for each job whose last plan it refused, in a map that later changes leave as it is. */
    Map<String, String> conflicts() {
        return conflicts;
    }

    SetAsideJobs setAside() {
        return setAside;
    }
}
