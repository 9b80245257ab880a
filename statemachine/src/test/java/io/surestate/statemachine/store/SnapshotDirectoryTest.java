package io.surestate.statemachine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.surestate.log.v1.SnapshotFile;
import io.surestate.log.v1.SnapshotManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotDirectoryTest {
    private static final SnapshotManifest HEAD =
            SnapshotManifest.newBuilder().setTerm(2).setIndex(5).build();

    @TempDir
    Path directory;

    private Path snapshot = Path.of("");

    @BeforeEach
    void checkpoint() {
        snapshot = directory.resolve("snapshot");
        try (StateStore store = RocksStateStore.open(directory.resolve("live"))) {
            StoreBatch batch = new StoreBatch();
            batch.put(Family.LIVE, ByteString.copyFromUtf8("a"), ByteString.copyFromUtf8("1"));
            store.write(batch);
            assertThat(store.beginCheckpoint(snapshot).finish()).isTrue();
        }
    }

    @Test
    void aDirectoryWithoutManifestIsNoSnapshot() {
        assertThat(SnapshotDirectory.verify(snapshot)).isEmpty();
        assertThat(SnapshotDirectory.peek(snapshot)).isEmpty();
        assertThat(SnapshotDirectory.verify(directory.resolve("nowhere"))).isEmpty();
        assertThatThrownBy(() -> SnapshotDirectory.link(snapshot, directory.resolve("live2")))
                .isInstanceOf(StoreException.class);
        assertThat(directory.resolve("live2")).doesNotExist();
    }

    @Test
    void aSealedDirectoryIsOneAndListsEveryFile() throws IOException {
        SnapshotManifest sealed = SnapshotDirectory.seal(snapshot, HEAD);
        assertThat(SnapshotDirectory.verify(snapshot)).contains(sealed);
        assertThat(sealed.getIndex()).isEqualTo(5);
        try (Stream<Path> files = Files.list(snapshot)) {
            assertThat(sealed.getFilesCount() + 1).isEqualTo((int) files.count());
        }
    }

    @Test
    void aManifestCutAnywhereIsNone() throws IOException {
        SnapshotDirectory.seal(snapshot, HEAD);
        Path manifest = snapshot.resolve(SnapshotDirectory.MANIFEST_NAME);
        byte[] whole = Files.readAllBytes(manifest);
        for (int length = 0; length < whole.length; length++) {
            Files.write(manifest, Arrays.copyOf(whole, length));
            assertThat(SnapshotDirectory.peek(snapshot)).as("cut at %d", length).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAlteredFileIsFoundOut(boolean sealedWithCrc) throws IOException {
        SnapshotManifest.Builder manifest = SnapshotDirectory.seal(snapshot, HEAD).toBuilder();
        assertThat(manifest.getFilesList()).allMatch(SnapshotFile::hasCrc32C);
        if (!sealedWithCrc) {
            manifest.getFilesBuilderList().forEach(SnapshotFile.Builder::clearCrc32C);
            ByteString body = manifest.build().toByteString();
            Files.write(
                    snapshot.resolve(SnapshotDirectory.MANIFEST_NAME),
                    DiskFiles.sha256(body).concat(body).toByteArray());
        }
        assertThat(SnapshotDirectory.verifyQuickly(snapshot)).isPresent();
        Path table = tables().get(0);
        byte[] bytes = Files.readAllBytes(table);
        bytes[bytes.length / 2] ^= 1;
        Files.write(table, bytes);
        assertThat(SnapshotDirectory.peek(snapshot)).isPresent();
        assertThat(SnapshotDirectory.verify(snapshot)).isEmpty();
        assertThat(SnapshotDirectory.verifyQuickly(snapshot)).isEmpty();
    }

    @Test
    void aMissingOrShortFileIsFoundOutWithoutReading() throws IOException {
        SnapshotDirectory.seal(snapshot, HEAD);
        Path table = tables().get(0);
        byte[] bytes = Files.readAllBytes(table);
        Files.write(table, Arrays.copyOf(bytes, bytes.length - 1));
        assertThat(SnapshotDirectory.peek(snapshot)).isEmpty();
        Files.delete(table);
        assertThat(SnapshotDirectory.peek(snapshot)).isEmpty();
    }

    @Test
    void aFileNameThatLeavesTheDirectoryIsRefused() throws IOException {
        SnapshotManifest sealed = SnapshotDirectory.seal(snapshot, HEAD);
        SnapshotManifest evil = sealed.toBuilder()
                .setFiles(0, sealed.getFiles(0).toBuilder().setName("../live/CURRENT"))
                .build();
        ByteString body = evil.toByteString();
        Files.write(
                snapshot.resolve(SnapshotDirectory.MANIFEST_NAME),
                DiskFiles.sha256(body).concat(body).toByteArray());
        assertThat(SnapshotDirectory.verify(snapshot)).isEmpty();
    }

    @Test
    void tablesAreLinkedAndTheRestIsCopied() throws IOException {
        SnapshotDirectory.seal(snapshot, HEAD);
        Path live = directory.resolve("live2");
        SnapshotDirectory.link(snapshot, live);
        String table = tables().get(0).getFileName().toString();
        assertThat(Files.isSameFile(snapshot.resolve(table), live.resolve(table)))
                .isTrue();
        assertThat(Files.isSameFile(snapshot.resolve("CURRENT"), live.resolve("CURRENT")))
                .isFalse();
        assertThat(live.resolve(SnapshotDirectory.MANIFEST_NAME)).doesNotExist();
    }

    private List<Path> tables() throws IOException {
        try (Stream<Path> files = Files.list(snapshot)) {
            return files.filter(file -> file.toString().endsWith(".sst")).toList();
        }
    }
}
