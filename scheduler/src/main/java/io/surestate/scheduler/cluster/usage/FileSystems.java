package io.surestate.scheduler.cluster.usage;

import io.surestate.api.task.CheckpointLocations;
import io.surestate.api.task.CheckpointSources;
import io.surestate.api.task.DataSets;
import io.surestate.api.task.TaskPaths;
import io.surestate.api.v1.CheckpointLocation;
import io.surestate.api.v1.CheckpointPolicy;
import io.surestate.api.v1.DataSetSize;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.filter.DataSetFilter;
import io.surestate.scheduler.filter.FileSystemFilter;
import io.surestate.scheduler.filter.FileSystemFilter.Needs;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DataSetRooms;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Knows from one state on which nodes in service each path hangs, which nodes share their {@code checkpointDir}, and which have no room
 * for data sets. Not thread-safe.
 */
public final class FileSystems {
    private static final int ROOM_FILTERS_MAX = 1_024;

    private final Map<String, Set<String>> nodesByPath = new TreeMap<>();
    private final Map<Needs, FileSystemFilter> filters = new LinkedHashMap<>();

    /** Holds the most nodes that share their {@code checkpointDir}, or none if no two nodes differ in it. */
    private final List<String> mostSharing;

    private final Optional<CheckpointLocation> mostShared;

    private final DataSetRooms rooms;
    private final boolean someTakeNoDataSets;
    private final Map<List<DataSetFilter.Need>, DataSetFilter> roomFilters = new LinkedHashMap<>();

    public FileSystems(ClusterState state) {
        this.rooms = DataSetRooms.of(state);
        this.someTakeNoDataSets = rooms.caches().values().stream().anyMatch(cache -> cache.getBytes() == 0);
        Map<Long, List<String>> nodesByDirectory = new LinkedHashMap<>();
        for (NodeEntry entry : state.nodes()) {
            String name = entry.node().getName();
            if (entry.schedulable()) {
                TaskPaths.hung(entry.node().getStatus())
                        .forEach(path -> nodesByPath
                                .computeIfAbsent(path, first -> new TreeSet<>())
                                .add(name));
            }
            long directory = entry.node().getSpec().getCheckpointDirId();
            if (directory != 0) {
                nodesByDirectory
                        .computeIfAbsent(directory, first -> new ArrayList<>())
                        .add(name);
            }
        }
        Optional<Map.Entry<Long, List<String>>> largest = nodesByDirectory.entrySet().stream()
                .max(Comparator.comparingInt(directory -> directory.getValue().size()))
                .filter(any -> nodesByDirectory.size() > 1);
        this.mostSharing = largest.map(Map.Entry::getValue).orElse(List.of());
        this.mostShared = largest.map(directory -> CheckpointLocation.newBuilder()
                .setId(directory.getKey())
                .setNode(directory.getValue().get(0))
                .build());
    }

    /** Returns whether {@link #neededBy} has the same result for every job. */
    public boolean givesSameNeedsAs(FileSystems other) {
        return nodesByPath.keySet().equals(other.nodesByPath.keySet())
                && mostShared.equals(other.mostShared)
                && ((hasRoomForAll() && other.hasRoomForAll()) || rooms.equals(other.rooms));
    }

    private boolean hasRoomForAll() {
        return rooms.reports().isEmpty() && !someTakeNoDataSets;
    }

    /** Returns whether the job's tasks must share a {@code checkpointDir}, and each of several nodes has its own. */
    public boolean noneSharesFor(JobSpec spec) {
        return mostSharing.size() == 1 && needsSharedDirectory(spec);
    }

    /** Returns what the job needs that some node lacks. A gang without checkpoints so far takes the directory that most nodes share. */
    public Needs neededBy(Job job) {
        Optional<CheckpointLocation> checkpoints = CheckpointLocations.of(job)
                .filter(this::excludesNodes)
                .or(() -> ofDataSets(job.getSpec()))
                .or(() -> mostShared.filter(any -> needsSharedDirectory(job.getSpec())));
        List<DataSetFilter.Need> dataSets = dataSets(job);
        return nodesByPath.isEmpty() && checkpoints.isEmpty() && dataSets.isEmpty()
                ? Needs.NONE
                : new Needs(hungPaths(job.getSpec()), checkpoints, dataSets);
    }

    private boolean excludesNodes(CheckpointLocation location) {
        return location.getLocal() || mostShared.isPresent();
    }

    /** Returns where those of its data sets lie that are checkpoints. A node's own disk is the narrower place. */
    private Optional<CheckpointLocation> ofDataSets(JobSpec spec) {
        return CheckpointSources.ofDataSets(spec)
                .flatMap(source -> CheckpointSources.location(source).stream())
                .filter(this::excludesNodes)
                .max(Comparator.comparing(CheckpointLocation::getLocal));
    }

    private List<DataSetFilter.Need> dataSets(Job job) {
        if (hasRoomForAll() || !DataSets.areUsedBy(job.getSpec())) {
            return List.of();
        }
        List<DataSetFilter.Need> needs = job.getSpec().getGroupsList().stream()
                .map(group -> new DataSetFilter.Need(group.getName(), DataSets.idsOf(job, group)))
                .toList();
        return roomFilter(needs).isActive() ? needs : List.of();
    }

    private DataSetFilter roomFilter(List<DataSetFilter.Need> needs) {
        if (roomFilters.size() >= ROOM_FILTERS_MAX) {
            roomFilters.clear();
        }
        return roomFilters.computeIfAbsent(needs, this::newRoomFilter);
    }

    /** Data sets that fit nowhere exclude no node. A node then measures them again, and the job fails if they are still too large. */
    private DataSetFilter newRoomFilter(List<DataSetFilter.Need> needs) {
        if (needs.isEmpty() || needs.stream().anyMatch(need -> !need.ids().isEmpty() && rooms.fitNowhere(need.ids()))) {
            return DataSetFilter.NONE;
        }
        Map<String, Set<String>> byGroup = new TreeMap<>();
        Set<String> ofAny = new TreeSet<>();
        DataSetSize largest = DataSetSize.getDefaultInstance();
        for (DataSetFilter.Need need : needs) {
            Set<String> lacking = rooms.lacking(need.ids());
            byGroup.put(need.group(), lacking);
            ofAny.addAll(lacking);
            DataSetSize size = rooms.sizeOf(need.ids());
            largest = size.getBytes() > largest.getBytes() ? size : largest;
        }
        Set<String> ofAll = new TreeSet<>(ofAny);
        byGroup.values().forEach(ofAll::retainAll);
        Map<String, List<String>> selectors = new TreeMap<>();
        byGroup.forEach((group, lacking) -> {
            if (lacking.size() > ofAll.size()) {
                selectors.put(
                        group,
                        lacking.stream()
                                .filter(node -> !ofAll.contains(node))
                                .map(node -> "name!=" + node)
                                .toList());
            }
        });
        return ofAny.isEmpty() ? DataSetFilter.NONE : new DataSetFilter(ofAll, selectors, ofAny.size(), largest);
    }

    /** Any task of a gang may get any of its nodes in the next attempt. */
    private static boolean needsSharedDirectory(JobSpec spec) {
        return spec.hasCheckpoint()
                && spec.getCheckpoint().getWhere().isEmpty()
                && spec.getGroupsList().stream()
                                .mapToInt(group -> group.getCount() + group.getSpares())
                                .sum()
                        > 1;
    }

    private List<String> hungPaths(JobSpec spec) {
        Optional<CheckpointPolicy> checkpoint =
                spec.hasCheckpoint() ? Optional.of(spec.getCheckpoint()) : Optional.empty();
        List<String> named = spec.getGroupsList().stream()
                .flatMap(group -> TaskPaths.of(group, checkpoint).stream())
                .toList();
        return nodesByPath.keySet().stream()
                .filter(hung -> named.stream().anyMatch(path -> TaskPaths.isWithin(path, hung)))
                .toList();
    }

    public FileSystemFilter filterFor(Job job) {
        return filterFor(neededBy(job));
    }

    public FileSystemFilter filterFor(Needs needed) {
        return needed.isEmpty()
                ? FileSystemFilter.NONE
                : filters.computeIfAbsent(needed, first -> {
                    Set<String> nodes = new TreeSet<>();
                    needed.hungPaths().forEach(path -> nodes.addAll(nodesByPath.getOrDefault(path, Set.of())));
                    return new FileSystemFilter(needed, nodes, roomFilter(needed.dataSets()));
                });
    }
}
