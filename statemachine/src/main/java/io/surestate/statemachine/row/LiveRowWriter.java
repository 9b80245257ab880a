package io.surestate.statemachine.row;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.StoreBatch;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the sums of live rows current, and writes the rows back lazily: only a start reads them, from a checkpoint. Of a
 * row that changes often the store gets the last version; of a short-lived one, nothing. Apply thread only.
 */
final class LiveRowWriter {
    /** A row whose newest version is only in the state. */
    private static final class Dirty {
        /** Whether the store has an earlier version. */
        private final boolean stored;
        /** Saves encoding and hashing this version again when it is replaced. */
        private Sum sum;

        Dirty(boolean stored, Sum sum) {
            this.stored = stored;
            this.sum = sum;
        }
    }

    private final Map<LiveRow, Dirty> dirty = new LinkedHashMap<>();
    private final Sha256 sha;
    private final LiveSums sums;

    LiveRowWriter(Sha256 sha, LiveSums sums) {
        this.sha = sha;
        this.sums = sums;
    }

    /** Records that an entry may have changed the row. */
    void update(LiveRow row, ClusterState before, ClusterState after, StoreBatch batch) {
        ByteString key = row.key();
        Dirty known = dirty.get(row);
        Dirty old = known != null ? known : asStored(key, row.in(before));
        Sum replaced = old.sum;
        Optional<? extends MessageLite> now = row.in(after);
        if (now.isEmpty()) {
            old.sum = Sum.ZERO;
            dirty.remove(row);
            if (old.stored) {
                batch.delete(Family.LIVE, key);
            }
        } else {
            ByteString value = now.get().toByteString();
            old.sum = sha.rowSum(key, value);
            if (row instanceof LiveRow.OutcomeRow) {
                // Outcomes hardly ever change and live for minutes, so they would only displace other rows.
                batch.put(Family.LIVE, key, value, now.get()::toByteString);
            } else if (known == null) {
                dirty.put(row, old);
            }
        }
        sums.add(key, old.sum.minus(replaced));
    }

    private Dirty asStored(ByteString key, Optional<? extends MessageLite> value) {
        return value.isPresent()
                ? new Dirty(true, sha.rowSum(key, value.get().toByteString()))
                : new Dirty(false, Sum.ZERO);
    }

    /** Writes the rows that have been dirty longest, until at most so many are left. */
    void writeBack(ClusterState state, int dirtyRowsMax, StoreBatch batch) {
        Iterator<LiveRow> oldest = dirty.keySet().iterator();
        while (dirty.size() > dirtyRowsMax) {
            LiveRow row = oldest.next();
            batch.put(Family.LIVE, row.key(), row.in(state).orElseThrow()::toByteString);
            oldest.remove();
        }
    }
}
