package io.surestate.scheduler.cluster;

import io.surestate.api.v1.GangPlacement;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.List;
import java.util.Optional;

/** Places the missing tasks of gangs that restart in place. Not thread-safe. */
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
            if (!entry.wantsReplacements() && !entry.wantsToMove()) {
                continue;
            }
            ClusterTime due = parts.backoff().until(next.uid());
            if (due.isAfter(open.now())) {
                wakeAt = wakeAt.min(due);
                continue;
            }
            Optional<GangPlacement> placed = JobFailure.attribute(
                    entry.job(), () -> new ReplacementSearch(parts.scheduler(), open, signals, entry).find());
            if (placed.isPresent()) {
                return List.of(placed.get());
            }
        }
        return List.of();
    }
}
