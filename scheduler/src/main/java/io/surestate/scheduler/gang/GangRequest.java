package io.surestate.scheduler.gang;

import io.surestate.api.v1.Countable;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterConsumables;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A placement request for a gang, which gets at least the minimum of every group, or nothing. Immutable.
 *
 * @param topology the constraints on all groups together, to which slices and spread do not apply
 */
public record GangRequest(List<GroupRequest> groups, Topology topology, Arrangement arrangement) {
    public GangRequest {
        groups = List.copyOf(groups);
    }

    /** Returns the gang's total use of each cluster-wide resource. */
    SortedMap<String, Long> ofCluster() {
        TreeMap<String, Long> sums = new TreeMap<>();
        for (GroupRequest group : groups) {
            for (Countable requested : group.shape().others().ofCluster()) {
                sums.merge(
                        requested.getName(),
                        ClusterConsumables.times(requested.getAmount(), group.places()),
                        Long::sum);
            }
        }
        return sums;
    }

    boolean hasSpares() {
        return groups.stream().anyMatch(group -> group.spares() > 0);
    }

    boolean elastic() {
        return groups.stream().anyMatch(group -> group.fewest() < group.count());
    }

    GangRequest withoutSpares() {
        return each(group -> group.withCount(group.count()));
    }

    public GangRequest smallest() {
        return each(group -> group.withCount(group.fewest()));
    }

    GangRequest with(int group, int tasks) {
        List<GroupRequest> changed = new ArrayList<>(groups);
        changed.set(group, changed.get(group).withCount(tasks));
        return new GangRequest(changed, topology, arrangement);
    }

    private GangRequest each(UnaryOperator<GroupRequest> change) {
        return new GangRequest(groups.stream().map(change).toList(), topology, arrangement);
    }
}
