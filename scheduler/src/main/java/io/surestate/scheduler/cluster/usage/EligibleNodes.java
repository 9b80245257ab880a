package io.surestate.scheduler.cluster.usage;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.capacity.TaskFilter;
import io.surestate.scheduler.filter.NodeFilters;
import io.surestate.scheduler.gang.TaskCapacity;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds the nodes that a request could ever use, given its partition, pool, node selector and devices. Jobs whose sets share no node are
 * in independent parts of the cluster. A node keeps its bit for good, equal sets are one instance, and callers must not change them.
 * Not thread-safe.
 */
public final class EligibleNodes {
    private static final int ANSWERS_MAX = 4_096;

    private final Map<String, Integer> bits = new LinkedHashMap<>();
    private final Map<TaskGroup, BitSet> answers = new LinkedHashMap<>();
    private final Map<BitSet, BitSet> instances = new LinkedHashMap<>();
    private Map<String, Empty> nodes = Collections.emptyMap();

    private record Empty(int bit, Object version, NodeRow row) {}

    /** Takes the nodes of this state, and forgets all answers. */
    EligibleNodes show(ClusterState state) {
        Map<String, Empty> next = new LinkedHashMap<>();

        for (NodeOffer offer : PlacementViews.empty(state).nodes()) {
            Empty known = nodes.get(offer.name());
            if (known == null || !known.version().equals(offer.version())) {

                known = new Empty(
                        bits.computeIfAbsent(offer.name(), first -> bits.size()),
                        offer.version(),
                        offer.row().get());
            }
            next.put(offer.name(), known);
        }
        forget();
        nodes = next;
        return this;
    }

    private void forget() {
        answers.clear();
        instances.clear();
    }

    /** Returns the nodes that could hold a task of one of these alternatives. */
    public BitSet of(List<JobSpec> variants) {
        if (answers.size() + instances.size() >= ANSWERS_MAX) {
            forget();
        }
        BitSet all = new BitSet();
        for (JobSpec variant : variants) {
            variant.getGroupsList().forEach(group -> all.or(answers.computeIfAbsent(constraints(group), this::find)));
        }
        return instances.computeIfAbsent(all, first -> first);
    }

    /** Cores and memory are left out, since their amounts differ from job to job and rarely divide a cluster. */
    private static TaskGroup constraints(TaskGroup group) {
        TaskGroup.Builder constraints = TaskGroup.newBuilder();
        NodeFilters.of(group).stream().filter(TaskFilter::isStatic).forEach(filter -> filter.addTo(constraints));
        constraints.getResourcesBuilder().addAllDevices(group.getResources().getDevicesList());
        return constraints.build();
    }

    private BitSet find(TaskGroup group) {
        Shape shape = Shape.of(
                group.getResources(),
                NodeFilters.of(group).stream().filter(TaskFilter::isStatic).toList(),
                ClusterConsumables.NONE);
        BitSet found = new BitSet();
        nodes.values().stream()
                .filter(node -> TaskCapacity.on(node.row(), shape) > 0)
                .forEach(node -> found.set(node.bit()));
        return found;
    }

    /** Returns a test of whether the set has a node. */
    public Predicate<String> contains(BitSet set) {
        return set.cardinality() == nodes.size() ? any -> true : name -> set.get(bits.getOrDefault(name, bits.size()));
    }
}
