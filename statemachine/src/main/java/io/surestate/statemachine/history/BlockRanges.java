package io.surestate.statemachine.history;

import com.google.protobuf.ByteString;
import io.surestate.statemachine.row.HistoryRows;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.row.IndexRows.Period;
import io.surestate.statemachine.state.value.Ids;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.StateStore;
import io.surestate.statemachine.store.StoreBatch;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pcollections.TreePMap;

/**
 * Finds the rows of a table of history that are about a period, as a block range index of PostgreSQL does. A block has the ids that
 * 1,024 consecutive log entries made, and its range covers the times of all of them. So a long job or a step of the clock widens only
 * its own block. Only the apply thread calls it.
 */
final class BlockRanges {
    private static final int BLOCK_BITS = 10;

    private final ByteString table;

    private final SortedSet<Long> widened = new TreeSet<>();
    private final SortedSet<Long> shrunk = new TreeSet<>();
    private TreePMap<Long, Period> ranges = TreePMap.empty();

    /** Creates empty ranges for the table with this prefix, whose keys begin with an id. */
    BlockRanges(ByteString table) {
        this.table = table;
    }

    void load(StateStore store) {
        store.scan(Family.INDEX, IndexRows.blocks(table), ByteString.EMPTY, (key, value) -> {
            ranges = ranges.plus(IndexRows.blockOf(key), Period.of(value));
            return true;
        });
    }

    static long blockOf(String id) {
        return Ids.index(id) >>> BLOCK_BITS;
    }

    static String firstId(long block) {
        return Ids.of(block << BLOCK_BITS, 0);
    }

    static String lastId(long block) {
        return Ids.last(((block + 1) << BLOCK_BITS) - 1);
    }

    void add(String id, Period period) {
        long block = blockOf(id);
        Period before = ranges.get(block);
        Period after = before == null ? period : before.including(period);
        if (!after.equals(before)) {
            ranges = ranges.plus(block, after);
            widened.add(block);
        }
    }

    /** Notes that a row of history is gone, if it is one of this table. */
    void deleted(ByteString key) {
        HistoryRows.idIn(table, key).ifPresent(id -> shrunk.add(blockOf(id)));
    }

    View view() {
        return new View(ranges);
    }

    /** Holds the ranges of one moment, for any thread. */
    record View(TreePMap<Long, Period> ranges) {
        /** Returns the first position from this one on whose block overlaps the window. */
        Optional<String> seek(String position, Period window, Order order) {
            long from = blockOf(position);
            boolean ascending = order == Order.OLDEST_FIRST;
            for (Map.Entry<Long, Period> range : (ascending
                            ? ranges.tailMap(from, true)
                            : ranges.headMap(from, true).descendingMap())
                    .entrySet()) {
                if (range.getValue().overlaps(window)) {
                    long block = range.getKey();
                    return Optional.of(block == from ? position : ascending ? firstId(block) : lastId(block));
                }
            }
            return Optional.empty();
        }
    }

    /** Adds the changed ranges to a batch, and drops those whose blocks have no rows left. */
    void flush(StateStore store, StoreBatch batch) {
        for (long block : shrunk) {
            if (isEmpty(store, block)) {
                ranges = ranges.minus(block);
                batch.delete(Family.INDEX, IndexRows.block(table, block));
            }
        }
        for (long block : widened) {
            Optional.ofNullable(ranges.get(block))
                    .ifPresent(range -> batch.put(Family.INDEX, IndexRows.block(table, block), range.bytes()));
        }
        shrunk.clear();
        widened.clear();
    }

    private boolean isEmpty(StateStore store, long block) {
        boolean[] empty = {true};
        store.scan(Family.HISTORY, table, table.concat(ByteString.copyFromUtf8(firstId(block))), (key, value) -> {
            empty[0] = blockOf(HistoryRows.idIn(table, key).orElseThrow()) != block;
            return false;
        });
        return empty[0];
    }
}
