package io.surestate.scheduler.gang;

import io.surestate.api.field.Spreads;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.Shape;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * A placement request for a group of identical tasks. Immutable.
 *
 * @param count the number of tasks, at least 1
 * @param fewest the fewest tasks with which it starts, from 1 to the count
 * @param spares best-effort spares, per slice in a sliced group
 * @param topology already validated: levels are named, and slices divide count and minimum
 */
public record GroupRequest(String name, Shape shape, int count, int fewest, int spares, Topology topology) {
    /** Creates a request for all of the group's tasks or none. */
    public GroupRequest(String name, Shape shape, int count, Topology topology) {
        this(name, shape, count, count, 0, topology);
    }

    GroupRequest withCount(int tasks) {
        return new GroupRequest(name, shape, tasks, Math.min(fewest, tasks), 0, topology);
    }

    /** Returns the most tasks on one node, if the group has slices and such a limit. */
    OptionalInt slicedTasksPerNode() {
        return topology.getSliceTasks() > 0 ? Spreads.perNodeMax(topology) : OptionalInt.empty();
    }

    /** Returns the number of tasks that go together: those of a slice, or else all. */
    int slice() {
        return topology.getSliceTasks() == 0 ? count : topology.getSliceTasks();
    }

    /** Returns the number of tasks and spares to place. */
    int places() {
        return Math.toIntExact(count + (long) spares * (count / slice()));
    }

    /** Returns the number of tasks by which the group grows or shrinks at a time. */
    int step() {
        return Math.max(1, topology.getSliceTasks());
    }

    /** Returns whether free nodes are of use to tasks with these constraints only if they share a domain. */
    public static boolean requiresDomain(Topology topology) {
        return topology.getSliceTasks() > 1
                || !topology.getWithin().isEmpty()
                || (topology.getRequired() && !topology.getPack().isEmpty());
    }

    /** Returns the levels of which one domain must hold all tasks with these constraints. */
    public static Stream<String> requiredLevels(Topology topology) {
        return Stream.of(topology.getRequired() ? topology.getPack() : "", topology.getWithin())
                .filter(level -> !level.isEmpty())
                .distinct();
    }
}
