package io.surestate.agent.dataset;

import io.surestate.agent.cache.Space;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.v1.DataSetRoom;
import io.surestate.api.v1.DataSetSize;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * Tells the servers what placement must know of the cache: what it can hold, what it has no room for now, and how large its largest
 * copies are. Data sets are given by the names of their entries. Thread-safe, and never blocks.
 */
final class KnownSizes {
    private static final int COPIES_REPORTED = 8;

    private final Space capacity;
    private final Map<String, Space> copies = new TreeMap<>();

    /** The latest is last. */
    private final SequencedMap<List<String>, Refusal> refusals = new LinkedHashMap<>();

    private volatile DataSetRoom report;

    private record Refusal(Map<String, Space> wanted, int times) {}

    KnownSizes(Space capacity) {
        this.capacity = capacity;
        this.report = build();
    }

    /** Notes that the cache has no room for these data sets together. */
    synchronized void refused(Map<String, Space> wanted) {
        Refusal before = refusals.remove(idsOf(wanted));
        refusals.put(idsOf(wanted), new Refusal(wanted, before == null ? 1 : before.times() + 1));
        if (refusals.size() > StagingLimits.DATA_SET_SIZES_MAX - COPIES_REPORTED) {
            refusals.pollFirstEntry();
        }
        report = build();
    }

    synchronized void accepted(Map<String, Space> wanted) {
        refusals.remove(idsOf(wanted));
        report = build();
    }

    /** Returns the refused data sets that the cache could hold. */
    synchronized List<Map<String, Space>> waiting() {
        return refusals.values().stream()
                .map(Refusal::wanted)
                .filter(wanted -> Space.sum(wanted.values().stream()).isWithin(capacity))
                .toList();
    }

    synchronized void copied(String name, Space space) {
        copies.put(name, space);
        report = build();
    }

    /** Forgets the sizes of all other copies. */
    synchronized void stored(Collection<String> names) {
        if (copies.keySet().retainAll(names)) {
            report = build();
        }
    }

    DataSetRoom report() {
        return report;
    }

    private DataSetRoom build() {
        DataSetRoom.Builder room =
                DataSetRoom.newBuilder().setBytes(capacity.bytes()).setFiles(capacity.files());
        refusals.values().forEach(refusal -> room.addSizes(size(refusal.wanted(), refusal.times())));
        copies.entrySet().stream()
                .sorted(Comparator.comparingLong(copy -> -copy.getValue().bytes()))
                .limit(COPIES_REPORTED)
                .forEach(copy -> room.addSizes(size(Map.ofEntries(copy), 0)));
        return room.build();
    }

    private static DataSetSize size(Map<String, Space> together, int refusals) {
        Space sum = Space.sum(together.values().stream());
        return DataSetSize.newBuilder()
                .addAllIds(idsOf(together))
                .setBytes(sum.bytes())
                .setFiles(sum.files())
                .setRefusals(refusals)
                .build();
    }

    private static List<String> idsOf(Map<String, Space> together) {
        return together.keySet().stream().map(DataSetCache::idOf).sorted().toList();
    }
}
