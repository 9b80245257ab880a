package io.surestate.testkit.log;

import io.surestate.server.replication.log.FollowerTerm;
import io.surestate.server.replication.log.Peers;
import java.util.concurrent.CompletableFuture;

/** Of a server that has none. */
final class AlonePeers implements Peers {
    @Override
    public CompletableFuture<Long> term(String serverId) {
        throw new IllegalStateException(serverId);
    }

    @Override
    public CompletableFuture<Long> readIndex(String serverId, FollowerTerm asking) {
        throw new IllegalStateException(serverId);
    }
}
