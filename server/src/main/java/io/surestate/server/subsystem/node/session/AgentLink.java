package io.surestate.server.subsystem.node.session;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.ServerMessage;
import io.surestate.server.error.Refused;

/** One agent's control stream, seen from the leader. Safe to call from the leader loop at any time; a dead link ignores everything. */
public interface AgentLink {
    void send(ServerMessage message);

    /** False while earlier messages are still in this server's buffers. */
    default boolean ready() {
        return true;
    }

    /** Of the TLS key that authenticated the connection; empty = none did. */
    default ByteString keySha256() {
        return ByteString.EMPTY;
    }

    /** Ends the stream and tells the agent why. */
    void refuse(Refused reason);
}
