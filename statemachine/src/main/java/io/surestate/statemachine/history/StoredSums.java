package io.surestate.statemachine.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.surestate.log.v1.LossDay;
import io.surestate.log.v1.UsageDay;
import io.surestate.statemachine.row.HistoryRows;
import io.surestate.statemachine.row.IndexRows;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.RowReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the sums of usage and of losses, and what is not in them yet, as of one revision. As {@link HistoryReader}, never on the apply thread. */
public record StoredSums(RowReader store, long revision) {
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

    /** Returns the same for named allocations. */
    public List<String> namedReleasedAfter(String position, int limit) {
        return positionsAfter(store, IndexRows.releasedWithoutJob(), position, revision, limit);
    }

    static List<String> positionsAfter(RowReader store, ByteString list, String after, long revision, int limit) {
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
        return store.get(Family.HISTORY, HistoryRows.usageDay(day, true)).map(value -> parse(UsageDay.parser(), value));
    }

    /** Visits the sums of the days from the first and before the end. */
    public void visit(int firstDay, int endDay, boolean halfHours, Consumer<UsageDay> visitor) {
        scan(
                HistoryRows.usageDays(halfHours),
                HistoryRows.usageDays(firstDay, halfHours),
                HistoryRows.usageDays(endDay, halfHours),
                value -> visitor.accept(parse(UsageDay.parser(), value)));
    }

    /** Returns the stored losses that have the tenant, day and cause of these. */
    public Optional<LossDay> find(LossDay day) {
        return store.get(Family.HISTORY, HistoryRows.lossDay(day)).map(value -> parse(LossDay.parser(), value));
    }

    /** Visits the losses of a tenant, or the cluster's for an empty name, in the days from the first and before the end. */
    public void visitLosses(String tenant, int firstDay, int endDay, Consumer<LossDay> visitor) {
        scan(
                HistoryRows.lossDays(tenant),
                HistoryRows.lossDays(tenant, firstDay),
                HistoryRows.lossDays(tenant, endDay),
                value -> visitor.accept(parse(LossDay.parser(), value)));
    }

    private void scan(ByteString prefix, ByteString from, ByteString end, Consumer<ByteString> visitor) {
        store.scan(Family.HISTORY, prefix, from, (key, value) -> {
            boolean within = ByteString.unsignedLexicographicalComparator().compare(key, end) < 0;
            if (within) {
                visitor.accept(value);
            }
            return within;
        });
    }

    private <M extends MessageLite> M parse(Parser<M> parser, ByteString value) {
        if (HistoryRows.revision(value) > revision) {
            throw new OutdatedViewException(revision);
        }
        return StoredHistory.parse(parser, value);
    }
}
