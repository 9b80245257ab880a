package io.surestate.statemachine.job;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Recurrence;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.SchedulingPolicy;
import java.util.Collections;

/** Keeps a restart in place out of the advance reservations of other tenants. */
final class ReservedNodes {
    private static final long DAY_MILLIS = 86_400_000;
    /** Replicas may differ in their time zone rules, so a recurring window is widened by a daylight-saving shift instead. */
    private static final long SHIFT_MILLIS = 3_600_000;

    private ReservedNodes() {}

    /**
     * Returns whether a window that does not admit the job has begun on the node. Below {@link FeatureLevels#STAYS_UNTIL_WINDOW}, one that the
     * new attempt's time limit could reach counts too.
     */
    static boolean isClosed(StateTransaction txn, Job job, String node) {
        long limit = txn.hasLevel(FeatureLevels.STAYS_UNTIL_WINDOW)
                ? 1
                : job.getSpec().getTimeLimitMillis();
        return meetsWindow(txn, job, node, limit);
    }

    /** Returns whether an attempt that starts now on the job's nominations could reach a window that does not admit it. */
    static boolean areReachedBy(StateTransaction txn, Job job) {
        return txn.state().nominatedFor(job.getUid()).stream()
                .anyMatch(kept ->
                        meetsWindow(txn, job, kept.getNode(), job.getSpec().getTimeLimitMillis()));
    }

    private static boolean meetsWindow(StateTransaction txn, Job job, String node, long limit) {
        SchedulingPolicy policy = txn.state().policy();
        return policy.reservations().stream()
                .filter(reservation -> Collections.binarySearch(reservation.getNodesList(), node) >= 0)
                .filter(reservation -> !reservation.getTenantsList().contains(job.getTenant()))
                .filter(reservation -> policy.ancestry(job.getTenant()).stream()
                        .noneMatch(tenant -> reservation.getTenantsList().contains(tenant.getName())))
                .anyMatch(reservation -> overlaps(reservation, txn.timestampMillis(), limit));
    }

    /** Whether a window meets the time from now on for this long; 0 = for ever. */
    static boolean overlaps(AdvanceReservation reservation, long now, long limit) {
        long start = reservation.getStartMillis();
        long end = start + reservation.getDurationMillis();
        if (end <= now && reservation.getRepeat() != Recurrence.RECURRENCE_UNSPECIFIED) {
            long period = DAY_MILLIS * (reservation.getRepeat() == Recurrence.RECURRENCE_WEEKLY ? 7 : 1);
            long later = Math.max(1, Math.floorDiv(now - end - SHIFT_MILLIS, period) + 1) * period;
            start += later - SHIFT_MILLIS;
            end += later + SHIFT_MILLIS;
        }
        return end > now && (limit == 0 || start < now + limit);
    }
}
