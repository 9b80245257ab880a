package io.surestate.scheduler.cluster;

import io.surestate.api.v1.GangPlacement;
import io.surestate.scheduler.cluster.claim.Claimant;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.List;
import java.util.Optional;

/** Places the missing tasks of gangs that restart in place, and of independent groups below their minimum. Not thread-safe. */
final class Replacements {
    private final PassParts parts;
    private ClusterTime wakeAt = ClusterTime.NEVER;

    Replacements(PassParts parts) {
        this.parts = parts;
    }

    /** Returns when to call {@link #place} again even if nothing changes. */
    ClusterTime wakeAt() {
        return wakeAt;
    }

    /** Places the replacements of at most one gang, since each gang needs a view without its own suspect nominations. */
    List<GangPlacement> place(OpenNodes open, NodeSignals signals) {
        ClusterState state = parts.tracker().state();
        wakeAt = ClusterTime.NEVER;
        for (PendingJob next : state.growing()) {
            JobEntry entry = state.job(next.uid()).orElseThrow();
            boolean belowMinimum = entry.job().getStatus().getReplaceUntilMillis() != 0;
            if (!entry.wantsReplacements() && !entry.wantsToMove() && !belowMinimum) {
                continue;
            }
            ClusterTime due = parts.backoff().until(next.uid());
            if (due.isAfter(open.now())) {
                wakeAt = wakeAt.min(due);
                continue;
            }
            Optional<GangPlacement> placed = JobFailure.attribute(
                    entry.job(),
                    () -> belowMinimum
                            ? restore(entry, open, signals)
                            : new ReplacementSearch(parts.scheduler(), open, signals, entry).find());
            if (placed.isPresent()) {
                return List.of(placed.get());
            }
        }
        return List.of();
    }

    private Optional<GangPlacement> restore(JobEntry entry, OpenNodes open, NodeSignals signals) {
        parts.showFreeNodes(signals);
        Claimant claimant =
                Claimant.restoring(parts.tracker(), entry, open.calendar().now());
        return open.place(parts.scheduler(), claimant, parts.tracker().usage().overlay())
                .placement();
    }
}
