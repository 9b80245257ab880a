package io.surestate.scheduler.policy;

import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.DeviceChoice;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.Shape;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives each independent part of the cluster a {@link SurestatePolicy} of its own, so that no node keeps room for the tasks of another
 * part. The nodes that one observed task could use are in one part. A task that could use several parts joins them for good, and the
 * most trained of them keeps what it has learned. Not thread-safe.
 */
final class PolicyPerPart implements Policy {
    /** With so many parts, further nodes join the oldest. */
    static final int PARTS_MAX = 64;

    private static final int CONSTRAINTS_MAX = 1_024;

    private final ClusterCapacity capacity;
    private final SizePrices.Perturbations perturbations;
    private final Part untrained;
    private final Set<Part> parts = new LinkedHashSet<>();
    private final Map<String, Part> byNode = new LinkedHashMap<>();

    /** Caches the part that has all nodes of some constraints. Nodes change, so each training of a part drops its entries. */
    private final Map<NodeConstraints, Part> byConstraints = new LinkedHashMap<>();

    /** These two spare the search for the part, since a ranking scores one shape on many nodes. */
    private @Nullable Shape lastShape;

    private Part lastPart;
    private long trainingCount;

    private final class Part {
        final Policy policy = new SurestatePolicy(() -> nodes(node -> equals(byNode.get(node.name()))), perturbations);
    }

    PolicyPerPart(ClusterCapacity capacity, RandomGenerator random) {
        this.capacity = capacity;
        this.perturbations = new SizePrices.Perturbations(random);
        this.untrained = new Part();
        this.lastPart = untrained;
    }

    @Override
    public long trainingCount() {
        return trainingCount;
    }

    int partCount() {
        return parts.size();
    }

    @Override
    public double score(Shape shape, NodeRow node, DeviceChoice choice) {
        if (!Objects.equals(shape, lastShape)) {
            NodeConstraints constraints = NodeConstraints.of(shape);
            lastPart = Objects.requireNonNullElseGet(
                    byConstraints.get(constraints), () -> mostTrained(partsOf(nodes(constraints::allows))));
        }
        lastShape = shape;
        return lastPart.policy.score(shape, node, choice);
    }

    @Override
    public void observe(Shape shape) {
        NodeConstraints constraints = NodeConstraints.of(shape);
        Part part = byConstraints.get(constraints);
        if (part == null) {
            List<NodeRow> nodes = nodes(constraints::allows);
            if (nodes.isEmpty()) {
                return;
            }
            part = join(nodes);
        }
        long before = part.policy.trainingCount();
        part.policy.observe(shape);
        if (part.policy.trainingCount() != before) {
            invalidate(part);
        }
        if (byConstraints.size() >= CONSTRAINTS_MAX) {
            byConstraints.clear();
        }
        byConstraints.put(constraints, part);
    }

    /** Makes one part of these nodes and of all parts that have any of them. */
    private Part join(List<NodeRow> nodes) {
        List<Part> met = partsOf(nodes);
        Part joined = met.isEmpty() ? open() : mostTrained(met);
        if (met.size() > 1) {
            byNode.replaceAll((node, part) -> met.contains(part) ? joined : part);
            parts.removeIf(part -> met.contains(part) && !part.equals(joined));
        }
        int known = byNode.size();
        nodes.forEach(node -> byNode.put(node.name(), joined));
        if (met.size() > 1 || byNode.size() > known) {
            met.forEach(this::invalidate);
            invalidate(joined);
        }
        return joined;
    }

    private Part open() {
        Part part = parts.size() < PARTS_MAX ? new Part() : parts.iterator().next();
        parts.add(part);
        return part;
    }

    private void invalidate(Part changed) {
        trainingCount++;
        lastShape = null;
        byConstraints.values().removeIf(changed::equals);
    }

    private Part mostTrained(List<Part> some) {
        return some.stream()
                .max(Comparator.comparingLong(part -> part.policy.trainingCount()))
                .orElse(untrained);
    }

    private List<Part> partsOf(List<NodeRow> nodes) {
        return nodes.stream()
                .map(node -> byNode.get(node.name()))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private List<NodeRow> nodes(Predicate<NodeRow> wanted) {
        return IntStream.range(0, capacity.size())
                .mapToObj(capacity::node)
                .filter(wanted)
                .toList();
    }
}
