package io.surestate.statemachine.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.InMemoryStateStore;
import io.surestate.statemachine.store.RocksStateStore;
import io.surestate.statemachine.store.StateStore;
import io.surestate.statemachine.store.StoreBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryViewsTest {
    private static final List<Change> DELETION = List.of(new Change.HistoryDeleted(List.of(), 0));

    private final StateStore store = new InMemoryStateStore();
    private final HistoryViews views = new HistoryViews(store, HistoryIndex.open(store, 0));

    private HistoryReader viewBeforeDeletion() {
        HistoryReader view = views.of(ClusterState.empty());
        views.beforeWrite(DELETION, 0);
        return view;
    }

    @Test
    void aSnapshotLastsWhileItIsReadUpToItsAge() {
        HistoryReader read = viewBeforeDeletion();
        HistoryReader idle = viewBeforeDeletion();
        for (long now = 0; now < HistoryViews.AGE_MILLIS_MAX; now += HistoryViews.IDLE_MILLIS) {
            assertThat(read.jobsBefore("", 1)).isEmpty();
            views.beforeWrite(List.of(), now);
        }
        assertThat(idle.retain()).isFalse();
        assertThat(read.retain()).isTrue();

        views.beforeWrite(List.of(), HistoryViews.AGE_MILLIS_MAX + HistoryViews.IDLE_MILLIS);
        assertThat(read.retain()).isFalse();
    }

    @Test
    void manyDeletionsDisplaceTheSnapshotsThatNobodyReads() {
        HistoryReader read = viewBeforeDeletion();
        List<HistoryReader> others = new ArrayList<>();
        for (int i = 0; i < 3 * HistoryViews.SNAPSHOTS_MAX; i++) {
            assertThat(read.retain()).isTrue();
            others.add(viewBeforeDeletion());
        }

        assertThat(others).filteredOn(HistoryReader::retain).hasSize(HistoryViews.SNAPSHOTS_MAX - 1);
    }

    @Test
    void aDeletionInTheMiddleOfAScanTakesNothingFromIt(@TempDir Path directory) {
        List<ByteString> keys =
                Stream.of("a", "b", "c").map(ByteString::copyFromUtf8).toList();
        StoreBatch puts = new StoreBatch();
        StoreBatch deletes = new StoreBatch();
        keys.forEach(key -> puts.put(Family.HISTORY, key, key));
        keys.forEach(key -> deletes.delete(Family.HISTORY, key));
        try (StateStore disk = RocksStateStore.open(directory.resolve("live"))) {
            disk.write(puts);
            RowGeneration rows = new RowGeneration(disk);
            List<ByteString> found = new ArrayList<>();
            rows.scan(Family.HISTORY, ByteString.EMPTY, ByteString.EMPTY, (key, value) -> {
                if (found.isEmpty()) {
                    rows.freeze();
                    disk.write(deletes);
                }
                return found.add(rows.get(Family.HISTORY, key).orElseThrow());
            });
            assertThat(found).isEqualTo(keys);

            rows.scanBack(
                    Family.HISTORY,
                    ByteString.EMPTY,
                    ByteString.EMPTY,
                    (key, value) -> !rows.tryRelease() && found.remove(key));
            assertThat(found).isEmpty();
            assertThat(rows.tryRelease()).isTrue();
            assertThat(rows.get(Family.HISTORY, keys.get(0))).isEmpty();
        }
    }
}
