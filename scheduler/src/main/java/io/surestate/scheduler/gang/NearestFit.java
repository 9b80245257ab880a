package io.surestate.scheduler.gang;

import io.surestate.api.Words;
import io.surestate.api.v1.DeviceKind;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.DeviceClass;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.Extent;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.capacity.TaskFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the node closest to fitting one more task, for pending reasons.
 *
 * @param scope has the nodes that are not reserved for others
 */
record NearestFit(ClusterCapacity capacity, NodeSet scope) {
    private static final int NAMED_MAX = 5;

    /** Returns the rows that have any capacity. Those of unschedulable nodes have none. */
    private Stream<NodeRow> rows(NodeSet nodes) {
        return nodes.stream().mapToObj(capacity::node).filter(NodeRow::hasAnything);
    }

    private Stream<NodeRow> rows() {
        return rows(NodeSet.range(0, capacity.size()));
    }

    boolean anythingIn(NodeSet nodes) {
        return rows(nodes).findAny().isPresent();
    }

    /** Describes the smallest change by which one of these nodes would take one more task. */
    String next(Shape shape, NodeSet nodes) {
        return next(shape, nodes, row -> Shortage.ofNext(row, shape));
    }

    /** Describes that change when the nodes are already filled, so that none takes another task. */
    String nextAsItIs(Shape shape, NodeSet nodes) {
        return next(shape, nodes, row -> Shortage.ofOne(row, shape));
    }

    private String next(Shape shape, NodeSet nodes, Function<NodeRow, Shortage> missing) {
        List<TaskFilter> fixed = staticFilters(shape).toList();
        List<NodeRow> there = new ArrayList<>();
        List<NodeRow> able = new ArrayList<>();
        for (int at = 0; at < nodes.size(); at++) {
            NodeRow row = capacity.node(nodes.get(at));
            if (row.hasAnything()
                    && TaskFilter.allAllow(fixed, row)
                    && (shape.devices().isEmpty() || row.deviceCount() > 0)) {
                if (couldHold(row, shape)) {
                    able.add(row);
                } else if (hasVendors(row, shape)) {
                    there.add(row);
                }
            }
        }
        List<TaskFilter> filters = shape.others().filters();
        for (TaskFilter filter : filters) {
            // A task that takes its whole node leaves none for the next.
            if (!able.isEmpty()
                    && (filter.extent() != Extent.REQUEST || able.stream().noneMatch(filter::allows))) {
                return filter.reason();
            }
        }
        List<NodeRow> candidates = able.isEmpty() ? there : busyIfAny(able, filters);
        Shortage nearest = null;
        for (NodeRow row : candidates) {
            Shortage shortage = missing.apply(row);
            nearest = nearest == null || shortage.compareTo(nearest) < 0 ? shortage : nearest;
        }
        if (nearest != null) {
            return "the next would start with " + nearest.describe();
        }
        boolean keptOff =
                rows(NodeSet.range(0, capacity.size()).without(scope)).anyMatch(row -> TaskFilter.allAllow(fixed, row));
        return keptOff ? "no further node is left for it" : "no further node that it may use is ready";
    }

    /** Returns the allowed nodes that are busy, or else the idle ones, on which nothing more can become free. */
    private static List<NodeRow> busyIfAny(List<NodeRow> rows, List<TaskFilter> filters) {
        List<NodeRow> allowed =
                rows.stream().filter(row -> TaskFilter.allAllow(filters, row)).toList();
        List<NodeRow> busy = allowed.stream().filter(row -> !row.isIdle()).toList();
        return busy.isEmpty() ? allowed : busy;
    }

    /** Returns whether the node could fit one task if it were empty, ignoring consumables. It runs for every node, and so uses no stream. */
    private static boolean couldHold(NodeRow row, Shape shape) {
        if (row.cpuCapacityMilli() < shape.cpuMilli() || row.memoryCapacityBytes() < shape.memoryBytes()) {
            return false;
        }
        for (DeviceRequirement request : shape.devices()) {
            if (accepted(row, List.of(request)) < request.count()) {
                return false;
            }
        }
        return shape.devices().size() < 2 || accepted(row, shape.devices()) >= shape.deviceCount();
    }

    /** No number of further devices helps on a node of another vendor. */
    private static boolean hasVendors(NodeRow row, Shape shape) {
        for (DeviceRequirement request : shape.devices()) {
            if (!request.vendor().isEmpty()
                    && row.deviceClasses().stream().map(DeviceClass::vendor).noneMatch(request.vendor()::equals)) {
                return false;
            }
        }
        return true;
    }

    /** Counts the devices that any of the requests accepts. */
    private static int accepted(NodeRow row, List<DeviceRequirement> requests) {
        int devices = 0;
        for (int position = 0; position < row.deviceCount(); position++) {
            boolean accepted = false;
            for (DeviceRequirement request : requests) {
                accepted |= request.accepts(row.deviceClass(position));
            }
            devices += accepted ? 1 : 0;
        }
        return devices;
    }

    private static Stream<TaskFilter> staticFilters(Shape shape) {
        return shape.others().filters().stream().filter(TaskFilter::isStatic);
    }

    /** Returns a filter that no node passes, even when it is empty. */
    Optional<TaskFilter> excludingAll(Shape shape) {
        return staticFilters(shape)
                .filter(filter -> rows().noneMatch(filter::allows))
                .findFirst();
    }

    /** Returns whether any device, free or not, matches the request. */
    boolean serves(DeviceRequirement request) {
        return rows().anyMatch(row -> row.deviceClasses().stream().anyMatch(request::accepts));
    }

    /** Names some of the device models of one kind. */
    String devicesOf(DeviceKind kind) {
        List<String> models = rows().flatMap(row -> row.deviceClasses().stream())
                .filter(type -> type.kind() == kind)
                .map(NearestFit::words)
                .distinct()
                .sorted()
                .toList();
        if (models.isEmpty()) {
            return "no " + Words.kind(kind) + "s";
        }
        return String.join(", ", models.subList(0, Math.min(NAMED_MAX, models.size())))
                + (models.size() > NAMED_MAX ? " and others" : "");
    }

    private static String words(DeviceClass type) {
        return Stream.of(
                        type.vendor(),
                        type.model(),
                        type.partition(),
                        type.capabilities().isEmpty() ? "" : type.capabilities().toString())
                .filter(word -> !word.isEmpty())
                .reduce((one, other) -> one + " " + other)
                .orElse("some without a name");
    }

    long inService(NodeSet nodes) {
        return rows(nodes).count();
    }
}
