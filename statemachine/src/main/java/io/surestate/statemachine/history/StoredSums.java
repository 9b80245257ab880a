package io.surestate.statemachine.history;

import com.google.protobuf.ByteString;
import io.surestate.log.v1.UsageDay;
import io.surestate.statemachine.row.HistoryRows;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.StateStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the sums of usage, and what is not in them yet, as of one revision. As {@link HistoryReader}, never on the apply thread. */
public record StoredSums(StateStore store, long revision) {
    /** Sums are replaced in place, and this view is older than some that were read. A newer view can read them. */
    public static final class OutdatedViewException extends RuntimeException {
        private static final long serialVersionUID = 1;

        OutdatedViewException(long revision) {
            super("the sums of usage have changed since revision " + revision);
        }
    }

    /** Returns the {@link IndexRows#position positions} of the allocations of tasks that were released after one, in order. */
    public List<String> releasedAfter(String position, int limit) {
        return positionsAfter(store, IndexRows.releasedAllocations(), position, revision, limit);
    }

    static List<String> positionsAfter(StateStore store, ByteString list, String after, long revision, int limit) {
        List<String> positions = new ArrayList<>();
        String end = IndexRows.position(revision + 1, "");
        store.scan(Family.INDEX, list, StoredHistory.justAfter(IndexRows.entry(list, after)), (key, value) -> {
            String position = key.substring(list.size()).toStringUtf8();
            return position.compareTo(end) < 0 && positions.add(position) && positions.size() < limit;
        });
        return positions;
    }

    /** Returns the stored sums, with their half hours, that have the day, account and key of these. */
    public Optional<UsageDay> find(UsageDay day) {
        return store.get(Family.HISTORY, HistoryRows.usageDay(day, true)).map(this::parse);
    }

    /** Visits the sums of the days from the first and before the end. */
    public void visit(int firstDay, int endDay, boolean halfHours, Consumer<UsageDay> visitor) {
        ByteString end = HistoryRows.usageDays(endDay, halfHours);
        store.scan(
                Family.HISTORY,
                HistoryRows.usageDays(halfHours),
                HistoryRows.usageDays(firstDay, halfHours),
                (key, value) -> {
                    boolean within =
                            ByteString.unsignedLexicographicalComparator().compare(key, end) < 0;
                    if (within) {
                        visitor.accept(parse(value));
                    }
                    return within;
                });
    }

    private UsageDay parse(ByteString value) {
        if (HistoryRows.revision(value) > revision) {
            throw new OutdatedViewException(revision);
        }
        return StoredHistory.parse(UsageDay.parser(), value);
    }
}
