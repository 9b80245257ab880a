package io.surestate.scheduler.cluster.usage;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.StoppingTask;
import io.surestate.scheduler.cluster.memory.ChangeDetector.NodeChange;
import io.surestate.statemachine.state.ClusterState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Follows the tasks that are being stopped, and knows which of them are overdue. No plan counts on the resources of those. Not thread-safe. */
public final class Stops {
    private final Map<String, ClusterTime> overdueAtById = new LinkedHashMap<>();

    /** Holds the allocations by the time from which they are overdue, and by their ids. */
    private final NavigableMap<ClusterTime, Map<String, Allocation>> byTime = new TreeMap<>();

    void follow(ClusterState state, NodeChange node) {
        node.before().ifPresent(entry -> entry.allocations().forEach(this::remove));
        for (StoppingTask task :
                StoppingTask.among(state, node.after().stream().flatMap(entry -> entry.allocations().stream()))) {
            overdueAtById.put(task.allocation().getId(), task.overdueAt());
            byTime.computeIfAbsent(task.overdueAt(), _ -> new TreeMap<>())
                    .put(task.allocation().getId(), task.allocation());
        }
    }

    private void remove(Allocation allocation) {
        Optional.ofNullable(overdueAtById.remove(allocation.getId()))
                .ifPresent(time -> byTime.computeIfPresent(time, (_, same) -> {
                    same.remove(allocation.getId());
                    return same.isEmpty() ? null : same;
                }));
    }

    /** Returns the allocations of the overdue tasks, as if those ran on. */
    public List<Allocation> overdue(ClusterTime now) {
        return byTime.headMap(now, true).values().stream()
                .flatMap(same -> same.values().stream())
                .map(one -> one.toBuilder()
                        .setState(AllocationState.ALLOCATION_STATE_BOUND)
                        .build())
                .toList();
    }

    /** Returns whether the nominations of this job wait for an overdue task. */
    public boolean holdUp(ClusterState state, String uid, ClusterTime now) {
        return byTime.floorKey(now) != null
                && StoppingTask.awaitedBy(state, uid).stream()
                        .anyMatch(task -> !overdueAtById
                                .getOrDefault(task.allocation().getId(), ClusterTime.NEVER)
                                .isAfter(now));
    }

    /** Returns when the next task becomes overdue after this time, or {@link ClusterTime#NEVER}. */
    public ClusterTime nextOverdue(ClusterTime after) {
        return Optional.ofNullable(byTime.higherKey(after)).orElse(ClusterTime.NEVER);
    }
}
