package io.surestate.scheduler.filter;

import io.surestate.api.Words;
import io.surestate.api.task.CheckpointLocations;
import io.surestate.api.v1.CheckpointLocation;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.NodeRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A job stays off the nodes on which a path hangs that it needs, off those that do not see its checkpoints, and off those without room
 * for its data sets.
 *
 * @param hung has the nodes on which one of the paths hangs
 */
public record FileSystemFilter(Needs needs, Set<String> hung, DataSetFilter room) implements NodeFilter {
    public static final FileSystemFilter NONE = new FileSystemFilter(Needs.NONE, Set.of(), DataSetFilter.NONE);

    /**
     * Holds what a job needs of file systems that not every node has.
     *
     * @param hungPaths are those of its paths that hang on some node
     * @param dataSets has each of its groups if some node has no room for one, and else none
     */
    public record Needs(
            List<String> hungPaths, Optional<CheckpointLocation> checkpoints, List<DataSetFilter.Need> dataSets) {
        public static final Needs NONE = new Needs(List.of(), Optional.empty(), List.of());

        public boolean isEmpty() {
            return hungPaths.isEmpty() && checkpoints.isEmpty() && dataSets.isEmpty();
        }
    }

    /** Returns the filter if it may exclude a node. */
    public Optional<NodeFilter> ifActive() {
        return hung.isEmpty() && needs.checkpoints().isEmpty() && !room.isActive()
                ? Optional.empty()
                : Optional.of(this);
    }

    @Override
    public String name() {
        return "fileSystem";
    }

    @Override
    public boolean allows(NodeRow node) {
        return !hung.contains(node.name())
                && seesCheckpoints(node)
                && !room.ofAll().contains(node.name());
    }

    private boolean seesCheckpoints(NodeRow node) {
        return needs.checkpoints().isEmpty()
                || CheckpointLocations.isSeenBy(needs.checkpoints().get(), node.name(), node.spec());
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> all) {
        List<Exclusion> exclusions = new ArrayList<>();
        if (!hung.isEmpty()) {
            exclusions.add(new Exclusion("able to reach " + String.join(", ", needs.hungPaths()), hung.size()));
        }
        needs.checkpoints()
                .ifPresent(location -> exclusions.add(new Exclusion(
                        "sharing the checkpoint directory of node " + location.getNode(), (int) all.stream()
                                .filter(node -> !seesCheckpoints(node))
                                .count())));
        if (room.isActive()) {
            exclusions.add(new Exclusion("with room for its data sets", room.nodes()));
        }
        return exclusions;
    }

    @Override
    public String reason() {
        List<String> reasons = new ArrayList<>();
        if (!hung.isEmpty()) {
            reasons.add("the file system of " + String.join(", ", needs.hungPaths())
                    + " does not answer, or is not mounted, on " + Words.counted(hung.size(), "node"));
        }
        needs.checkpoints()
                .ifPresent(location -> reasons.add(
                        location.getLocal()
                                ? "its checkpoints are on the disk of node " + location.getNode()
                                        + " (ssctl job requeue --from-step 0 starts it over elsewhere)"
                                : "it needs nodes that share the checkpoint directory of node " + location.getNode()));
        if (room.isActive()) {
            reasons.add(room.reason());
        }
        return String.join(", and ", reasons);
    }
}
