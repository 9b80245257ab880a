package io.surestate.server.replication.raft;

import io.surestate.server.replication.log.SnapshotSource;
import java.io.IOException;
import java.nio.file.Path;

/** Replaces the log and snapshots of a stopped server with a snapshot from the others. Its term and vote are kept. */
public final class StorageRepair {
    private StorageRepair() {}

    /**
     * The snapshot comes first, so that a repair that fails or is killed has lost nothing.
     *
     * @param source must give a snapshot with every entry that this server acknowledged and that can still be committed
     * @return the revision of the snapshot
     */
    public static long run(RaftSettings settings, SnapshotSource source) throws IOException {
        Path logDirectory = settings.logDirectory();
        SnapshotStore snapshots = new SnapshotStore(settings.directory());
        snapshots.open();
        LogFiles log = new LogFiles(logDirectory, settings.reachedFile());
        new StorageRecovery(snapshots, log, logDirectory, source).fetch("left unchanged, because");
        log.discard();
        return snapshots.newestIndex();
    }
}
