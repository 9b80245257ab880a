package io.surestate.server.replication.apply;

import io.surestate.server.replication.disk.Directories;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.store.NativeLibrary;
import io.surestate.statemachine.store.RocksStateStore;
import io.surestate.statemachine.store.SnapshotDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The directory of the live RocksDB. It is a disposable cache: each start hard-links a snapshot and replays the log, so
 * a half-flushed database is never read.
 */
public final class StateDirectory {
    private final Path parent;
    private final Path live;

    public StateDirectory(Path directory) {
        this.parent = directory;
        this.live = directory.resolve("live");
    }

    /** Unpacks RocksDB's native library here. Verifying a snapshot needs it, before any database is open. */
    public void loadRocksDb() {
        try {
            NativeLibrary.load(Files.createDirectories(parent));
        } catch (IOException cannotCreate) {
            throw new UncheckedIOException(cannotCreate);
        }
    }

    /** A fresh database with the snapshot's content; empty without one. */
    public StateEngine open(Optional<Path> snapshotDirectory) {
        try {
            Directories.delete(live);
            Files.createDirectories(parent);
            snapshotDirectory.ifPresent(snapshot -> SnapshotDirectory.link(snapshot, live));
            return StateEngine.open(RocksStateStore.open(live));
        } catch (IOException cannotOpen) {
            throw new UncheckedIOException(cannotOpen);
        }
    }
}
