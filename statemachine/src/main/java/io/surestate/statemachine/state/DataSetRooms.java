package io.surestate.statemachine.state;

import io.surestate.api.v1.DataSetRoom;
import io.surestate.api.v1.DataSetSize;
import io.surestate.api.v1.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Knows from one state which nodes have no room for which data sets. A size that one node has measured counts for all. The state
 * machine uses this, so a change needs a feature level. Immutable.
 *
 * @param caches has what each node can hold, if that is known, without its sizes
 * @param allKnown says whether it has every node
 * @param reports has the sizes for which some node has no room, by their first id
 */
public record DataSetRooms(Map<String, DataSetRoom> caches, boolean allKnown, Map<String, List<Report>> reports) {
    /** Holds a size and the node that has measured it. */
    public record Report(String node, DataSetSize size) {}

    /** A member of a pool that has never started is taken to have the cache of another member. */
    public static DataSetRooms of(ClusterState state) {
        Map<String, DataSetRoom> caches = new TreeMap<>();
        Map<String, DataSetRoom> byPool = new TreeMap<>();
        DataSetRoom smallest = smallest(state);
        Map<String, List<Report>> reports = new TreeMap<>();
        List<NodeEntry> silent = new ArrayList<>();
        for (NodeEntry entry : state.nodes()) {
            Node node = entry.node();
            if (!node.getStatus().hasDataSetRoom()) {
                silent.add(entry);
                continue;
            }
            DataSetRoom room = node.getStatus().getDataSetRoom();
            DataSetRoom cache = room.toBuilder().clearSizes().build();
            caches.put(node.getName(), cache);
            byPool.put(node.getSpec().getPool(), cache);
            for (DataSetSize size : decisive(room, smallest).getSizesList()) {
                reports.computeIfAbsent(size.getIds(0), first -> new ArrayList<>())
                        .add(new Report(node.getName(), size));
            }
        }
        byPool.remove("");
        boolean allKnown = true;
        for (NodeEntry entry : silent) {
            DataSetRoom like = entry.registered()
                    ? null
                    : byPool.get(entry.node().getSpec().getPool());
            if (like == null) {
                allKnown = false;
            } else {
                caches.put(entry.node().getName(), like);
            }
        }
        return new DataSetRooms(caches, allKnown, reports);
    }

    /** Returns what every node can hold that takes data sets at all. */
    public static DataSetRoom smallest(ClusterState state) {
        long bytes = Long.MAX_VALUE;
        long files = Long.MAX_VALUE;
        for (NodeEntry entry : state.nodes()) {
            DataSetRoom room = entry.node().getStatus().getDataSetRoom();
            if (room.getBytes() > 0) {
                bytes = Math.min(bytes, room.getBytes());
                files = Math.min(files, room.getFiles());
            }
        }
        return DataSetRoom.newBuilder().setBytes(bytes).setFiles(files).build();
    }

    /** Returns a node's report without the sizes that keep no job off any node. */
    public static DataSetRoom decisive(DataSetRoom room, DataSetRoom smallest) {
        return room.toBuilder()
                .clearSizes()
                .addAllSizes(room.getSizesList().stream()
                        .filter(size -> size.getIdsCount() > 0 && (size.getRefusals() > 0 || !holds(smallest, size)))
                        .toList())
                .build();
    }

    private static boolean holds(DataSetRoom cache, DataSetSize size) {
        return Math.max(1, size.getBytes()) <= cache.getBytes() && size.getFiles() <= cache.getFiles();
    }

    /** Returns the least that these data sets are known to take together. */
    public DataSetSize sizeOf(List<String> ids) {
        DataSetSize.Builder most = DataSetSize.newBuilder();
        about(ids)
                .map(Report::size)
                .forEach(size -> most.setBytes(Math.max(most.getBytes(), size.getBytes()))
                        .setFiles(Math.max(most.getFiles(), size.getFiles())));
        return most.build();
    }

    /** Returns whether these data sets are known to be too large for every node. */
    public boolean fitNowhere(List<String> ids) {
        DataSetSize size = sizeOf(ids);
        return allKnown && caches.values().stream().noneMatch(cache -> holds(cache, size));
    }

    /** Returns the nodes that are too small for a task's data sets, or have no room for them now. */
    public Set<String> lacking(List<String> ids) {
        Set<String> nodes = new TreeSet<>();
        if (!ids.isEmpty()) {
            DataSetSize size = sizeOf(ids);
            caches.forEach((node, cache) -> {
                if (!holds(cache, size)) {
                    nodes.add(node);
                }
            });
            about(ids).filter(report -> report.size().getRefusals() > 0).forEach(report -> nodes.add(report.node()));
        }
        return nodes;
    }

    private Stream<Report> about(List<String> ids) {
        return ids.stream()
                .flatMap(id -> reports.getOrDefault(id, List.of()).stream())
                .filter(report -> ids.containsAll(report.size().getIdsList()));
    }
}
