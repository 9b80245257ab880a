package io.surestate.server.replication.raft;

import io.surestate.server.replication.disk.Directories;
import io.surestate.server.replication.log.LogConsumer.SnapshotPosition;
import io.surestate.server.replication.log.LogStoppedException;
import io.surestate.server.replication.log.SnapshotSource;
import io.surestate.server.replication.log.Voter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.statemachine.SnapshotInfo;

/** At start, before Ratis opens them: brings snapshots and log into a state from which all committed entries follow. Not thread-safe. */
final class StorageRecovery {
    private final SnapshotStore snapshots;
    private final LogFiles log;
    private final Path configuration;
    private final SnapshotSource peers;

    /** @param logDirectory where Ratis keeps the log and, in {@code raft-meta.conf}, the last configuration that it applied */
    StorageRecovery(SnapshotStore snapshots, LogFiles log, Path logDirectory, SnapshotSource peers) {
        this.snapshots = snapshots;
        this.log = log;
        this.configuration = logDirectory.resolve("raft-meta.conf");
        this.peers = peers;
    }

    void run() throws IOException {
        long usable = snapshots.newestIndex();
        long damaged = snapshots.newestDamagedIndex();
        log.repair(Math.max(usable, damaged));
        if (damaged > usable) {
            if (log.leadsFrom(usable, damaged)) {
                log.repair(usable);
            } else {
                fetch("damaged, and");
            }
        }
        SnapshotInfo newest = snapshots.getLatestSnapshot();
        if (newest != null) {
            log.discardIfSuperseded(newest.getTerm(), newest.getIndex());
        }
    }

    /** Snapshots share most files by hard links, so one damaged file often ruins both. Term and vote are intact: the server stays a voter. */
    void fetch(String finding) throws IOException {
        List<Voter> voters = voters();
        if (voters.size() < 2) {
            throw new LogStoppedException(
                    "dataDir: " + finding + " no other server is known to repair it from"
                            + " (expected: if it is damaged, surestated restore with a backup; or, if this server was joining, an empty directory and --join)");
        }
        Path directory = snapshots.newDirectory();
        SnapshotPosition position = peers.fetch(voters, directory)
                .orElseThrow(
                        () -> new LogStoppedException(
                                "dataDir: " + finding
                                        + " no other server gave a snapshot (expected: a quorum of the other servers; then try again)"));
        Directories.syncAll(directory);
        snapshots.publish(directory, position);
    }

    private List<Voter> voters() throws IOException {
        if (!Files.exists(configuration)) {
            return List.of();
        }
        return LogEntryProto.parseFrom(Files.readAllBytes(configuration))
                .getConfigurationEntry()
                .getPeersList()
                .stream()
                .map(peer -> new Voter(peer.getId().toStringUtf8(), peer.getAddress(), peer.getClientAddress()))
                .toList();
    }
}
