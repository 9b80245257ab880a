package io.surestate.statemachine.row;

import com.google.protobuf.ByteString;
import io.surestate.api.limits.LogLimits;
import io.surestate.log.v1.RequestKey;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.StateStore;
import io.surestate.statemachine.store.StoreBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Turns the changes of each entry into rows of a batch and into the digest, so that neither can differ from the state. The store has all
 * live rows only after {@link #flush}. Apply thread only.
 */
public final class ChangeApplier {
    /** Bounds the delay that a checkpoint adds to the next entry. */
    private static final int DIRTY_ROWS_MAX = 32_768;

    /** Most outcomes are acknowledged while they are among these, and are then written once, without their response. */
    private static final int DIRTY_OUTCOMES_MAX = 4_096;

    private final Sha256 sha;
    private final LiveSums live;
    private final LiveRowWriter liveRows;
    /** Apart from the other rows, which they would displace. */
    private final LiveRowWriter outcomes;

    /** The state does not hold these outcomes of the present batch, so they must reach the store with it. */
    private final List<LiveRow> largeOutcomes = new ArrayList<>();

    private HistorySums history;

    ChangeApplier(Sha256 sha, LiveSums live, HistorySums history, StateStore store) {
        this.sha = sha;
        this.live = live;
        this.liveRows = new LiveRowWriter(sha, live, store);
        this.outcomes = new LiveRowWriter(sha, live, store);
        this.history = history;
    }

    /** Adds one entry to the batch and returns the digest of the state after it. */
    public ByteString apply(ClusterState before, ClusterState after, List<Change> changes, StoreBatch batch) {
        TouchedRows touched = new TouchedRows(after.revision());
        changes.forEach(change -> change.accept(touched));
        touched.live().forEach((row, value) -> writerOf(row).update(row, before, value.in(after), batch));
        largeOutcomes.addAll(touched.largeOutcomes());
        writeHistory(touched.history(), after.revision(), batch);
        // The digest still covers deleted rows; deletions show in the cluster metadata.
        touched.deletedHistory().forEach(key -> batch.delete(Family.HISTORY, key));
        ByteString digest = digest();
        batch.put(Family.DIGEST, StateRows.digest(after.revision()), digest);
        if (after.revision() > LogLimits.DIGESTS_KEPT) {
            batch.delete(Family.DIGEST, StateRows.digest(after.revision() - LogLimits.DIGESTS_KEPT));
        }
        return digest;
    }

    /** Ends a batch with the last applied log position. */
    public void finish(ClusterState last, StoreBatch batch) {
        liveRows.writeBack(DIRTY_ROWS_MAX, batch);
        largeOutcomes.forEach(row -> outcomes.writeBack(row, batch));
        largeOutcomes.clear();
        outcomes.writeBack(DIRTY_OUTCOMES_MAX, batch);
        ByteBuffer mark =
                ByteBuffer.allocate(2 * Long.BYTES).putLong(last.term()).putLong(last.revision());
        batch.put(Family.META, StateRows.APPLIED, ByteString.copyFrom(mark.flip()));
    }

    /** Adds the live rows that are not written yet. */
    public void flush(StoreBatch batch) {
        liveRows.writeBack(0, batch);
        outcomes.writeBack(0, batch);
    }

    /** Returns the whole outcome of a request that the state after the last applied entry knows. */
    public RequestOutcome outcome(RequestKey key) {
        return OutcomeRows.parse(outcomes.read(new LiveRow.OutcomeRow(key)));
    }

    private LiveRowWriter writerOf(LiveRow row) {
        return row instanceof LiveRow.OutcomeRow ? outcomes : liveRows;
    }

    ByteString digest() {
        return sha.hash(live.bytes(), history.bytes().asReadOnlyByteBuffer());
    }

    private void writeHistory(Map<ByteString, Supplier<ByteString>> rows, long revision, StoreBatch batch) {
        if (rows.isEmpty()) {
            return;
        }
        rows.forEach((key, encoder) -> {
            ByteString value = encoder.get();
            batch.put(Family.HISTORY, key, value, encoder);
            history = history.plus(revision, sha.rowSum(key, value), sha);
        });
        batch.put(Family.DIGEST, StateRows.HISTORY_SUMS, history.bytes());
        batch.put(
                Family.DIGEST,
                StateRows.segment(history.segment()),
                history.lane().bytes());
    }
}
