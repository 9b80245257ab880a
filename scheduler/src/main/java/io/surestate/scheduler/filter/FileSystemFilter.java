package io.surestate.scheduler.filter;

import io.surestate.api.Words;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.NodeRow;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A job stays off the nodes on which a path hangs that it needs.
 *
 * @param paths are those that the job needs, and that hang on any of the nodes
 */
public record FileSystemFilter(List<String> paths, Set<String> nodes) implements NodeFilter {
    public static final FileSystemFilter NONE = new FileSystemFilter(List.of(), Set.of());

    /** Returns the filter if it excludes a node. */
    public Optional<NodeFilter> ifActive() {
        return nodes.isEmpty() ? Optional.empty() : Optional.of(this);
    }

    @Override
    public String name() {
        return "fileSystem";
    }

    @Override
    public boolean allows(NodeRow node) {
        return !nodes.contains(node.name());
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> all) {
        return List.of(new Exclusion("able to reach " + String.join(", ", paths), nodes.size()));
    }

    @Override
    public String reason() {
        return "the file system of " + String.join(", ", paths) + " does not answer on "
                + Words.counted(nodes.size(), "node");
    }
}
