package io.surestate.server.subsystem.queue;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.QueueEntry;
import io.surestate.api.v1.StartBasis;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.autoscale.NodeWait;
import io.surestate.scheduler.filter.PoolFilter;
import java.util.Optional;

/** Adds what node pools will do for a job to the queue's own estimate, which assumes that no node starts. Pure. */
final class NodeWaitEstimates {
    private NodeWaitEstimates() {}

    static JobExplanation addTo(JobExplanation explanation, Optional<NodeWait> nodeWait) {
        NodeWait wait = nodeWait.orElse(null);
        if (wait == null
                || explanation.getPosition() == 0
                || explanation.getStartBasis() == StartBasis.START_BASIS_NOW) {
            return explanation;
        }
        JobExplanation.Builder changed = explanation.toBuilder().setReason(wait.beside(explanation.getReason()));
        boolean blocked = wait.code().getCode() == WaitCode.WAIT_CODE_NODE_POOL;
        if (wait.dueMillis() != 0 || blocked) {
            changed.setBindingConstraint(PoolFilter.NAME);
        }
        if (blocked && explanation.getExpectedStartMillis() == 0) {
            changed.clearWaitsFor().addWaitsFor(wait.reason());
        }
        if (isSooner(wait, explanation.getExpectedStartMillis())) {
            changed.setExpectedStartMillis(wait.dueMillis())
                    .setStartBasis(StartBasis.START_BASIS_SIMULATED)
                    .clearExpectedNodes()
                    .clearWaitsFor()
                    .addWaitsFor(wait.reason());
        }
        return changed.build();
    }

    static QueueEntry addTo(QueueEntry entry, Optional<NodeWait> nodeWait) {
        NodeWait wait = nodeWait.orElse(null);
        if (wait == null) {
            return entry;
        }
        String reason = wait.beside(entry.getReason());
        QueueEntry.Builder changed =
                entry.toBuilder().setReason(reason.substring(0, Math.min(reason.length(), ApiLimits.REASON_CHARS_MAX)));
        if (isSooner(wait, entry.getExpectedStartMillis())) {
            changed.setExpectedStartMillis(wait.dueMillis()).setStartBasis(StartBasis.START_BASIS_SIMULATED);
        }
        return changed.build();
    }

    private static boolean isSooner(NodeWait wait, long expectedStart) {
        return wait.dueMillis() != 0 && (expectedStart == 0 || wait.dueMillis() < expectedStart);
    }
}
