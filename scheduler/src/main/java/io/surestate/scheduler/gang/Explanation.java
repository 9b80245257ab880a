package io.surestate.scheduler.gang;

import io.surestate.api.Words;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.TaskFilter;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.fabric.FabricDomain;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.placer.ScoredPlacement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Explains why a gang is pending: the first group that does not fit, the binding constraint, and the smallest change
 * that would help.
 */
record Explanation(ClusterCapacity capacity, Fabric fabric, NodeSet all, Placer placer, NearestFit nearest) {
    /** @param scope the candidate nodes */
    Explanation(ClusterCapacity capacity, Fabric fabric, NodeSet scope, Placer placer) {
        this(capacity, fabric, scope, placer, new NearestFit(capacity, scope));
    }

    String of(GangRequest gang) {
        if (!nearest.anythingIn(all)) {
            boolean reservedForOthers = all.size() < capacity.size();
            return reservedForOthers
                    ? "no node is left for it"
                    : "no schedulable node (expected: one that is READY, neither cordoned nor with a full disk)";
        }
        return gang.groups().stream()
                .flatMap(group -> of(group, gang.topology()).stream().map(why -> "group " + group.name() + ": " + why))
                .findFirst()
                .orElseGet(() -> together(gang));
    }

    /** Names the first group that is left out when each fits alone, but not together with the others. */
    private String together(GangRequest gang) {
        List<ScoredPlacement> taken = new ArrayList<>();
        String why = gang.groups().size() == 1
                ? "group " + gang.groups().get(0).name() + ": its tasks fit, but not within its topology constraints"
                : "each group fits, but all " + gang.groups().size()
                        + " together do not fit within their topology constraints";
        for (GroupRequest group : gang.groups()) {
            List<ScoredPlacement> placements = placer.placeUpTo(group.shape(), group.count(), all);
            taken.addAll(placements);
            if (placements.size() < group.count()) {
                why = "group " + group.name() + ": " + placements.size() + " of " + group.count()
                        + " tasks fit beside the groups before it; " + nearest.nextAsItIs(group.shape(), all);
                break;
            }
        }
        placer.undo(taken);
        return why;
    }

    private Optional<String> of(GroupRequest group, Topology ofGang) {
        return nearest.excludingAll(group.shape())
                .map(TaskFilter::reason)
                .or(() -> unserved(group))
                .or(() -> unknownLevel(group.topology()))
                .or(() -> unknownLevel(ofGang))
                .or(() -> insufficientCapacity(group, ofGang));
    }

    /** Describes a device request that no device of any node matches, if there is one. */
    private Optional<String> unserved(GroupRequest group) {
        return group.shape().devices().stream()
                .filter(request -> !nearest.serves(request))
                .findFirst()
                .map(request -> "no node has " + words(request) + "; there are " + nearest.devicesOf(request.kind()));
    }

    private static String words(DeviceRequirement request) {
        List<String> words = Stream.of(
                        request.vendor(),
                        request.models().isEmpty() ? "" : "model " + String.join(" or ", request.models()),
                        request.partition().isEmpty() ? "" : "as partition " + request.partition(),
                        request.memoryBytes() == 0 ? "" : "with " + Words.bytes(request.memoryBytes()) + " memory",
                        request.capabilities().isEmpty()
                                ? ""
                                : "capable of " + String.join(" and ", request.capabilities()))
                .filter(word -> !word.isEmpty())
                .toList();
        return "a " + Words.kind(request.kind()) + (words.isEmpty() ? "" : " ") + String.join(" ", words);
    }

    private Optional<String> unknownLevel(Topology topology) {
        return Stream.of(
                        topology.getWithin(),
                        topology.getRequired() ? topology.getPack() : "",
                        topology.getSpread(),
                        topology.getSliceLevel())
                .filter(level -> !level.isEmpty() && !fabric.knows(level))
                .findFirst()
                .map(level -> "no node names the level \"" + level + "\"; there are "
                        + (fabric.levels().isEmpty() ? "none" : String.join(", ", fabric.levels())));
    }

    /** Describes a lack of capacity: overall, in the required domain, or under spread or slice constraints. */
    private Optional<String> insufficientCapacity(GroupRequest group, Topology ofGang) {
        TaskCapacity count = new TaskCapacity(capacity, group.shape(), all);
        Optional<FabricDomain> mostFree = mostFree(group, ofGang, count);
        NodeSet scope = mostFree.map(FabricDomain::nodes).orElse(all);
        long fits = count.in(scope);
        if (fits < group.count()) {
            return Optional.of(fits + " of " + group.count() + " tasks fit" + where(mostFree) + "; "
                    + nearest.next(group.shape(), scope));
        }
        return spread(group, count)
                .or(() -> sliced(group, scope).map(why -> why + where(mostFree)))
                .or(() -> pieces(group));
    }

    /** Returns the candidate domain with the most capacity, or empty if the level does not exist. */
    private Optional<FabricDomain> mostFree(GroupRequest group, Topology ofGang, TaskCapacity count) {
        return binding(group.topology(), ofGang)
                .flatMap(level -> fabric.domains(level).stream()
                        .max(Comparator.comparingLong((FabricDomain domain) -> count.in(domain.nodes()))
                                .thenComparing(
                                        domain -> domain.nodes().without(all).size()
                                                < domain.nodes().size())
                                // A busy node will become free, and so explains more than one that is out of service.
                                .thenComparingLong(domain -> nearest.inService(domain.nodes()))));
    }

    private String where(Optional<FabricDomain> mostFree) {
        return mostFree.map(domain -> " in one " + domain.level() + ", the best being "
                        + (fabric.has(domain.level())
                                ? domain.path()
                                : capacity.node(domain.nodes().get(0)).name()))
                .orElse("");
    }

    /** Returns the innermost level of which a single domain must hold all tasks. */
    private Optional<String> binding(Topology one, Topology other) {
        return Stream.of(one, other)
                .flatMap(GroupRequest::requiredLevels)
                .filter(fabric::knows)
                .max(Comparator.comparingInt(level -> fabric.above(level).size()));
    }

    private Optional<String> spread(GroupRequest group, TaskCapacity count) {
        String level = group.topology().getSpread();
        if (level.isEmpty()) {
            return Optional.empty();
        }
        int most = Math.max(1, group.topology().getMaxPerDomain());
        List<FabricDomain> domains = fabric.domains(level);
        long fits = domains.stream()
                .mapToLong(domain -> Math.min(most, count.in(domain.nodes())))
                .sum();
        if (fits >= group.count()) {
            return Optional.empty();
        }
        int[] open = domains.stream()
                .filter(domain -> count.in(domain.nodes()) < most)
                .flatMapToInt(domain -> domain.nodes().stream())
                .toArray();
        return Optional.of(
                fits + " of " + group.count() + " tasks fit with at most " + most + " in each " + level + "; "
                        + (open.length == 0
                                ? "there are " + domains.size() + " of that level"
                                : nearest.next(group.shape(), NodeSet.of(open))));
    }

    private Optional<String> sliced(GroupRequest group, NodeSet scope) {
        int size = group.topology().getSliceTasks();
        if (size == 0) {
            return Optional.empty();
        }
        TaskCapacity count = new TaskCapacity(capacity, group, scope);
        long slices = fabric.domains(group.topology().getSliceLevel(), scope).stream()
                .mapToLong(domain -> count.in(domain.nodes()) / size)
                .sum();
        if (slices >= group.count() / size) {
            return Optional.empty();
        }
        return Optional.of(slices + " of " + group.count() / size + " slices of " + size + " tasks fit, each in one "
                + group.topology().getSliceLevel());
    }

    /** Describes the case that the capacity suffices in total, but is fragmented. */
    private Optional<String> pieces(GroupRequest group) {
        List<ScoredPlacement> placements = placer.placeUpTo(group.shape(), group.count(), all);
        Optional<String> why = placements.size() == group.count()
                ? Optional.empty()
                : Optional.of(placements.size() + " of " + group.count() + " tasks fit; "
                        + nearest.nextAsItIs(group.shape(), all));
        placer.undo(placements);
        return why;
    }
}
