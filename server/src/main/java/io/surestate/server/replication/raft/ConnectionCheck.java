package io.surestate.server.replication.raft;

import java.net.SocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides which connections to the Raft port are served. It is asked for every call. */
public interface ConnectionCheck {
    ConnectionCheck NONE = (local, remote) -> Optional.empty();

    /** Returns why the connection is refused. */
    Optional<String> problem(@Nullable SocketAddress local, @Nullable SocketAddress remote);
}
