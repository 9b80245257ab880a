package io.surestate.scheduler.capacity;

import io.surestate.api.Names;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * The rows of the schedulable nodes, indexed in the order of their names. It is kept across scheduling passes, and logs
 * which nodes change so that rankings can catch up. Not thread-safe.
 *
 * <p>Adding a node moves indices, which invalidates rankings and {@link NodeSet}s. A node is therefore never
 * removed: one that is out of use is {@link #replace}d by an empty row of its name.
 */
public final class ClusterCapacity {
    /** The change log has this length. A reader that is further behind rescans all nodes. */
    private static final int CHANGES_KEPT = 1 << 14;

    private final List<NodeRow> nodes = new ArrayList<>();
    private final int[] changeLog = new int[CHANGES_KEPT];
    private final DomainAccount domains = new DomainAccount();
    private final Map<String, Integer> indices = new LinkedHashMap<>();
    private final BandwidthRanks bandwidths = new BandwidthRanks();
    private final GpuVendors vendors = new GpuVendors();
    private long[] lastChanges = {};

    /** Repeats what each row has free of its devices. On a full cluster that rules out most nodes, without a look at their rows. */
    private long[] devicesFreeMilli = {};

    private long changeCount;
    private long reindexCount;

    /** Takes the rows in any order. Their names must be distinct. */
    public ClusterCapacity(Collection<NodeRow> rows) {
        insert(rows);
    }

    private void insert(Collection<NodeRow> rows) {
        for (NodeRow row : rows) {
            nodes.add(row);
            bandwidths.count(row, 1);
            vendors.count(row, 1);
        }
        nodes.sort(Comparator.comparing(NodeRow::name));
        for (int i = 1; i < nodes.size(); i++) {
            if (nodes.get(i).name().equals(nodes.get(i - 1).name())) {
                throw new IllegalArgumentException(
                        Names.message("node", nodes.get(i).name(), "each name once"));
            }
        }
        lastChanges = new long[nodes.size()];
        devicesFreeMilli = nodes.stream().mapToLong(NodeRow::devicesFreeMilli).toArray();
    }

    public int size() {
        return nodes.size();
    }

    public NodeRow node(int index) {
        return nodes.get(index);
    }

    /** Returns whether the node's devices have less free in all than one task needs. */
    public boolean lacksDevices(int node, Shape shape) {
        return devicesFreeMilli[node] < shape.deviceMilli();
    }

    /** Returns the node's rank for a task of that shape, of which lower ones win over any policy score. Penalty counts first, then bandwidth. */
    public int rank(int node, Shape shape) {
        return nodes.get(node).penalty(shape) * (NodeBandwidth.LEVEL_MAX + 1) + bandwidthRank(node, shape);
    }

    /** Returns how well the node's bandwidth suits a task of that shape, from 0 for the best to 255. */
    public int bandwidthRank(int node, Shape shape) {
        return bandwidths.of(nodes.get(node), shape);
    }

    /** Returns whether some nodes have more network bandwidth than others. */
    public boolean bandwidthsDiffer() {
        return bandwidths.differ();
    }

    /** Counts the changes after which a node that is unchanged may have another {@link #rank}. */
    public long rerankCount() {
        return bandwidths.version();
    }

    public GpuVendors vendors() {
        return vendors;
    }

    public DomainAccount domains() {
        return domains;
    }

    /** Returns the index of the node of that name, or empty. */
    public OptionalInt indexOf(String name) {
        if (indices.isEmpty()) {
            nodes.forEach(node -> indices.put(node.name(), indices.size()));
        }
        Integer at = indices.get(name);
        return at == null ? OptionalInt.empty() : OptionalInt.of(at);
    }

    /** Returns those of these nodes that it has. */
    public NodeSet indicesOf(Set<String> names) {
        int[] found = new int[names.size()];
        int count = 0;
        for (String name : names) {
            OptionalInt at = indexOf(name);
            if (at.isPresent()) {
                found[count++] = at.getAsInt();
            }
        }
        return NodeSet.of(Arrays.copyOf(found, count));
    }

    /** Adds many nodes at once, with names that are not in use; indices move. */
    public void addAll(Collection<NodeRow> rows) {
        if (!rows.isEmpty()) {
            insert(rows);
            indices.clear();
            reindexCount++;
            Arrays.fill(lastChanges, ++changeCount);
        }
    }

    /** Replaces the row of the same name; indices are unchanged. Returns its index. */
    public int replace(NodeRow row) {
        int at = indexOf(row.name())
                .orElseThrow(() -> new IllegalArgumentException(Names.message("node", row.name(), "a known node")));
        NodeRow before = nodes.set(at, row);
        bandwidths.replace(before, row);
        vendors.count(row, 1);
        vendors.count(before, -1);
        touch(at);
        return at;
    }

    /** Takes the resources of the fit. If they are not free, it throws and changes nothing. */
    public void take(int node, Fit fit) {
        nodes.get(node).change(fit, -1);
        domains.add(nodes.get(node), fit, 1);
        touch(node);
    }

    /** Releases the resources of the fit, which exactly undoes {@link #take}. */
    public void release(int node, Fit fit) {
        nodes.get(node).change(fit, 1);
        domains.add(nodes.get(node), fit, -1);
        touch(node);
    }

    private void touch(int node) {
        changeLog[(int) (changeCount % CHANGES_KEPT)] = node;
        lastChanges[node] = ++changeCount;
        devicesFreeMilli[node] = nodes.get(node).devicesFreeMilli();
    }

    /**
     * Returns the {@link #changeCount} after the node's last change, so the node that changed later has the greater
     * value.
     */
    public long lastChange(int node) {
        return lastChanges[node];
    }

    /** Returns how often nodes were added, which moves indices. */
    public long reindexCount() {
        return reindexCount;
    }

    /** Returns how many changes there have been, of any node or of the indices. */
    public long changeCount() {
        return changeCount;
    }

    /** Visits each node that has changed after this {@link #changeCount} once. The indices must be the same as then. */
    public void forEachChanged(long since, IntConsumer visitor) {
        if (changeCount - since > CHANGES_KEPT) {
            IntStream.range(0, size()).filter(node -> lastChange(node) > since).forEach(visitor);
            return;
        }
        for (long change = since; change < changeCount; change++) {
            int node = changeLog[(int) (change % CHANGES_KEPT)];
            // A node that changed again is visited at its last change.
            if (lastChanges[node] == change + 1) {
                visitor.accept(node);
            }
        }
    }
}
