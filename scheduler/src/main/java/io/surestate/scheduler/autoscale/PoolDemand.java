package io.surestate.scheduler.autoscale;

import io.surestate.api.NodePools;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.view.DomainViews;
import io.surestate.statemachine.pool.BootHistory;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.pool.NodeSize;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Judges which jobs a pool could serve at all. It looks only at single tasks, and so may overestimate. Single use. */
final class PoolDemand {
    private final PoolView pool;
    private final BootHistory history;
    private final Optional<NodeEntry> sample;
    private final boolean lacksRating;
    private final ExpectedNodes expected;
    /** Holds one member of each declared size, and is filled on first use. */
    private final Map<NodeSize, NodeEntry> declared = new TreeMap<>();

    PoolDemand(PoolView pool, ExpectedNodes expected, DomainViews domains) {
        this.pool = pool;
        this.history = expected.history(pool.name());
        this.sample = pool.sample();
        this.lacksRating = history.booted().isEmpty()
                && sample.filter(entry -> domains.lacksRating(entry.node().getName()))
                        .isPresent();
        this.expected = expected;
    }

    PoolView pool() {
        return pool;
    }

    BootHistory history() {
        return history;
    }

    /** Returns whether a node of the pool could hold a task of the job. */
    boolean couldServe(JobSpec job) {
        return job.getGroupsList().stream()
                .filter(group -> NodePools.admits(group, pool.name()))
                .map(PoolDemand::amounts)
                .anyMatch(group -> pool.hardware().isEmpty()
                        || declared().stream()
                                .anyMatch(
                                        node -> NodeChecks.lacking(node, group).isEmpty()));
    }

    private Collection<NodeEntry> declared() {
        if (declared.isEmpty()) {
            pool.members().stream()
                    .map(expected::declared)
                    .forEach(entry ->
                            declared.putIfAbsent(NodeSize.of(entry.node().getSpec()), entry));
        }
        return declared.values();
    }

    /** Keeps only the amounts that the group requests, since nodes of one size can differ in everything else. */
    static TaskGroup amounts(TaskGroup group) {
        return TaskGroup.newBuilder()
                .setResources(group.getResources().toBuilder()
                        .clearPooledMemoryBytes()
                        .clearPooledStorageBytes()
                        .clearSharedVolume())
                .build();
    }

    /** Returns whether a first node has to boot to show if the job could run. */
    boolean needsFirstBoot(JobSpec job) {
        return history.booted().isEmpty()
                && sample.filter(entry -> lacksRating
                                || history.needsFirstBoot(job, entry.node().getSpec()))
                        .isPresent()
                && couldServe(job);
    }
}
