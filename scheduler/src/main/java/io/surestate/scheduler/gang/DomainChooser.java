package io.surestate.scheduler.gang;

import com.google.common.collect.Comparators;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.fabric.FabricDomain;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Chooses the topology domains for tasks, before nodes are chosen inside them. Every search asks it, so a start, growth,
 * a replacement, a spare, a move, a preemption, a backfill reservation and the boot of a pool's nodes follow one order:
 *
 * <ol>
 *   <li>The job gets the fewest domains, among which those that it is in already count as none.
 *   <li>These lie in few domains of the outer levels.
 *   <li>Their nodes have the lowest penalties. Each view says what a penalty means: pressure for a start, load for a
 *       reservation, and price for a boot.
 *   <li>The least suitable of their nodes has the most suitable network bandwidth.
 *   <li>The fit is the tightest, so that the domains with most room stay whole.
 * </ol>
 *
 * <p>It only counts, and takes nothing. It belongs to the capacity's thread, and is invalid once the indices change.
 */
final class DomainChooser {
    private final ClusterCapacity capacity;
    private final Fabric fabric;
    private final IdleNodes idle;

    /** A choice of domains with its rank, in which lower numbers are better and earlier ones count more. */
    private record Choice(List<DomainShare> shares, List<Long> rank) {
        static final Comparator<Choice> BEST_FIRST =
                Comparator.comparing(Choice::rank, Comparators.lexicographical(Long::compare));
    }

    /**
     * What stays the same during one choice.
     *
     * @param outer the levels above that of the domains, outermost first
     * @param own the domains of each of those levels that the job is in already
     */
    private record Search(int tasks, int domains, List<String> outer, List<Set<Integer>> own) {}

    DomainChooser(ClusterCapacity capacity, Fabric fabric) {
        this.capacity = capacity;
        this.fabric = fabric;
        this.idle = new IdleNodes(capacity, fabric);
    }

    /** Measures the domains of a level that have room for a slice of this size. */
    List<DomainRoom> rooms(NodeFiller group, String level, NodeSet scope, int slice) {
        List<DomainRoom> rooms = new ArrayList<>();
        for (FabricDomain domain : fabric.domains(level, group.candidates(scope))) {
            SortedMap<TaskCost, Long> byCost = new TreeMap<>();
            long tasks = 0;
            long free = 0;
            int perNode = 1;
            for (int i = 0; i < domain.nodes().size(); i++) {
                int node = domain.nodes().get(i);
                NodeRow row = capacity.node(node);
                int fit = TaskCapacity.on(row, group.shape());
                int allowed = Math.min(fit, group.allowedOn(node));
                byCost.merge(
                        new TaskCost(
                                row.penalty(group.shape()),
                                capacity.bandwidthRank(node, group.shape()),
                                idle.contains(node) ? 1 : 0),
                        (long) allowed,
                        Long::sum);
                free += fit;
                tasks += allowed;
                perNode = Math.max(perNode, allowed);
            }
            if (tasks >= slice) {
                rooms.add(new DomainRoom(
                        domain.nodes(), tasks - tasks % slice, free, slice > 1 ? slice : perNode, byCost));
            }
        }
        return rooms;
    }

    /**
     * Divides tasks among domains of one level, which together must hold them.
     *
     * @param own nodes in the domains that the job has already
     */
    List<DomainShare> choose(List<DomainRoom> rooms, String level, int tasks, NodeSet own) {
        Set<Integer> entered = domainsOf(level, own);
        List<DomainRoom> inside = new ArrayList<>();
        List<DomainRoom> outside = new ArrayList<>();
        rooms.forEach(room -> (entered.contains(fabric.domainOf(level, room.node())) ? inside : outside).add(room));
        int staying = (int) Math.min(tasks, DomainRoom.total(inside));
        List<DomainShare> shares = new ArrayList<>();
        if (staying > 0) {
            shares.addAll(best(inside, level, staying, own).shares());
        }
        if (staying < tasks) {
            shares.addAll(best(outside, level, tasks - staying, own).shares());
        }
        return shares;
    }

    /** Returns those of the sets of nodes that could each hold all tasks, the best one first. */
    List<NodeSet> holding(NodeFiller group, List<NodeSet> candidates, int tasks, NodeSet own) {
        record Candidate(NodeSet nodes, boolean foreign, Choice choice, long room) {}
        Set<Integer> entered = domainsOf(Fabric.LEAF, own);
        List<Candidate> fitting = new ArrayList<>();
        for (NodeSet nodes : candidates) {
            List<DomainRoom> rooms = rooms(group, Fabric.LEAF, nodes, 1);
            if (DomainRoom.total(rooms) >= tasks) {
                boolean foreign =
                        rooms.stream().noneMatch(room -> entered.contains(fabric.domainOf(Fabric.LEAF, room.node())));
                fitting.add(new Candidate(
                        nodes, foreign, best(rooms, Fabric.LEAF, tasks, NodeSet.NONE), DomainRoom.total(rooms)));
            }
        }
        return fitting.stream()
                .sorted(Comparator.comparing(Candidate::foreign)
                        .thenComparing(Candidate::choice, Choice.BEST_FIRST)
                        .thenComparingLong(Candidate::room))
                .map(Candidate::nodes)
                .toList();
    }

    /**
     * Returns the node for a task that need not be close to others. That is the one which the packing policy prefers,
     * unless it is idle: then a node of its kind in the tightest domain takes its place.
     */
    int nodeFor(NodeFiller group, int preferred, NodeSet scope) {
        if (!idle.contains(preferred) || !fabric.isInDomain(preferred)) {
            return preferred;
        }
        List<FabricDomain> domains = fabric.domains(Fabric.LEAF);
        IntPredicate alike = node -> scope.contains(node) && isAlike(group.shape(), node, preferred);
        int chosen = preferred;
        for (int domain = 0; domain < domains.size(); domain++) {
            if (idle.in(domain) > 0 && idle.in(domain) < idle.in(fabric.domainOf(Fabric.LEAF, chosen))) {
                chosen = group.best(domains.get(domain).nodes().filter(node -> idle.contains(node) && alike.test(node)))
                        .orElse(chosen);
            }
        }
        return idle.isDomainEmpty(chosen)
                ? group.best(group.candidates(scope).filter(node -> !idle.contains(node) && alike.test(node)))
                        .orElse(chosen)
                : chosen;
    }

    /** Memory is left out, since equal machines report slightly different amounts. */
    private boolean isAlike(Shape shape, int node, int other) {
        NodeRow one = capacity.node(node);
        NodeRow two = capacity.node(other);
        return capacity.rank(node, shape) <= capacity.rank(other, shape)
                && one.cpuCapacityMilli() == two.cpuCapacityMilli()
                && one.deviceCount() == two.deviceCount()
                && one.deviceClasses().equals(two.deviceClasses());
    }

    private Choice best(List<DomainRoom> rooms, String level, int tasks, NodeSet own) {
        List<String> outer = fabric.above(level);
        return below(
                0,
                rooms,
                new Search(
                        tasks,
                        DomainRoom.fewest(rooms, tasks),
                        outer,
                        outer.stream().map(above -> domainsOf(above, own)).toList()));
    }

    /** Descends the tree. At each level it keeps one domain if that costs no further inner ones, and otherwise the largest few. */
    private Choice below(int depth, List<DomainRoom> rooms, Search search) {
        if (depth == search.outer().size() || rooms.size() == search.domains()) {
            return ranked(split(rooms, search), search);
        }
        Map<Integer, List<DomainRoom>> parts = new TreeMap<>();
        rooms.forEach(room -> parts.computeIfAbsent(
                        fabric.domainOf(search.outer().get(depth), room.node()), first -> new ArrayList<>())
                .add(room));
        Optional<Choice> inOne = parts.values().stream()
                .filter(part -> suffice(part, search))
                .map(part -> below(depth + 1, part, search))
                .min(Choice.BEST_FIRST);
        if (inOne.isPresent()) {
            return inOne.get();
        }
        List<List<DomainRoom>> largest = parts.entrySet().stream()
                .sorted(Comparator.comparing((Map.Entry<Integer, List<DomainRoom>> part) ->
                                !search.own().get(depth).contains(part.getKey()))
                        .thenComparingLong(part -> -DomainRoom.total(part.getValue())))
                .map(Map.Entry::getValue)
                .toList();
        IntFunction<List<DomainRoom>> first =
                count -> largest.stream().limit(count).flatMap(List::stream).toList();
        int needed = Bisection.first(2, largest.size(), count -> suffice(first.apply(count), search))
                .orElse(largest.size());
        return below(depth + 1, first.apply(needed), search);
    }

    private static boolean suffice(List<DomainRoom> rooms, Search search) {
        return DomainRoom.fewest(rooms, search.tasks()) <= search.domains();
    }

    /** Takes domains that allow equal shares, unless they cost more, more of them are empty, or they leave less room in one piece. */
    private List<DomainShare> split(List<DomainRoom> rooms, Search search) {
        List<DomainShare> tight = DomainShare.evenly(tightest(rooms, search), search.tasks());
        int share = search.tasks() / search.domains();
        if (tight.stream().allMatch(one -> one.room().tasks() >= share)) {
            return tight;
        }
        List<DomainRoom> wide =
                rooms.stream().filter(room -> room.tasks() >= share).toList();
        if (!suffice(wide, search)) {
            return tight;
        }
        List<DomainShare> even = DomainShare.evenly(tightest(wide, search), search.tasks());
        return DomainShare.cost(even).compareTo(DomainShare.cost(tight)) <= 0
                        && countEmpty(even) <= countEmpty(tight)
                        && largestLeft(rooms, even) >= largestLeft(rooms, tight)
                ? even
                : tight;
    }

    private static long largestLeft(List<DomainRoom> rooms, List<DomainShare> shares) {
        Map<Integer, Integer> taken = new TreeMap<>();
        shares.forEach(share -> taken.put(share.room().node(), share.tasks()));
        return rooms.stream()
                .mapToLong(room -> room.free() - taken.getOrDefault(room.node(), 0))
                .max()
                .orElseThrow();
    }

    private long countEmpty(List<DomainShare> shares) {
        return shares.stream()
                .filter(share -> idle.isDomainEmpty(share.room().node()))
                .count();
    }

    /** Begins with the largest domains, and gives up each domain, the most valuable first, if the next largest can replace it. */
    private static List<DomainRoom> tightest(List<DomainRoom> rooms, Search search) {
        if (rooms.size() == search.domains()) {
            return rooms;
        }
        List<DomainRoom> bySize = rooms.stream()
                .sorted(Comparator.comparingLong(room -> -room.tasks()))
                .toList();
        List<TaskCost> costs = bySize.stream()
                .map(room -> room.meanCost(search.tasks() / search.domains()))
                .toList();
        List<Integer> mostValuableFirst = IntStream.range(0, costs.size())
                .boxed()
                .sorted(Comparator.comparing((Integer at) -> costs.get(at))
                        .thenComparingLong(at -> bySize.get(at).free())
                        .thenComparingInt(at -> at)
                        .reversed())
                .toList();
        BitSet givenUp = new BitSet();
        int end = search.domains();
        long surplus = DomainRoom.total(bySize.subList(0, end)) - search.tasks();
        for (int at : mostValuableFirst) {
            int next = givenUp.nextClearBit(end);
            if (at >= end) {
                givenUp.set(at);
            } else if (next < bySize.size()
                    && bySize.get(at).tasks() - bySize.get(next).tasks() <= surplus) {
                surplus -= bySize.get(at).tasks() - bySize.get(next).tasks();
                givenUp.set(at);
                end = next + 1;
            }
        }
        return IntStream.range(0, end)
                .filter(at -> !givenUp.get(at))
                .mapToObj(bySize::get)
                .toList();
    }

    private Choice ranked(List<DomainShare> shares, Search search) {
        List<Long> rank = new ArrayList<>(List.of((long) shares.size()));
        NodeSet domains = DomainShare.domains(shares);
        for (int depth = search.outer().size() - 1; depth >= 0; depth--) {
            Set<Integer> further = domainsOf(search.outer().get(depth), domains);
            further.removeAll(search.own().get(depth));
            rank.add((long) further.size());
        }
        LongSummaryStatistics free =
                shares.stream().mapToLong(share -> share.room().free()).summaryStatistics();
        TaskCost cost = DomainShare.cost(shares);
        rank.addAll(List.of(
                (long) cost.penalty(), (long) cost.bandwidth(), (long) cost.idle(), free.getMax(), free.getSum()));
        return new Choice(shares, rank);
    }

    private Set<Integer> domainsOf(String level, NodeSet nodes) {
        Set<Integer> domains = new TreeSet<>();
        for (int i = 0; i < nodes.size(); i++) {
            domains.add(fabric.domainOf(level, nodes.get(i)));
        }
        return domains;
    }
}
