package io.surestate.statemachine.history;

import com.google.protobuf.ByteString;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.row.IndexRows.Period;
import io.surestate.statemachine.state.value.Ids;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.RowReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Reads one list of the index of history, a batch at a time, and skips the jobs that did not live in a window. */
final class StoredList implements UidCursor {
    private static final int FIRST_BATCH_ROWS = 16;
    private static final int BATCH_ROWS_MAX = 256;

    /** A caller that skips more rows than this at a time is served sooner by a new scan than by a long batch. */
    private static final int ROWS_PER_USE = 16;

    private final RowReader store;
    private final ByteString list;
    private final BlockRanges.View blocks;
    private final Period window;
    private final Order order;
    private final Deque<String> batch = new ArrayDeque<>();
    private int batchRows = FIRST_BATCH_ROWS;
    private int rowsLeft;

    /** This counts the seeks since the last read, and the rows of that read which were outside the window. */
    private long uses;

    private boolean ended;

    StoredList(RowReader store, ByteString list, BlockRanges.View blocks, Period window, Order order) {
        this.store = store;
        this.list = list;
        this.blocks = blocks;
        this.window = window;
        this.order = order;
    }

    @Override
    public Optional<String> seek(String position) {
        uses++;
        while (!batch.isEmpty() && order.compare(batch.element(), position) < 0) {
            batch.remove();
        }
        if (batch.isEmpty() && !ended) {
            ended = true;
            blocks.seek(position, window, order).ifPresent(this::read);
        }
        return Optional.ofNullable(batch.peek());
    }

    private void read(String from) {
        rowsLeft = (int) Math.min(batchRows, ROWS_PER_USE * uses);
        batchRows = Math.min(BATCH_ROWS_MAX, 2 * rowsLeft);
        uses = 0;
        if (order == Order.OLDEST_FIRST) {
            store.scan(Family.INDEX, list, IndexRows.entry(list, from), this::add);
        } else {
            store.scanBack(Family.INDEX, list, IndexRows.entry(list, Ids.after(from)), this::add);
        }
    }

    /** The last row of a full batch is always kept, since it marks how far the list was read. */
    private boolean add(ByteString key, ByteString value) {
        ended = --rowsLeft > 0;
        if (!ended || Period.of(value).overlaps(window)) {
            batch.add(key.substring(list.size()).toStringUtf8());
        } else {
            uses++;
        }
        return ended;
    }
}
