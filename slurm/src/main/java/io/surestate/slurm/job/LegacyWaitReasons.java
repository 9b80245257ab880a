package io.surestate.slurm.job;

import io.surestate.api.WaitReasons;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.filter.ReservationFilter;
import io.surestate.slurm.batch.ClusterQueries;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds why pending jobs wait if their list had no codes, as that of a server before 0.4.0. It asks for each job, and
 * reads the wording of those releases. Not thread-safe.
 */
final class LegacyWaitReasons {
    /** Each job takes one call, so later ones show no reason. */
    private static final int ASKED_MAX = 200;

    private static final Pattern QUOTA = Pattern.compile("quota: \\S+ (\\S+) more");
    private static final Pattern RESERVATION = Pattern.compile("it cannot use reservation (\\S+)");

    private final Map<String, WaitReason> byUid = new HashMap<>();
    /** This caches whether a reservation is what blocks jobs with this reason and time limit. Each answer takes a forecast. */
    private final Map<String, Boolean> blocking = new HashMap<>();

    WaitReason of(Job job, ClusterQueries cluster) {
        return WaitReasons.ofGate(job).orElseGet(() -> ungated(job, cluster));
    }

    private WaitReason ungated(Job job, ClusterQueries cluster) {
        int limit = job.getSpec().getArray().getMaxRunning();
        if (limit > 0 && job.getStatus().getArray().getActive() >= limit) {
            return WaitReasons.of(WaitCode.WAIT_CODE_ARRAY_LIMIT);
        }
        if (byUid.size() >= ASKED_MAX) {
            return byUid.getOrDefault(job.getUid(), WaitReasons.NONE);
        }
        return byUid.computeIfAbsent(
                job.getUid(),
                uid -> cluster.jobs()
                        .find(job.getTenant(), uid)
                        .map(reply -> reply.hasWaitReason()
                                ? reply.getWaitReason()
                                : classify(job, reply.getPendingReason(), cluster))
                        .orElse(WaitReasons.NONE));
    }

    private WaitReason classify(Job job, String reason, ClusterQueries cluster) {
        Matcher quota = QUOTA.matcher(reason);
        if (quota.find()) {
            return WaitReasons.of(WaitCode.WAIT_CODE_QUOTA, quota.group(1));
        }
        // The text names every reservation that the job must avoid, also one that makes no difference.
        Matcher reservation = RESERVATION.matcher(reason);
        if (reservation.find()
                && blocking.computeIfAbsent(
                        job.getSpec().getTimeLimitMillis() + " " + reason,
                        absent -> cluster.jobs().bindingConstraint(job).equals(ReservationFilter.NAME))) {
            return WaitReasons.of(WaitCode.WAIT_CODE_RESERVATION, reservation.group(1));
        }
        return WaitReasons.of(
                reason.contains("comes before it") ? WaitCode.WAIT_CODE_PRIORITY : WaitCode.WAIT_CODE_RESOURCES);
    }
}
