package io.surestate.statemachine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.surestate.log.v1.SnapshotFile;
import io.surestate.log.v1.SnapshotManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage that precedes the checksums of a snapshot's manifest. */
class DamagedDatabaseTest {
    private static final SnapshotManifest HEAD = SnapshotManifest.getDefaultInstance();

    @TempDir
    private Path directory;

    private Path snapshot;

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

    private Path file(String pattern) throws IOException {
        return files().stream()
                .filter(file -> file.getFileName().toString().matches(pattern))
                .findFirst()
                .orElseThrow();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(snapshot)) {
            return files.sorted().toList();
        }
    }

    private static void flip(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {".*\\.sst", "MANIFEST-.*"})
    void aDamagedFileIsNotSealed(String pattern) throws IOException {
        Path damaged = file(pattern);
        for (int offset = 0; offset < Files.size(damaged) - 60; offset += 37) {
            flip(damaged, offset);
            assertThatThrownBy(() -> SnapshotDirectory.seal(snapshot, HEAD), "byte %d", offset)
                    .isInstanceOf(DamagedFileException.class)
                    .hasMessageContaining(snapshot.toString());
            assertThat(SnapshotDirectory.peek(snapshot)).isEmpty();
            flip(damaged, offset);
        }
        assertThat(SnapshotDirectory.seal(snapshot, HEAD).getFilesList()).isNotEmpty();
    }

    /** RocksDB takes it for a write that a crash interrupted, and opens an earlier state. */
    @Test
    void aLostLastRecordOfTheManifestIsNotSealed() throws IOException {
        Path manifest = file("MANIFEST-.*");
        Files.write(
                manifest,
                ByteString.copyFrom(Files.readAllBytes(manifest))
                        .substring(0, (int) Files.size(manifest) - 100)
                        .toByteArray());

        assertThatThrownBy(() -> SnapshotDirectory.seal(snapshot, HEAD)).isInstanceOf(DamagedFileException.class);
    }

    /** As 0.2.0 would have sealed it. */
    @Test
    void damageThatWasSealedIsFound() throws IOException {
        SnapshotManifest.Builder manifest = SnapshotDirectory.seal(snapshot, HEAD).toBuilder();
        flip(file(".*\\.sst"), 3);
        for (SnapshotFile.Builder file : manifest.getFilesBuilderList()) {
            Path path = snapshot.resolve(file.getName());
            file.setChecksum(DiskFiles.sha256(path)).setCrc32C(DiskFiles.crc32c(path));
        }
        ByteString body = manifest.build().toByteString();
        Files.write(
                snapshot.resolve(SnapshotDirectory.MANIFEST_NAME),
                DiskFiles.sha256(body).concat(body).toByteArray());

        assertThat(SnapshotDirectory.peek(snapshot)).isPresent();
        assertThat(SnapshotDirectory.verify(snapshot)).isEmpty();
        assertThat(SnapshotDirectory.verifyQuickly(snapshot)).isEmpty();
    }

    @Test
    void verifyingChangesNothing() throws IOException {
        SnapshotDirectory.seal(snapshot, HEAD);
        List<Path> before = files();

        assertThat(SnapshotDirectory.verify(snapshot)).isPresent();

        assertThat(files()).isEqualTo(before);
        assertThat(SnapshotDirectory.verify(snapshot)).isPresent();
    }
}
