package io.surestate.scheduler.capacity;

import io.surestate.api.Names;
import io.surestate.api.v1.NumaNode;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The ids of a node's cores in ascending order, with their NUMA nodes. Nodes of one model share an instance. Immutable. */
public final class CoreLayout {
    private static final int SHARED_MAX = 256;
    private static final Map<List<NumaNode>, CoreLayout> SHARED = new ConcurrentHashMap<>();

    final int[] ids;

    /** Holds the NUMA node of each core, or -1 if it is unknown. */
    final int[] numaNodes;

    final int[] distinctNumaNodes;

    /** Takes pairs of an id and a NUMA node, in any order. */
    CoreLayout(List<int[]> cores) {
        List<int[]> sorted =
                cores.stream().sorted(Comparator.comparingInt(core -> core[0])).toList();
        ids = sorted.stream().mapToInt(core -> core[0]).toArray();
        numaNodes = sorted.stream().mapToInt(core -> core[1]).toArray();
        distinctNumaNodes = Arrays.stream(numaNodes).sorted().distinct().toArray();
        for (int i = 1; i < ids.length; i++) {
            if (ids[i] == ids[i - 1]) {
                throw new IllegalArgumentException(Names.message("core", Integer.toString(ids[i]), "ascending ids"));
            }
        }
    }

    /** Returns the layout of a node. Rows are built for every probe of a reservation, and most of a row is its cores. */
    public static CoreLayout of(List<NumaNode> numaNodes) {
        CoreLayout known = SHARED.get(numaNodes);
        if (known != null) {
            return known;
        }
        if (SHARED.size() >= SHARED_MAX) {
            SHARED.clear();
        }
        return SHARED.computeIfAbsent(
                numaNodes,
                first -> new CoreLayout(numaNodes.stream()
                        .flatMap(numa -> numa.getCoreIdsList().stream().map(id -> new int[] {id, numa.getId()}))
                        .toList()));
    }

    /** Returns the position of a core, or a negative number. Ids mostly count from 0. */
    int position(int id) {
        return id >= 0 && id < ids.length && ids[id] == id ? id : Arrays.binarySearch(ids, id);
    }
}
