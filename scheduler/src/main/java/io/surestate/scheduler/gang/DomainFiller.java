package io.surestate.scheduler.gang;

import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.placer.ScoredPlacement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Places tasks of one group in the domains that the {@link DomainChooser} names. The chooser counts with upper bounds, so a
 * domain may take fewer, as under a power budget. The choice is then made again with what that domain really took.
 *
 * @param gathers whether close tasks also get the fewest nodes
 */
record DomainFiller(SearchParts parts, NodeFiller nodes, boolean gathers) {
    private static final int CHOICES_MAX = 32;

    /** Places up to this many tasks close together, and close to the job's own nodes. */
    List<ScoredPlacement> near(NodeSet scope, int tasks, NodeSet own) {
        if (!parts.fabric().hasChoice() || tasks == 0) {
            return onNodes(scope, tasks);
        }
        List<DomainRoom> rooms = rooms(Fabric.LEAF, scope, 1);
        NodeSet roomy = gathers && own.size() == 0 ? nodes.amongFewest(scope, tasks) : scope;
        List<ScoredPlacement> placements = fill(rooms, Fabric.LEAF, 1, tasks, own);
        if (placements.size() < tasks || placements.stream().allMatch(one -> roomy.contains(one.node()))) {
            return placements;
        }
        nodes.undo(placements);
        List<ScoredPlacement> closer = fill(rooms(Fabric.LEAF, roomy, 1), Fabric.LEAF, 1, tasks, own);
        if (closer.size() == tasks && isCloser(NodeFiller.nodes(closer), NodeFiller.nodes(placements))) {
            return closer;
        }
        nodes.undo(closer);
        return fill(rooms, Fabric.LEAF, 1, tasks, own);
    }

    /** Fewer nodes are worth no further domain of any level. */
    private boolean isCloser(NodeSet one, NodeSet other) {
        return one.size() < other.size()
                && Stream.concat(Stream.of(Fabric.LEAF), parts.fabric().levels().stream())
                        .allMatch(level -> span(level, one) <= span(level, other));
    }

    private long span(String level, NodeSet members) {
        return members.stream()
                .map(node -> parts.fabric().domainOf(level, node))
                .distinct()
                .count();
    }

    private List<ScoredPlacement> onNodes(NodeSet scope, int tasks) {
        return gathers ? nodes.takeTogether(scope, tasks) : nodes.take(scope, tasks);
    }

    /** Places up to this many tasks that need not be close together. */
    List<ScoredPlacement> anywhere(NodeSet scope, int tasks) {
        return parts.fabric().hasChoice()
                ? nodes.take(scope, tasks, node -> parts.chooser().nodeFor(nodes, node, scope))
                : nodes.take(scope, tasks);
    }

    List<DomainRoom> rooms(String level, NodeSet scope, int slice) {
        return parts.chooser().rooms(nodes, level, scope, slice);
    }

    /** Places up to this many tasks in whole slices, and returns those of each domain side by side. */
    List<ScoredPlacement> fill(List<DomainRoom> measured, String level, int slice, int tasks, NodeSet own) {
        List<DomainRoom> rooms = new ArrayList<>(measured);
        int wanted = (int) Math.min(tasks, DomainRoom.total(rooms));
        for (int choice = 0; choice < CHOICES_MAX && DomainRoom.total(rooms) >= wanted; choice++) {
            List<ScoredPlacement> placements = new ArrayList<>();
            for (DomainShare share : parts.chooser().choose(rooms, level, wanted, own)) {
                List<ScoredPlacement> taken = take(share.room(), slice, share.tasks(), own);
                placements.addAll(taken);
                if (taken.size() < share.tasks()) {
                    rooms.set(rooms.indexOf(share.room()), share.room().withTasks(taken.size()));
                }
            }
            if (placements.size() == wanted) {
                return placements;
            }
            nodes.undo(placements);
            rooms.removeIf(room -> room.tasks() == 0);
            if (choice == 0) {
                // What all domains lack together would make every further choice fail too.
                List<ScoredPlacement> possible = largestFirst(measured, slice, wanted);
                wanted = possible.size();
                nodes.undo(possible);
            }
        }
        return largestFirst(measured, slice, wanted);
    }

    /** Fills one domain after another, beginning with that which has most room. */
    List<ScoredPlacement> largestFirst(List<DomainRoom> rooms, int slice, int tasks) {
        List<ScoredPlacement> placements = new ArrayList<>();
        for (DomainRoom room : DomainRoom.largestFirst(rooms)) {
            if (placements.size() < tasks) {
                placements.addAll(
                        take(room, slice, (int) Math.min(room.tasks(), tasks - placements.size()), NodeSet.NONE));
            }
        }
        return placements;
    }

    private List<ScoredPlacement> take(DomainRoom room, int slice, int tasks, NodeSet own) {
        List<ScoredPlacement> taken = parts.fabric().span(room.nodes().stream()) > 1
                ? near(room.nodes(), tasks, own)
                : onNodes(room.nodes(), tasks);
        int whole = taken.size() - taken.size() % slice;
        nodes.undo(taken.subList(whole, taken.size()));
        return taken.subList(0, whole);
    }
}
