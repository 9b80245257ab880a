package io.surestate.server.replication.raft;

import io.surestate.server.replication.disk.Directories;
import io.surestate.statemachine.store.SnapshotDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshots that Ratis receives, each transfer into {@code snapshot-<id>/}. Ratis neither verifies, syncs nor deletes them. */
record IncomingSnapshots(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingSnapshots.class);
    private static final String PREFIX = "snapshot-";
    private static final Duration SILENCE_MAX = Duration.ofMinutes(10);

    /**
     * After the last chunk of a transfer: syncs its files, and deletes what earlier transfers left.
     *
     * @return false if the received snapshot is damaged; it is deleted then
     */
    boolean accept() throws IOException {
        boolean accepted = false;
        for (Path transfer : transfers()) {
            if (list(transfer).stream()
                    .anyMatch(snapshot ->
                            SnapshotDirectory.verifyQuickly(snapshot).isPresent())) {
                Directories.syncAll(transfer);
                accepted = true;
            } else {
                Directories.delete(transfer);
            }
        }
        return accepted;
    }

    /** After a transfer's stream has ended. The id comes from another server, so it is never resolved as a path. */
    void delete(String transferId) throws IOException {
        for (Path transfer : transfers()) {
            if (transfer.getFileName().toString().equals(PREFIX + transferId)) {
                Directories.delete(transfer);
            }
        }
    }

    /** Those whose sender lost power, which ends no stream. */
    void deleteAbandoned() throws IOException {
        Instant old = Instant.now().minus(SILENCE_MAX);
        for (Path transfer : transfers()) {
            try {
                if (Directories.newestChange(transfer).isBefore(old)) {
                    LOG.warn("Abandoned snapshot transfer deleted: {}", transfer);
                    Directories.delete(transfer);
                }
            } catch (IOException | UncheckedIOException failed) {
                // Its stream may have ended meanwhile.
                LOG.warn("Snapshot transfer {} not checked: {}", transfer, failed.getMessage());
            }
        }
    }

    private List<Path> transfers() throws IOException {
        return list(directory).stream()
                .filter(child -> child.getFileName().toString().startsWith(PREFIX))
                .toList();
    }

    /** Empty if another thread has just deleted the directory. */
    private static List<Path> list(Path parent) throws IOException {
        try (Stream<Path> children = Files.list(parent)) {
            return children.toList();
        } catch (NoSuchFileException deleted) {
            return List.of();
        }
    }
}
