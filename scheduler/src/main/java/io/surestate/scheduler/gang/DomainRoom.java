package io.surestate.scheduler.gang;

import io.surestate.scheduler.capacity.NodeSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * What one domain offers to the tasks of one group. Immutable.
 *
 * @param nodes its nodes that may take a task, of which there is at least one
 * @param tasks an upper bound on the tasks that fit, in whole slices
 * @param free how many tasks would fit without slices and without a limit per node, which measures how tight the fit is
 * @param step the tasks of a slice, or else those that fill a node
 * @param tasksByCost how many tasks fit at each cost of a single one
 */
record DomainRoom(NodeSet nodes, long tasks, long free, int step, SortedMap<TaskCost, Long> tasksByCost) {

    /** Returns the cost of this many tasks on the cheapest nodes. */
    TaskCost cost(long count) {
        TaskCost sum = TaskCost.NONE;
        long rest = count;
        for (Map.Entry<TaskCost, Long> nodesAlike : tasksByCost.entrySet()) {
            long taken = Math.min(rest, nodesAlike.getValue());
            sum = taken == 0 ? sum : sum.plus(nodesAlike.getKey().times(taken));
            rest -= taken;
        }
        return sum;
    }

    /** Returns the mean cost of this many tasks, or of all that fit if those are fewer. */
    TaskCost meanCost(long count) {
        long taken = Math.min(count, tasks);
        return cost(taken).sharedBy(taken);
    }

    /** Returns the cost of the task that follows this many. */
    TaskCost costAfter(long count) {
        long rest = count;
        for (Map.Entry<TaskCost, Long> nodesAlike : tasksByCost.entrySet()) {
            rest -= nodesAlike.getValue();
            if (rest < 0) {
                return nodesAlike.getKey();
            }
        }
        return TaskCost.NONE;
    }

    /** Returns one of its nodes, which identifies the domain and those above it. */
    int node() {
        return nodes.get(0);
    }

    DomainRoom withTasks(long count) {
        return new DomainRoom(nodes, count, free, step, tasksByCost);
    }

    static long total(List<DomainRoom> rooms) {
        return rooms.stream().mapToLong(DomainRoom::tasks).sum();
    }

    static List<DomainRoom> largestFirst(List<DomainRoom> rooms) {
        return rooms.stream()
                .sorted(Comparator.comparingLong(room -> -room.free()))
                .toList();
    }

    /** Counts the fewest of these domains that hold the tasks, or returns {@link Integer#MAX_VALUE} if all do not. */
    static int fewest(List<DomainRoom> rooms, long count) {
        long[] sizes = rooms.stream().mapToLong(DomainRoom::tasks).sorted().toArray();
        long rest = count;
        int taken = 0;
        while (rest > 0 && taken < sizes.length) {
            taken++;
            rest -= sizes[sizes.length - taken];
        }
        return rest > 0 ? Integer.MAX_VALUE : taken;
    }
}
