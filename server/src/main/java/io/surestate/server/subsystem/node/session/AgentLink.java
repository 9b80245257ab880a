package io.surestate.server.subsystem.node.session;

import io.surestate.api.v1.ServerMessage;
import io.surestate.server.error.Refused;

/** One agent's control stream, seen from the leader. Safe to call from the leader loop at any time; a dead link ignores everything. */
public interface AgentLink {
    void send(ServerMessage message);

    /** False while earlier messages are still in this server's buffers. */
    default boolean ready() {
        return true;
    }

    /** Ends the stream and tells the agent why. */
    void refuse(Refused reason);
}
