package io.surestate.scheduler.cluster;

import io.surestate.api.GroupSize;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.claim.AwaitedNodes;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.GrowthParts;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Adds tasks and spares to running gangs, on what {@link OpenNodes} leaves to them. Not thread-safe.
 */
final class Growth {
    private static final int GANGS_PER_TURN = 64;

    private final PassParts parts;
    private final UsageTracker tracker;
    private final DefaultScheduler scheduler;

    private final BrokenSliceRelease brokenSlices;
    private final GrowthDelays delays = new GrowthDelays();
    /** Holds the last gang of the previous turn. If it is empty, the next turn begins with the first gang. */
    private Optional<PendingJob> cursor = Optional.empty();

    private ClusterTime wakeAt = ClusterTime.NEVER;
    /** Holds when the first delay ends, of all turns since the first gang had one. */
    private ClusterTime delayedUntil = ClusterTime.NEVER;

    Growth(PassParts parts, BrokenSliceRelease brokenSlices) {
        this.parts = parts;
        this.tracker = parts.tracker();
        this.scheduler = parts.scheduler();

        this.brokenSlices = brokenSlices;
    }

    /** Returns when to call {@link #grow} again even if nothing changes. */
    ClusterTime wakeAt() {
        return wakeAt.min(delayedUntil);
    }

    GrowthDelays delays() {
        return delays;
    }

    List<GangPlacement> grow(OpenNodes toStarts, NodeSignals signals) {
        List<JobEntry> gangs = next(toStarts.now());
        if (gangs.isEmpty()) {
            return List.of();
        }
        ClusterState state = tracker.state();
        OpenNodes open = openNodes(toStarts);
        open.awaited().forEach(nodes -> wakeAt = wakeAt.min(ClusterTime.at(nodes.untilMillis(), state)));
        scheduler.show(PlacementViews.of(state, signals));
        TenantUsage usage = tracker.usage().overlay();
        List<GangPlacement> grown = new ArrayList<>();
        int placements = 0;
        for (JobEntry entry : gangs) {
            Job job = entry.job();
            placements += GroupSize.places(job.getSpec());
            if (!grown.isEmpty()
                    && (placements > LedgerLimits.PLACEMENTS_PER_PLAN_MAX
                            || tracker.imex().endsPlan(state, grown.getLast(), grown.size()))) {
                break;
            }
            wakeAt = wakeAt.min(open.domainWait(job).end());
            // A gang that waits keeps the resources in this turn, or one of lower priority would always get them.
            Optional<GangPlacement> possible = JobFailure.attribute(
                    job,
                    () -> place(Claimant.growing(tracker, entry, open.calendar().now()), open, usage));
            ifWorthwhile(entry, possible, open.now()).ifPresent(grown::add);
        }
        List<GangPlacement> plan = grown.isEmpty() ? moveSlice(gangs, open) : grown;
        return plan.isEmpty() ? moveBroken(gangs, open, signals) : plan;
    }

    private Optional<GangPlacement> place(Claimant claimant, OpenNodes open, TenantUsage usage) {
        Stream<Claimant> requests =
                QuotaPlacer.isLimited(claimant.accounts(), usage) ? GrowthParts.of(claimant) : Stream.of(claimant);
        return requests.flatMap(request -> open.place(scheduler, request, usage).placement().stream())
                .findFirst();
    }

    /** Returns what is open to growth. */
    OpenNodes openNodes(OpenNodes toStarts) {
        return toStarts.withAwaited(AwaitedNodes.of(parts.pending(), parts.feasibility(), toStarts));
    }

    /** Releases at most one broken slice that fits elsewhere. It joins again in a later turn. */
    private List<GangPlacement> moveSlice(List<JobEntry> gangs, OpenNodes open) {
        return gangs.stream()
                .map(entry -> JobFailure.attribute(entry.job(), () -> brokenSlices.toMove(entry, open)))
                .filter(plan -> !plan.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private Optional<GangPlacement> ifWorthwhile(JobEntry entry, Optional<GangPlacement> possible, ClusterTime now) {
        ClusterTime due = delays.due(entry, possible, now);
        if (due.isAfter(now)) {
            delayedUntil = delayedUntil.min(due);
            return Optional.empty();
        }
        possible.ifPresent(placement -> delays.grown(entry, placement, now));
        return possible;
    }

    /** Moves at most one gang, since each needs a view without its own tasks. Its time limit begins anew. */
    private List<GangPlacement> moveBroken(List<JobEntry> gangs, OpenNodes open, NodeSignals signals) {
        BrokenGangMove move = new BrokenGangMove(tracker, scheduler);

        return gangs.stream()
                .filter(entry -> BrokenGangMove.isDue(tracker.state(), entry, open.now()))
                .flatMap(entry -> JobFailure.attribute(entry.job(), () -> move.place(entry, open, signals)).stream())
                .limit(1)
                .toList();
    }

    /** Returns the gangs of this turn. At each priority, those within a guarantee go first, and then the oldest. */
    private List<JobEntry> next(ClusterTime now) {
        ClusterState state = tracker.state();
        wakeAt = ClusterTime.NEVER;
        delayedUntil = cursor.isEmpty() || state.growing().isEmpty() ? ClusterTime.NEVER : delayedUntil;
        if (state.growing().isEmpty()) {
            cursor = Optional.empty();
            return List.of();
        }

        List<PendingJob> part = new ArrayList<>();
        for (PendingJob next : cursor.map(last -> state.growing().tailSet(last)).orElseGet(state::growing)) {
            if (cursor.filter(next::equals).isPresent()) {
                continue;
            }
            if (part.size() == GANGS_PER_TURN) {
                break;
            }
            Job job = job(next);
            if (job.getStatus().getPhase() != JobPhase.JOB_PHASE_RUNNING || !JobFacts.isOwn(job)) {
                continue;
            }
            ClusterTime backoffEnd = parts.backoff().until(next.uid());
            if (backoffEnd.isAfter(now)) {
                wakeAt = wakeAt.min(backoffEnd);
            } else {
                part.add(next);
            }
        }
        cursor = part.size() < GANGS_PER_TURN ? Optional.empty() : Optional.of(part.getLast());
        wakeAt = cursor.isPresent() ? now : wakeAt;
        Map<String, Boolean> borrows = new TreeMap<>();
        return part.stream()
                .map(next -> state.job(next.uid()).orElseThrow())
                .sorted(Comparator.comparingInt(
                                (JobEntry entry) -> -entry.job().getSpec().getPriority())
                        .thenComparing(entry -> borrows.computeIfAbsent(
                                entry.job().getUid(),
                                first -> !new GuaranteedQuota(tracker).hasRoomToGrow(entry.job()))))
                .toList();
    }

    private Job job(PendingJob next) {
        return tracker.state().job(next.uid()).orElseThrow().job();
    }
}
