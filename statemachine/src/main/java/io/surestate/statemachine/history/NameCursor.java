package io.surestate.statemachine.history;

import com.google.protobuf.ByteString;
import io.surestate.api.limits.ApiLimits;
import io.surestate.statemachine.row.HistoryRows;
import io.surestate.statemachine.state.value.Ids;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.RowReader;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Skips to the finished jobs whose names begin with a prefix. Their rows are in the order of names, so it can skip only once it has
 * read all of them, which is a waste if most jobs match. It therefore lets every job pass at first, and reads the rows bit by bit
 * while its caller {@linkplain #examined finds} other names. Its positions must be uids of jobs. Not thread-safe.
 */
public final class NameCursor implements UidCursor {
    /** So many other names in a row do not show yet that the prefix is rare. */
    private static final int MISSES_FREE = 8;

    /** These rows take a few times as long to read as one job, so the jobs add little to the time of a long scan. */
    private static final int ROWS_PER_MISS = 512;

    /** Starting a scan counts as this many rows. */
    private static final int ROWS_PER_SEEK = 32;

    private final RowReader store;
    private final String prefix;
    private final Order order;

    /** This has the key prefix of each tenant whose rows have not been read to their end. */
    private final Deque<ByteString> unread = new ArrayDeque<>();

    private final LongStream.Builder gatheredIndexes = LongStream.builder();
    private final IntStream.Builder gatheredOrdinals = IntStream.builder();
    private int gatheredCount;
    private ByteString from = ByteString.EMPTY;
    private int rowsLeft;
    private int misses;

    /** This has the log index of each match in ascending order, once all are known. */
    private long[] indexes = {};

    /** This has the {@linkplain #number numbers} of all matches in ascending order, once they are known. */
    private long @Nullable [] matches;

    NameCursor(RowReader store, List<String> tenants, String prefix, Order order) {
        this.store = store;
        this.prefix = prefix;
        this.order = order;
        tenants.forEach(tenant -> unread.add(HistoryRows.namesBeginning(tenant, prefix)));
    }

    @Override
    public Optional<String> seek(String position) {
        if (matches == null) {
            return Optional.of(position);
        }
        int found = Arrays.binarySearch(matches, number(Ids.index(position), Ids.ordinal(position)));
        int next = found >= 0 ? found : order == Order.OLDEST_FIRST ? ~found : ~found - 1;
        return next >= 0 && next < matches.length ? Optional.of(uid(matches[next])) : Optional.empty();
    }

    /** Returns a number that sorts among those of the matches as the uid does. After a restore, a uid itself does not fit into one. */
    private long number(long index, int ordinal) {
        long place = Arrays.binarySearch(indexes, index);
        return place >= 0 ? (place << Integer.SIZE) + ordinal : (~place << Integer.SIZE) - 1;
    }

    private String uid(long number) {
        return Ids.of(indexes[(int) (number >> Integer.SIZE)], (int) number);
    }

    /** Notes the name of a finished job that the caller has read. */
    public void examined(String name) {
        misses = name.startsWith(prefix) ? 0 : misses + 1;
        if (misses > MISSES_FREE && matches == null) {
            gather();
        }
    }

    private void gather() {
        rowsLeft = Math.min(ROWS_PER_MISS, ApiLimits.NAME_MATCHES_MAX - gatheredCount);
        while (rowsLeft > 0 && !unread.isEmpty()) {
            store.scan(Family.HISTORY, unread.element(), from, this::add);
            if (rowsLeft > 0) {
                unread.remove();
                from = ByteString.EMPTY;
                rowsLeft -= ROWS_PER_SEEK;
            }
        }
        if (unread.isEmpty()) {
            long[] numbers = gatheredIndexes.build().toArray();
            PrimitiveIterator.OfInt ordinals = gatheredOrdinals.build().iterator();
            indexes = numbers.clone();
            Arrays.sort(indexes);
            Arrays.setAll(numbers, i -> number(numbers[i], ordinals.nextInt()));
            Arrays.sort(numbers);
            matches = numbers;
        }
    }

    private boolean add(ByteString key, ByteString value) {
        String uid = HistoryRows.content(value).toStringUtf8();
        gatheredIndexes.add(Ids.index(uid));
        gatheredOrdinals.add(Ids.ordinal(uid));
        gatheredCount++;
        if (--rowsLeft == 0) {
            from = StoredHistory.justAfter(key);
        }
        return rowsLeft > 0;
    }
}
