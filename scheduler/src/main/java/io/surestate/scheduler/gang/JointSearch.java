package io.surestate.scheduler.gang;

import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.fabric.Fabric;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Places all groups of a gang at their full size, or none. If several are to be close together, it chooses domains for
 * all of them first, as if they were one group with the largest task among them.
 */
record JointSearch(SearchParts parts, GangRequest gang) {

    Optional<List<TaskPlacement>> in(NodeSet scope) {
        boolean joint =
                gang.groups().size() > 1 && !gang.greedy() && parts.fabric().hasChoice();
        List<List<GroupRequest>> orders = GroupOrders.of(gang.groups());
        GroupRequest measure = Collections.min(orders.get(0), GroupOrders.LARGEST_TASK_FIRST);
        NodeFiller nodes = new NodeFiller(parts, measure.shape(), measure.topology());
        int tasks = joint ? sizeIn(measure, nodes.candidates(scope)) : measure.places();
        for (NodeSet part : new CandidateDomains(parts, nodes, tasks, NodeSet.NONE).of(gang.topology(), scope)) {
            Optional<List<TaskPlacement>> found = joint && gang.packs(measure)
                    ? within(
                            gang.domainsMax(),
                            together(orders, parts.chooser().rooms(nodes, Fabric.LEAF, part, 1), tasks, part))
                    : inAnyOrder(orders, part, NodeSet.NONE, gang.domainsMax());
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<List<TaskPlacement>> inAnyOrder(
            List<List<GroupRequest>> orders, NodeSet scope, NodeSet chosen, int domainsMax) {
        Optional<List<TaskPlacement>> found = Optional.empty();
        for (int at = 0; at < orders.size() && found.isEmpty() && (at != 1 || mayHoldEach(scope)); at++) {
            found = within(domainsMax, place(orders.get(at), scope, chosen));
        }
        return found;
    }

    /** No other order helps a group that does not fit even alone. */
    private boolean mayHoldEach(NodeSet scope) {
        return gang.groups().stream()
                .allMatch(group -> TaskCapacity.mayHold(
                        parts.capacity(), group, parts.placer().candidates(group.shape(), scope)));
    }

    /** Undoes a placement that has more than so many domains, unless that is 0. */
    private Optional<List<TaskPlacement>> within(int domainsMax, Optional<List<TaskPlacement>> tasks) {
        if (domainsMax == 0 || span(tasks) <= domainsMax) {
            return tasks;
        }
        tasks.ifPresent(parts::undo);
        return Optional.empty();
    }

    /** Estimates the size of the gang in tasks of its largest shape. Groups that cannot use the same nodes do not count. */
    private int sizeIn(GroupRequest measure, NodeSet nodes) {
        ToLongFunction<Shape> size = measure.shape().deviceMilli() > 0 ? Shape::deviceMilli : Shape::cpuMilli;
        long tasks = 0;
        for (GroupRequest group : gang.groups()) {
            long own = size.applyAsLong(group.shape());
            if (own > 0 && parts.placer().hasCandidates(group.shape(), nodes)) {
                tasks += 1 + (group.count() - 1) / (size.applyAsLong(measure.shape()) / own);
            }
        }
        return (int) Math.max(tasks, measure.count());
    }

    /** Tries the domains that fit the estimate most tightly. Since it is an estimate, the largest domains may do better. */
    private Optional<List<TaskPlacement>> together(
            List<List<GroupRequest>> orders, List<DomainRoom> rooms, int estimate, NodeSet scope) {
        List<GroupRequest> hardestFirst = orders.get(0);
        int tasks = (int) Math.min(estimate, DomainRoom.total(rooms));
        NodeSet tightest = DomainShare.domains(parts.chooser().choose(rooms, Fabric.LEAF, tasks, NodeSet.NONE));
        Optional<List<TaskPlacement>> first = place(hardestFirst, scope, tightest);
        if (first.isEmpty() || span(first) <= 1) {
            return first;
        }
        first.ifPresent(parts::undo);
        NodeSet largest = NodeSet.of(DomainRoom.largestFirst(rooms).stream()
                .limit(span(first) - 1L)
                .mapToInt(DomainRoom::node)
                .toArray());
        return inAnyOrder(orders, scope, largest, span(first) - 1).or(() -> place(hardestFirst, scope, tightest));
    }

    /** Places the groups in this order, and returns their tasks in the gang's order. */
    private Optional<List<TaskPlacement>> place(List<GroupRequest> groups, NodeSet scope, NodeSet chosen) {
        if (groups.size() == 1) {
            return new GroupSearch(parts, gang, groups.get(0), chosen).in(scope);
        }
        Map<String, List<TaskPlacement>> byGroup = new LinkedHashMap<>();
        gang.groups().forEach(group -> byGroup.put(group.name(), List.of()));
        NodeSet own = chosen;
        for (GroupRequest group : groups) {
            Optional<List<TaskPlacement>> tasks = new GroupSearch(parts, gang, group, own).in(scope);
            if (tasks.isEmpty()) {
                byGroup.values().forEach(parts::undo);
                return Optional.empty();
            }
            byGroup.put(group.name(), tasks.get());
            own = gang.greedy() ? own : own.union(TaskPlacement.nodes(tasks.get()));
        }
        return Optional.of(byGroup.values().stream().flatMap(List::stream).toList());
    }

    private int span(Optional<List<TaskPlacement>> tasks) {
        return tasks.map(placed -> gang.span(parts.fabric(), placed)).orElse(Integer.MAX_VALUE);
    }
}
