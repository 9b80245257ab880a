package io.surestate.scheduler.cluster.usage;

import io.surestate.api.task.TaskPaths;
import io.surestate.api.v1.CheckpointPolicy;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.filter.FileSystemFilter;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Knows on which nodes in service each path hangs, by the conditions of one state. Not thread-safe. */
public final class HungPaths {
    private final Map<String, Set<String>> nodesByPath = new TreeMap<>();
    private final Map<List<String>, FileSystemFilter> filters = new LinkedHashMap<>();

    public HungPaths(ClusterState state) {
        for (NodeEntry entry : state.nodes()) {
            if (entry.schedulable()) {
                TaskPaths.hung(entry.node().getStatus())
                        .forEach(path -> nodesByPath
                                .computeIfAbsent(path, first -> new TreeSet<>())
                                .add(entry.node().getName()));
            }
        }
    }

    public Set<String> paths() {
        return nodesByPath.keySet();
    }

    /** Returns the hung paths that any task of the job needs. */
    public List<String> neededBy(Job job) {
        if (nodesByPath.isEmpty()) {
            return List.of();
        }
        JobSpec spec = job.getSpec();
        Optional<CheckpointPolicy> checkpoint =
                spec.hasCheckpoint() ? Optional.of(spec.getCheckpoint()) : Optional.empty();
        List<String> named = spec.getGroupsList().stream()
                .flatMap(group -> TaskPaths.of(group, checkpoint).stream())
                .toList();
        return paths().stream()
                .filter(hung -> named.stream().anyMatch(path -> TaskPaths.isWithin(path, hung)))
                .toList();
    }

    public FileSystemFilter filterFor(Job job) {
        return filterFor(neededBy(job));
    }

    public FileSystemFilter filterFor(List<String> needed) {
        return needed.isEmpty()
                ? FileSystemFilter.NONE
                : filters.computeIfAbsent(needed, paths -> {
                    Set<String> nodes = new TreeSet<>();
                    paths.forEach(path -> nodes.addAll(nodesByPath.getOrDefault(path, Set.of())));
                    return new FileSystemFilter(paths, nodes);
                });
    }
}
