package io.surestate.server.replication.log;

import io.surestate.server.replication.log.LogConsumer.SnapshotPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Where a starting server gets a snapshot when its own are damaged. */
@FunctionalInterface
public interface SnapshotSource {
    SnapshotSource NONE = (voters, directory) -> Optional.empty();

    /**
     * Writes a verified snapshot of the newest committed state into a new directory. Blocks.
     *
     * @param voters as this server knew them last, itself included
     * @return empty if no server gave one now
     * @throws MembershipChangedException if the cluster has other voters by now, which a snapshot would not tell this server
     */
    Optional<SnapshotPosition> fetch(List<Voter> voters, Path directory) throws IOException;
}
