package io.surestate.scheduler.gang;

import io.surestate.api.field.Spreads;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.fabric.Fabric;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * A placement request for a gang, which gets at least the minimum of every group, or nothing. Immutable.
 *
 * @param topology the constraints on all groups together, to which slices and spread do not apply
 * @param domainsMax the most innermost domains that its tasks may span, or 0 for any number
 * @param greedy whether each group takes the domains with most room, regardless of the others. Groups are placed one after
 *     another, so this finds some placements that the tightest fit misses
 */
public record GangRequest(
        List<GroupRequest> groups, Topology topology, Arrangement arrangement, int domainsMax, boolean greedy) {
    public GangRequest {
        groups = List.copyOf(groups);
    }

    /** Creates a request that may span any number of domains. */
    public GangRequest(List<GroupRequest> groups, Topology topology, Arrangement arrangement) {
        this(groups, topology, arrangement, 0, false);
    }

    /** Returns a copy that may span at most this many domains. If it is greedy, or none of its groups is to be close together, all now are. */
    public GangRequest near(int domains) {
        return new GangRequest(
                groups,
                topology,
                !greedy && groups.stream().anyMatch(this::packs) ? arrangement : Arrangement.NEAR,
                domains,
                greedy);
    }

    /** Returns whether the tasks of this group are to be close together. */
    public boolean packs(GroupRequest group) {
        Topology own = group.topology();
        boolean wanted = arrangement == Arrangement.NEAR
                || (arrangement == Arrangement.ANY
                        && !greedy
                        && !topology.getPack().isEmpty());
        return !Spreads.isOverDomains(own) && (wanted || !own.getPack().isEmpty() || own.getSliceTasks() > 0);
    }

    int span(Fabric fabric, List<TaskPlacement> tasks) {
        Map<String, Integer> counted = new TreeMap<>();
        groups.stream().filter(this::packs).forEach(group -> counted.put(group.name(), group.count()));
        return fabric.span(tasks.stream()
                .filter(task -> task.index() < counted.getOrDefault(task.group(), 0))
                .mapToInt(task -> task.place().node()));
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
        return new GangRequest(changed, topology, arrangement, domainsMax, greedy);
    }

    private GangRequest each(UnaryOperator<GroupRequest> change) {
        return new GangRequest(groups.stream().map(change).toList(), topology, arrangement, domainsMax, greedy);
    }
}
