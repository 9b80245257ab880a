package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.log.v1.SnapshotManifest;
import io.surestate.server.replication.log.LogConsumer.SnapshotPosition;
import io.surestate.statemachine.store.SnapshotDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStoreTest {
    private static final SnapshotRetentionPolicy KEEPS_TWO = new SnapshotRetentionPolicy() {
        @Override
        public int getNumSnapshotsRetained() {
            return SnapshotStore.SNAPSHOTS_KEPT;
        }
    };
    /** The shelf does not look at it. */
    private static final RaftStorage NONE = null;

    @TempDir
    private Path directory;

    private SnapshotStore store;

    @BeforeEach
    void open() throws IOException {
        store = new SnapshotStore(directory);
        store.init(NONE);
    }

    private static Path fill(Path target, long index) throws IOException {
        Files.createDirectories(target);
        Files.writeString(target.resolve("rows"), "rows up to " + index);
        SnapshotDirectory.seal(
                target, SnapshotManifest.newBuilder().setTerm(1).setIndex(index).build());
        return target;
    }

    private void publish(long index) throws IOException {
        store.publish(fill(store.newDirectory(), index), new SnapshotPosition(1, index));
        store.cleanupOldSnapshots(KEEPS_TWO);
    }

    private List<String> names(String below) throws IOException {
        try (Stream<Path> children = Files.list(directory.resolve(below))) {
            return children.map(child -> child.getFileName().toString())
                    .sorted()
                    .toList();
        }
    }

    @Test
    void theLogIsPurgedOnlyUpToTheOlderSnapshot() throws IOException {
        assertThat(store.purgeableIndex()).isEqualTo(-1);
        publish(10);
        assertThat(store.purgeableIndex()).isEqualTo(-1);
        publish(20);
        assertThat(store.purgeableIndex()).isEqualTo(10);
        publish(30);
        assertThat(store.purgeableIndex()).isEqualTo(20);
        assertThat(names("snapshots")).containsExactly("s_1_20", "s_1_30");
    }

    @Test
    void theOlderSnapshotServesWhereTheNewestIsDamaged() throws IOException {
        publish(10);
        publish(20);
        Files.writeString(directory.resolve("snapshots/s_1_20/rows"), "rows up to 2O");
        open();
        assertThat(store.newestIndex()).isEqualTo(10);
        assertThat(store.purgeableIndex()).isEqualTo(-1);

        publish(20);
        open();
        assertThat(store.newestIndex()).isEqualTo(20);
        assertThat(store.purgeableIndex()).isEqualTo(10);
    }

    @Test
    void anOlderSnapshotThanTheInstalledOneIsNotPublished() throws IOException {
        publish(20);
        publish(10);
        assertThat(store.newestIndex()).isEqualTo(20);
        assertThat(names("snapshots")).containsExactly("s_1_20");
        assertThat(names("incoming")).isEmpty();
    }

    @Test
    void anInstallThatWasStoppedBeforeTheNewSnapshotStoreWasThereIsUndone() throws IOException {
        publish(10);
        Files.move(directory.resolve("snapshots"), directory.resolve("snapshots.tmp20261224-101010.000"));
        open();
        assertThat(store.newestIndex()).isEqualTo(10);
        assertThat(names("")).containsExactly("incoming", "snapshots");
    }

    @Test
    void anInstallWhoseFilesAreNotWholeIsUndone() throws IOException {
        publish(10);
        Files.move(directory.resolve("snapshots"), directory.resolve("snapshots.tmp20261224-101010.000"));
        Files.writeString(fill(directory.resolve("snapshots/s_2_30"), 30).resolve("rows"), "");
        open();
        assertThat(store.newestIndex()).isEqualTo(10);
        assertThat(names("")).containsExactly("incoming", "snapshots");
    }

    @Test
    void anInstallThatWasStoppedBeforeTheOldSnapshotStoreWasDeletedIsFinished() throws IOException {
        publish(10);
        Files.move(directory.resolve("snapshots"), directory.resolve("snapshots.tmp20261224-101010.000"));
        fill(directory.resolve("snapshots/s_2_30"), 30);
        open();
        assertThat(store.newestIndex()).isEqualTo(30);
        assertThat(names("")).containsExactly("incoming", "snapshots");
    }

    @Test
    void aTransferWhoseLeaderWentAwayIsDeletedAfterSomeTime() throws IOException {
        Path left = Files.createDirectories(directory.resolve("incoming/snapshot-1"));
        Path file = Files.writeString(left.resolve("rows"), "a part");
        store.newDirectory();
        assertThat(file).exists();
        FileTime old = FileTime.from(Instant.now().minus(Duration.ofMinutes(11)));
        Files.setLastModifiedTime(file, old);
        Files.setLastModifiedTime(left, old);
        store.newDirectory();
        assertThat(left).doesNotExist();
    }

    @Test
    void aSnapshotThatIsBeingSentStays() throws IOException {
        publish(10);
        open();
        assertThat(store.getLatestSnapshot().getFiles()).isNotEmpty();
        publish(20);
        publish(30);
        publish(40);
        assertThat(names("snapshots")).containsExactly("s_1_10", "s_1_30", "s_1_40");
    }
}
