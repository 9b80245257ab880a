package io.surestate.scheduler.cluster;

import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.backfill.BackfillPlanner;
import io.surestate.scheduler.cluster.backfill.HeadReservations;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.view.PresentViews;

/** These collaborators of a {@link SchedulingPass} outlive it. */
record PassParts(
        UsageTracker tracker,
        PendingJobs pending,
        DefaultScheduler scheduler,
        PresentViews views,
        BackfillPlanner planner,
        HeadReservations heads,
        SearchBudget budget,
        MissedTurns missedTurns) {}
