package io.surestate.sim.site;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.CapacityChange;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCapacity;
import io.surestate.api.v1.NodeState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads the outages of nodes and the past reservations from the ledger's changes of capacity. Pure.
 *
 * @param changes are those of the window, the newest first
 */
public record CapacityTrace(List<CapacityChange> changes, long fromMillis) {

    /** Returns the site that has these nodes and rules now. What has not changed has been as it is now. */
    public Site site(List<Node> nodes, List<ConfigResource> rules) {
        Map<String, Boolean> down = new TreeMap<>();
        nodes.forEach(node -> down.put(
                node.getName(),
                node.getStatus().getState() != NodeState.NODE_STATE_READY
                        || node.getStatus().hasCordon()));
        Map<String, Optional<AdvanceReservation>> reserved = new TreeMap<>();
        rules.stream()
                .filter(ConfigResource::hasReservation)
                .forEach(rule -> reserved.put(rule.getReservation().getName(), Optional.of(rule.getReservation())));
        Deque<SiteChange> past = new ArrayDeque<>();
        for (CapacityChange change : changes) {
            String name = change.getReserved();
            if (!change.getNode().isEmpty()) {
                past.addFirst(
                        new SiteChange.Outage(change.getTimeMillis(), change.getNode(), isDown(change.getAfter())));
                down.put(change.getNode(), isDown(change.getBefore()));
            } else if (!name.isEmpty()) {
                past.addFirst(new SiteChange.Reservation(
                        change.getTimeMillis(), name, reserved.getOrDefault(name, Optional.empty())));
                reserved.put(name, change.hasReservation() ? Optional.of(change.getReservation()) : Optional.empty());
            }
        }
        down.forEach((name, begins) -> past.addFirst(new SiteChange.Outage(fromMillis, name, begins)));
        reserved.forEach((name, first) -> past.addFirst(new SiteChange.Reservation(fromMillis, name, first)));
        return new Site(
                nodes, rules.stream().filter(rule -> !rule.hasReservation()).toList(), List.copyOf(past), true);
    }

    private static boolean isDown(NodeCapacity capacity) {
        return capacity.getUsableCpuMilli() == 0 && capacity.getUsableMilli() == 0;
    }
}
