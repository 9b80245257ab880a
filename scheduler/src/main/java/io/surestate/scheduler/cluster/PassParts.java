package io.surestate.scheduler.cluster;

import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.backfill.HeadReservations;
import io.surestate.scheduler.cluster.pending.Feasibility;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PresentViews;

/** These collaborators of the {@link Phases} outlive a plan. */
record PassParts(
        UsageTracker tracker,
        PendingJobs pending,
        DefaultScheduler scheduler,
        PresentViews views,
        Feasibility feasibility,
        HeadReservations heads,
        SearchBudget budget,
        PlanBackoff backoff,
        MissedTurns missedTurns) {

    /** Shows the scheduler what is free now. */
    void showFreeNodes(NodeSignals signals) {
        scheduler.show(views.of(tracker.state(), tracker.nodes(), signals));
    }
}
