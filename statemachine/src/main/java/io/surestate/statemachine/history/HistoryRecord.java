package io.surestate.statemachine.history;

import com.google.protobuf.ByteString;
import io.surestate.statemachine.row.IndexRows;
import java.util.List;

/**
 * The unit of history deletion: a finished job with its tasks, events and allocations, an allocation that never
 * belonged to a job, or a change of capacity.
 *
 * @param position is its {@link IndexRows#position position} in the order of ends
 * @param createdMillis timestamp
 * @param endedMillis timestamp; 0 = it, or an allocation of it, is not over
 * @param rows keys of its rows
 * @param bytes their share of the history's size
 * @param whole these are all its rows; otherwise the first, and what is left is a record again
 * @param lastRelease is the greatest position of its released allocations of tasks, or empty
 * @param names are the uids and {@link #name names} of a job and of its array
 */
public record HistoryRecord(
        String position,
        boolean isJob,
        long createdMillis,
        long endedMillis,
        List<ByteString> rows,
        long bytes,
        boolean whole,
        String lastRelease,
        List<String> names) {
    public HistoryRecord {
        rows = List.copyOf(rows);
        names = List.copyOf(names);
    }

    /** Returns the id of the job, allocation or change. */
    public String id() {
        return IndexRows.idAt(position);
    }

    /** Qualifies the name of a job. */
    public static String name(String tenant, String name) {
        return tenant + "/" + name;
    }
}
