package io.surestate.scheduler.cluster;

import io.surestate.api.v1.Job;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.backfill.BackfillReservation;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.statemachine.state.JobEntry;
import java.util.Optional;

/** Finds the nodes that neither an advance reservation nor the backfill reservation keeps from a job. */
final class OpenNodes {
    private OpenNodes() {}

    /** Returns the nodes on which a queued job may start. */
    static NodeScope forStart(
            UsageTracker tracker, Job job, ReservationCalendar calendar, Optional<BackfillReservation> head) {
        long limit = JobFacts.limit(job);
        Optional<BackfillReservation> binding = head.filter(
                other -> !other.job().getUid().equals(job.getUid()) && !other.lendsTo(limit, limit, calendar.now()));
        return tracker.imex().narrow(tracker.state(), job, outside(tracker, job, limit, calendar, binding));
    }

    /**
     * Returns the nodes that a gang may add for this long.
     *
     * @param binding the backfill reservation, if the gang must respect it
     */
    static NodeScope forGrowth(
            UsageTracker tracker,
            JobEntry gang,
            long millis,
            ReservationCalendar calendar,
            Optional<BackfillReservation> binding) {
        return tracker.imex()
                .narrowForGrowth(tracker.state(), gang, outside(tracker, gang.job(), millis, calendar, binding));
    }

    private static NodeScope outside(
            UsageTracker tracker,
            Job job,
            long millis,
            ReservationCalendar calendar,
            Optional<BackfillReservation> binding) {
        return NodeScope.outside(calendar.closedTo(tracker.tree().path(job.getTenant()), millis))
                .without(binding.map(BackfillReservation::reserved).orElse(Reserved.NOTHING));
    }
}
