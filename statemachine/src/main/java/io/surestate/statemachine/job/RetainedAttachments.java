package io.surestate.statemachine.job;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.TaskRef;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps pooled amounts charged while they stay attached between two attempts of a restart in place. A placeholder, which has the
 * amounts and nothing else, follows the old allocation. It ends when the new allocation is bound, or with the agent's report of the detach.
 */
public final class RetainedAttachments {
    private RetainedAttachments() {}

    /** Follows an allocation whose task has ended without a detach. */
    static void retain(StateTransaction txn, Allocation ended) {
        if (!txn.hasLevel(FeatureLevels.RESTART_IN_PLACE) || ended.getPooledCount() == 0) {
            return;
        }
        txn.put(Allocation.newBuilder()
                .setId(txn.nextId())
                .setTenant(ended.getTenant())
                .setTask(ended.getTask().toBuilder().clearAttempt())
                .setNode(ended.getNode())
                .setState(AllocationState.ALLOCATION_STATE_RELEASING)
                .setEpoch(ended.getEpoch())
                .setCreatedMillis(txn.timestampMillis())
                .setChangedMillis(txn.wallMillis())
                .setScheduler(ended.getScheduler())
                .setPrincipal(ended.getPrincipal())
                .setOnLeaseEnd(LeaseEnd.LEASE_END_KEEP)
                .addAllPooled(ended.getPooledList().stream()
                        .map(amount -> amount.toBuilder().clearCharged().build())
                        .toList())
                .setAttachedBy(ended.getId())
                .setReason("its pooled amounts are still attached"));
    }

    /** Releases the placeholders of a gang that is about to be bound, and returns its nominations, which name what they take over. */
    public static List<Allocation> handOver(StateTransaction txn, List<Allocation> gang) {
        List<Allocation> heirs = new ArrayList<>();
        for (Allocation nomination : gang) {
            Optional<Allocation> placeholder = nomination.getPooledCount() == 0
                    ? Optional.empty()
                    : txn.state().node(nomination.getNode()).orElseThrow().allocations().stream()
                            .filter(one -> isPlaceholder(one) && succeeds(txn.state(), nomination, one))
                            .findFirst();
            placeholder.ifPresent(one -> txn.release(one, "handed over to the next attempt"));
            heirs.add(placeholder
                    .map(one -> nomination.toBuilder()
                            .setAttachedBy(one.getAttachedBy())
                            .build())
                    .orElse(nomination));
        }
        return heirs;
    }

    /** Whether it is a placeholder that waits for the next attempt, so that its agent has nothing to do. */
    public static boolean awaitsRestart(ClusterState state, Allocation allocation) {
        return isPlaceholder(allocation) && hasSuccessor(state, allocation);
    }

    /** The ids of the node's allocations, present or past, whose pooled amounts its agent must not detach. */
    public static List<String> on(ClusterState state, NodeEntry node) {
        List<String> ids = new ArrayList<>();
        if (state.meta().getFeatureLevel() < FeatureLevels.RESTART_IN_PLACE) {
            return ids;
        }
        for (Allocation allocation : node.allocations()) {
            if (allocation.getPooledCount() > 0 && TaskReports.mayRun(allocation) && isRetained(state, allocation)) {
                if (!isPlaceholder(allocation)) {
                    ids.add(allocation.getId());
                }
                if (!allocation.getAttachedBy().isEmpty()
                        && (isPlaceholder(allocation)
                                || allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND)) {
                    ids.add(allocation.getAttachedBy());
                }
            }
        }
        return ids;
    }

    /** An agent learns of a crash before the servers do, so a running task is retained whenever its job could restart in place. */
    private static boolean isRetained(ClusterState state, Allocation allocation) {
        return allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND
                ? state.job(allocation.getTask().getJobUid())
                        .filter(entry -> InPlaceRestart.isEnabled(entry.job().getSpec())
                                && !entry.isIndependent(allocation.getTask().getGroup()))
                        .isPresent()
                : hasSuccessor(state, allocation);
    }

    private static boolean isPlaceholder(Allocation allocation) {
        return !allocation.getAttachedBy().isEmpty() && allocation.getTask().getAttempt() == 0;
    }

    private static boolean hasSuccessor(ClusterState state, Allocation allocation) {
        return state.node(allocation.getNode()).orElseThrow().allocations().stream()
                .anyMatch(other -> succeeds(state, other, allocation));
    }

    private static boolean succeeds(ClusterState state, Allocation next, Allocation previous) {
        TaskRef task = previous.getTask();
        return next.getState() == AllocationState.ALLOCATION_STATE_NOMINATED
                && next.getTask().toBuilder()
                        .setAttempt(task.getAttempt())
                        .build()
                        .equals(task)
                && next.getPooledList().equals(previous.getPooledList())
                && state.job(task.getJobUid())
                        .filter(entry -> entry.state().restartsInPlace())
                        .isPresent();
    }
}
