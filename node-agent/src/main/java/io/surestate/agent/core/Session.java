package io.surestate.agent.core;

import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.TaskReport;
import java.util.List;
import java.util.Optional;

/** The state of the session with the servers. Immutable; replaced by {@link AgentCore} only. */
sealed interface Session {
    /** No stream; the next one is opened at {@code openMillis}. */
    record Idle(long openMillis) implements Session {}

    /** A hello was sent at {@code sinceMillis} with {@code inventory} of {@code snapshot}; no welcome yet. */
    record Registering(
            long stream, long sinceMillis, List<TaskReport> inventory, NodeSnapshot snapshot, long nextHeartbeatMillis)
            implements Session {
        Registering beaten(long next) {
            return new Registering(stream, sinceMillis, inventory, snapshot, next);
        }
    }

    /**
     * The leader registered this node.
     *
     * @param snapshot of the node, with the hardware that was registered
     * @param desired newest desired state of this stream, once one arrived
     */
    record Serving(
            long stream, long epoch, NodeSnapshot snapshot, long nextHeartbeatMillis, Optional<DesiredState> desired)
            implements Session {
        Serving beaten(long next) {
            return new Serving(stream, epoch, snapshot, next, desired);
        }

        Serving seeing(NodeSnapshot now) {
            return new Serving(stream, epoch, now, nextHeartbeatMillis, desired);
        }

        Serving with(DesiredState newer) {
            return new Serving(stream, epoch, snapshot, nextHeartbeatMillis, Optional.of(newer));
        }
    }
}
