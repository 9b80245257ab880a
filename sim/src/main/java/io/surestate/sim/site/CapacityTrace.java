package io.surestate.sim.site;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCapacity;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.Recurrence;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the outages of nodes and the past reservations from the ledger's changes of capacity. Pure.
 *
 * @param changes are those of the window, the newest first
 */
public record CapacityTrace(List<CapacityChange> changes, long fromMillis) {

    /** Returns the outages in the order of time. A node that has not changed has been as it is now. */
    public List<Site.Outage> outages(List<Node> nodes) {
        Map<String, Boolean> downAtFirst = new TreeMap<>();
        nodes.forEach(node -> downAtFirst.put(
                node.getName(),
                node.getStatus().getState() != NodeState.NODE_STATE_READY
                        || node.getStatus().hasCordon()));
        Deque<Site.Outage> outages = new ArrayDeque<>();
        for (CapacityChange change : changes) {
            if (!change.getNode().isEmpty()) {
                outages.addFirst(new Site.Outage(change.getTimeMillis(), change.getNode(), isDown(change.getAfter())));
                downAtFirst.put(change.getNode(), isDown(change.getBefore()));
            }
        }
        downAtFirst.forEach((name, down) -> outages.addFirst(new Site.Outage(fromMillis, name, down)));
        return List.copyOf(outages);
    }

    private static boolean isDown(NodeCapacity capacity) {
        return capacity.getUsableCpuMilli() == 0 && capacity.getUsableMilli() == 0;
    }

    /** Returns the single reservations that had begun before they were replaced or deleted, each under a new name. */
    public List<ConfigResource> pastReservations() {
        List<ConfigResource> past = new ArrayList<>();
        for (CapacityChange change : changes) {
            AdvanceReservation was = change.getReservation();
            long lasted = Math.min(was.getDurationMillis(), change.getTimeMillis() - was.getStartMillis());
            if (lasted > 0 && was.getRepeat() == Recurrence.RECURRENCE_UNSPECIFIED) {
                past.add(ConfigResource.newBuilder()
                        .setReservation(was.toBuilder()
                                .setName("past-" + past.size())
                                .setDurationMillis(Math.max(1_000, lasted)))
                        .build());
            }
        }
        return past;
    }
}
