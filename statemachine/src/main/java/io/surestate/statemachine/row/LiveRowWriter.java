package io.surestate.statemachine.row;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.StateStore;
import io.surestate.statemachine.store.StoreBatch;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the sums of live rows current, and writes the rows back lazily: only a start reads them, from a checkpoint, and
 * large outcomes are the one exception. Of a
 * row that changes often the store gets the last version; of a short-lived one, nothing. Apply thread only.
 */
final class LiveRowWriter {
    /**
     * A row whose newest version is only in the state.
     *
     * @param stored whether the store has an earlier version
     * @param sum saves encoding and hashing this version again when it is replaced
     */
    private record Dirty(ByteString key, boolean stored, MessageLite value, Sum sum) {}

    private final Map<LiveRow, Dirty> dirty = new LinkedHashMap<>();
    private final Sha256 sha;
    private final LiveSums sums;
    private final StateStore store;

    LiveRowWriter(Sha256 sha, LiveSums sums, StateStore store) {
        this.store = store;
        this.sha = sha;
        this.sums = sums;
    }

    /**
     * Records that an entry may have changed the row.
     *
     * @param now empty if the row is gone
     */
    void update(LiveRow row, ClusterState before, Optional<? extends MessageLite> now, StoreBatch batch) {
        Dirty known = dirty.get(row);
        ByteString key = known != null ? known.key : row.key();
        Optional<? extends MessageLite> clean = known != null ? Optional.empty() : row.in(before);
        boolean stored = known != null ? known.stored : clean.isPresent();
        Sum replaced = known != null ? known.sum : sumOfClean(key, clean);
        Sum sum = sumOf(key, now);
        if (now.isPresent()) {
            dirty.put(row, new Dirty(key, stored, now.get(), sum));
        } else {
            dirty.remove(row);
            if (stored) {
                batch.delete(Family.LIVE, key);
            }
        }
        sums.add(key, sum.minus(replaced));
    }

    /** The state has only a reference to a large outcome, so its sum comes from the store. */
    private Sum sumOfClean(ByteString key, Optional<? extends MessageLite> value) {
        return value.isPresent()
                        && value.get() instanceof RequestOutcome request
                        && request.getOutcome().hasReference()
                ? sha.rowSum(key, stored(key))
                : sumOf(key, value);
    }

    /** Returns the newest version of a row that exists, as encoded. */
    ByteString read(LiveRow row) {
        Dirty known = dirty.get(row);
        return known != null ? known.value.toByteString() : stored(row.key());
    }

    private ByteString stored(ByteString key) {
        return store.get(Family.LIVE, key)
                .orElseThrow(() -> new IllegalStateException("outcome: not in the store (expected: each large one)"));
    }

    /** Writes one row now, if it is dirty. */
    void writeBack(LiveRow row, StoreBatch batch) {
        Dirty known = dirty.remove(row);
        if (known != null) {
            batch.put(Family.LIVE, known.key, known.value::toByteString);
        }
    }

    private Sum sumOf(ByteString key, Optional<? extends MessageLite> value) {
        return value.isPresent() ? sha.rowSum(key, value.get().toByteString()) : Sum.ZERO;
    }

    /** Writes the rows that have been dirty longest, until at most so many are left. */
    void writeBack(int dirtyRowsMax, StoreBatch batch) {
        Iterator<Dirty> oldest = dirty.values().iterator();
        while (dirty.size() > dirtyRowsMax) {
            Dirty row = oldest.next();
            batch.put(Family.LIVE, row.key, row.value::toByteString);
            oldest.remove();
        }
    }
}
