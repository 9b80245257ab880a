package io.surestate.statemachine.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.surestate.log.v1.SnapshotManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDBException;

class RocksStateStoreTest extends StateStoreContract {
    @Override
    StateStore open(Path live) {
        return RocksStateStore.open(live);
    }

    @Test
    void aCheckpointIsGivenUpOnceLaterRowsWereFlushed() {
        try (StateStore store = open(directory.resolve("busy"))) {
            StateStore.PendingCheckpoint checkpoint = store.beginCheckpoint(directory.resolve("overtaken"));
            StoreBatch batch = new StoreBatch();
            for (int i = 0; i < 40; i++) {
                batch.put(Family.HISTORY, ByteString.copyFromUtf8("k" + i), ByteString.copyFrom(new byte[1 << 20]));
            }
            store.write(batch);
            assertThat(checkpoint.finish()).isFalse();
            assertThat(directory.resolve("overtaken")).doesNotExist();
            assertThat(store.beginCheckpoint(directory.resolve("overtaken")).finish())
                    .isTrue();
        }
    }

    @Test
    void aCheckpointIsGivenUpWhenTheStoreIsClosed() {
        StateStore store = open(directory.resolve("closed"));
        StateStore.PendingCheckpoint checkpoint = store.beginCheckpoint(directory.resolve("late"));
        store.close();
        assertThat(checkpoint.finish()).isFalse();
    }

    /** A file that spans two tables overlaps the newer rows of the first, and would be rewritten with them. Its filter would also have the keys of both. */
    @ParameterizedTest
    @EnumSource(names = {"HISTORY", "INDEX"})
    void compactedHistoryHasOneTableInEachFile(Family family) throws RocksDBException {
        NativeLibrary.load(directory);
        try (RocksHandles handles = RocksHandles.at(directory.resolve("tables"))) {
            ColumnFamilyHandle history = handles.family(family);
            for (byte row = 0; row < 3; row++) {
                for (byte table = 1; table <= 4; table++) {
                    handles.db().put(history, handles.withoutLog(), new byte[] {table, row}, new byte[1]);
                }
                handles.db().compactRange(history);
            }
            assertThat(handles.db().getLiveFilesMetaData())
                    .hasSizeGreaterThanOrEqualTo(4)
                    .allMatch(file -> file.smallestKey()[0] == file.largestKey()[0]);
        }
    }

    @Test
    @Tag("replication")
    @Tag("smoke")
    void theManifestOfRocksDbStaysSmall() throws IOException {
        Path checkpoint = directory;
        try (StateStore store = open(directory.resolve("flushing"))) {
            for (int flush = 0; flush < 200; flush++) {
                StoreBatch batch = new StoreBatch();
                for (Family family : Family.values()) {
                    batch.put(family, ByteString.copyFromUtf8("k"), ByteString.copyFromUtf8("v" + flush));
                }
                store.write(batch);
                checkpoint = directory.resolve("checkpoint-" + flush);
                assertThat(store.beginCheckpoint(checkpoint).finish()).isTrue();
                SnapshotDirectory.seal(checkpoint, SnapshotManifest.getDefaultInstance());
            }
        }
        Path manifest = checkpoint.resolve(
                Files.readString(checkpoint.resolve("CURRENT")).strip());
        assertThat(Files.size(manifest)).isLessThan(70 << 10);
    }

    private static byte[] row(int table, int number) {
        return ByteBuffer.allocate(5).put((byte) table).putInt(number).array();
    }

    @Test
    void aScanDoesNotWalkOverTheDeletedRowsOfOtherTables() throws RocksDBException {
        try (RocksHandles handles = RocksHandles.at(directory.resolve("purged"))) {
            for (int number = 0; number < 100; number++) {
                handles.db().delete(handles.family(Family.HISTORY), handles.withoutLog(), row(2, number));
            }
            handles.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
            handles.db().getPerfContext().reset();
            RowReader rows = new RocksReader(handles, null);
            rows.scan(Family.HISTORY, ByteString.copyFrom(new byte[] {1}), ByteString.EMPTY, (key, value) -> true);
            rows.scanBack(Family.HISTORY, ByteString.copyFrom(new byte[] {3}), ByteString.EMPTY, (key, value) -> true);
            assertThat(handles.db().getPerfContext().getInternalDeleteSkippedCount())
                    .isZero();

            rows.scan(Family.HISTORY, ByteString.EMPTY, ByteString.EMPTY, (key, value) -> true);
            assertThat(handles.db().getPerfContext().getInternalDeleteSkippedCount())
                    .isEqualTo(100);
        }
    }
}
