package io.surestate.scheduler.cluster;

import io.surestate.api.v1.GangPlacement;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.List;
import java.util.Optional;

/**
 * Places the missing tasks of gangs that restart in place. They come before the queue, since their other nodes are idle
 * meanwhile. Not thread-safe.
 */
final class Replacements {
    private final UsageTracker tracker;
    private final DefaultScheduler scheduler;
    private final PlanBackoff backoff;
    private long wakeAt = Long.MAX_VALUE;

    /** Holds what was kept for queued jobs in the last turn, if a gang found no place in it. */
    private Optional<Object> failedBeside = Optional.empty();

    Replacements(UsageTracker tracker, DefaultScheduler scheduler, PlanBackoff backoff) {
        this.tracker = tracker;
        this.scheduler = scheduler;
        this.backoff = backoff;
    }

    /** Returns the timestamp at which to call {@link #place} again even if nothing changes. */
    long wakeAt() {
        return wakeAt;
    }

    /** Returns whether a pass has changed the reservations beside which a gang found no place. */
    boolean hasOtherReservations(Phase.Input input) {
        return failedBeside.filter(kept -> !kept.equals(input.open().kept())).isPresent();
    }

    /**
     * Places the replacements of at most one gang, since each gang needs a view without its own suspect nominations.
     */
    List<GangPlacement> place(Phase.Input input) {
        ReservationCalendar calendar = input.calendar();
        ClusterState state = tracker.state();
        wakeAt = Long.MAX_VALUE;
        failedBeside = Optional.empty();
        for (PendingJob next : state.growing()) {
            JobEntry entry = state.job(next.uid()).orElseThrow();
            if (!entry.wantsReplacements() && !entry.wantsToMove()) {
                continue;
            }
            long due = backoff.untilMillis(next.uid()) + state.meta().getWallOffsetMillis();
            if (due > calendar.now()) {
                wakeAt = Math.min(wakeAt, due);
                continue;
            }
            Optional<GangPlacement> placed =
                    JobFailure.attribute(entry.job(), () -> new ReplacementSearch(scheduler, input, entry).find());
            if (placed.isPresent()) {
                return List.of(placed.get());
            }
            failedBeside = Optional.of(input.open().kept());
        }
        return List.of();
    }
}
