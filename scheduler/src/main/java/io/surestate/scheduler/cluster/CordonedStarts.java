package io.surestate.scheduler.cluster;

import io.surestate.api.WaitReasons;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Places the queued jobs with {@code ignoreCordons} that a pass has left. Only its own view has cordoned nodes, so no other job can get
 * one. Quotas and reservations apply, and nothing is preempted. Not thread-safe.
 */
final class CordonedStarts {
    private final UsageTracker tracker;
    private final PendingJobs pending;
    private final DefaultScheduler scheduler;
    private final Map<String, SearchFailure> failures = new LinkedHashMap<>();

    CordonedStarts(UsageTracker tracker, PendingJobs pending) {
        this.tracker = tracker;
        this.pending = pending;
        this.scheduler = tracker.probing();
    }

    /** Returns, by uid, why such jobs did not fit. The failure that the pass has found would blame the cordon. */
    Map<String, SearchFailure> failures() {
        return new LinkedHashMap<>(failures);
    }

    /** Places the jobs that fit, and takes them out of the queue. */
    List<GangPlacement> place(OpenNodes open, NodeSignals signals) {
        ClusterState state = tracker.state();
        if (pending.ignoringCordons().isEmpty() || state.cordonedNodes().isEmpty()) {
            failures.clear();
            return List.of();
        }
        failures.keySet().removeIf(uid -> pending.named(uid).isEmpty());
        scheduler.show(PlacementViews.ofOffers(
                state,
                state.nodes().stream()
                        .filter(NodeEntry::schedulableIgnoringCordon)
                        .map(node -> PlacementViews.offer(node, signals))
                        .toList()));
        TenantUsage usage = tracker.usage().overlay();
        List<GangPlacement> gangs = new ArrayList<>();
        int placements = 0;
        for (PendingJobs.Entry entry : pending.ignoringCordons()) {
            if (!gangs.isEmpty() && placements + entry.requests().places > LedgerLimits.PLACEMENTS_PER_PLAN_MAX) {
                break;
            }
            QuotaPlacer.Result result = JobFailure.attribute(
                    entry.job(), () -> open.place(scheduler, Claimant.starting(tracker, entry), usage));
            if (result.placement().isEmpty()) {
                failures.put(entry.job().getUid(), failure(result.violation()));
                continue;
            }
            GangPlacement gang = result.placement().orElseThrow();

            gangs.add(gang);
            placements += gang.getPlacementsCount();
            if (gangs.size() >= SchedulingPass.GANGS_PER_PLAN_MAX
                    || tracker.imex().endsPlan(state, gang, gangs.size())) {
                break;
            }
        }
        gangs.forEach(gang -> pending.remove(gang.getJobUid()));
        return Collections.unmodifiableList(gangs);
    }

    private static SearchFailure failure(Optional<TenantUsage.Violation> violation) {
        return violation
                .map(exceeded -> SearchFailure.exceeding(exceeded, false, SearchFailure.Limits.NONE))
                .orElseGet(() ->
                        SearchFailure.of(WaitReasons.of(WaitCode.WAIT_CODE_RESOURCES), SearchFailure.Limits.NONE));
    }
}
