package io.surestate.scheduler;

import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.gang.GangRequest;
import io.surestate.scheduler.gang.GroupRequest;
import io.surestate.scheduler.gang.TaskCapacity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the searches that have failed, and lets each sleep until something could help it. That is a node on which one of its tasks
 * fits, and which has changed or has entered its scope since then. All jobs with equal requests share one record, whatever their tenants.
 * Not thread-safe.
 */
final class SleepingSearches {
    private static final int REQUESTS_MAX = 4_096;

    /** A request is searched on the reserved nodes, beside them and on all, and a reservation may move. */
    private static final int SCOPES_PER_REQUEST_MAX = 4;

    /** After this many changes of nodes, all searches wake up. */
    private static final int CHANGES_MAX = 1 << 14;

    private final ClusterCapacity capacity;
    private final Map<GangRequest, List<Failed>> byRequest = new LinkedHashMap<>();

    /** Caches the nodes that the second set has beyond the first. */
    private final Map<List<NodeSet>, NodeSet> entered = new LinkedHashMap<>();

    private final int[] changes = new int[CHANGES_MAX];
    private int changeCount;

    /** The request did not fit these nodes after so many changes. */
    private record Failed(NodeSet scope, int changeCount) {}

    SleepingSearches(ClusterCapacity capacity) {
        this.capacity = capacity;
    }

    /** Notes that a node may have more room than before. */
    void changed(int node) {
        if (byRequest.isEmpty() || changeCount == CHANGES_MAX) {
            wakeAll();
        } else {
            changes[changeCount++] = node;
        }
    }

    /** Forgets the scopes of the last view. */
    void beginView() {
        entered.clear();
    }

    void wakeAll() {
        byRequest.clear();
        changeCount = 0;
    }

    /** Returns whether a search is known to fail. */
    boolean isAsleep(GangRequest gang, NodeSet scope) {
        List<Failed> failures = byRequest.get(gang);
        if (failures == null) {
            return false;
        }
        Failed nearest = failures.get(0);
        for (Failed failed : failures) {
            nearest = distance(failed.scope(), scope) <= distance(nearest.scope(), scope) ? failed : nearest;
        }
        if (mayHaveRoom(gang, scope, nearest)) {
            return false;
        }
        record(failures, scope);
        return true;
    }

    private static int distance(NodeSet one, NodeSet other) {
        return one.equals(other) ? -1 : Math.abs(one.size() - other.size());
    }

    private boolean mayHaveRoom(GangRequest gang, NodeSet scope, Failed failed) {
        for (int change = failed.changeCount(); change < changeCount; change++) {
            if (holdsTask(gang, changes[change]) && scope.contains(changes[change])) {
                return true;
            }
        }
        NodeSet more = failed.scope().equals(scope)
                ? NodeSet.NONE
                : entered.computeIfAbsent(List.of(failed.scope(), scope), pair -> scope.without(failed.scope()));
        for (int at = 0; at < more.size(); at++) {
            if (holdsTask(gang, more.get(at))) {
                return true;
            }
        }
        return false;
    }

    private boolean holdsTask(GangRequest gang, int node) {

        for (GroupRequest group : gang.groups()) {
            if (TaskCapacity.on(capacity, node, group.shape()) > 0) {
                return true;
            }
        }
        return false;
    }

    /** Records a failed search. One that needs cluster-wide resources, a budget or a fabric pool never sleeps, since any node can free those. */
    void failed(GangRequest gang, NodeSet scope) {
        for (GroupRequest group : gang.groups()) {
            if (!group.shape().others().ofCluster().isEmpty()
                    || capacity.domains().limits(group.shape())) {
                return;
            }
        }
        if (byRequest.size() >= REQUESTS_MAX) {
            wakeAll();
        }
        record(byRequest.computeIfAbsent(gang, first -> new ArrayList<>()), scope);
    }

    private void record(List<Failed> failures, NodeSet scope) {
        failures.removeIf(failed -> failed.scope().equals(scope));
        if (failures.size() == SCOPES_PER_REQUEST_MAX) {
            failures.remove(0);
        }
        failures.add(new Failed(scope, changeCount));
    }
}
