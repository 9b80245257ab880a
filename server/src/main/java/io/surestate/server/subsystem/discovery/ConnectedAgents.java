package io.surestate.server.subsystem.discovery;

import io.surestate.api.v1.AgentTls;
import io.surestate.api.v1.ClusterMembers;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.ServerMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Exchanges with each agent what its next connection depends on: it learns the members, and reports its certificates. Thread-safe. */
public final class ConnectedAgents {
    static final int SAMPLE_MAX = 31;
    static final int REPORT_BYTES_MAX = 32 << 10;

    private final Supplier<ClusterMembers> members;
    private final Map<Exchange, AgentTls> reports = new ConcurrentHashMap<>();

    ConnectedAgents(Supplier<ClusterMembers> members) {
        this.members = members;
    }

    public Exchange open() {
        return new Exchange();
    }

    /** The order of identity hashes makes this a random sample. */
    List<AgentTls> sample() {
        return reports.values().stream().limit(SAMPLE_MAX).toList();
    }

    /** Belongs to one control stream. */
    public final class Exchange {
        private ClusterMembers sent = ClusterMembers.getDefaultInstance();
        private boolean closed;

        private Exchange() {}

        public synchronized void received(Heartbeat heartbeat) {
            if (closed || heartbeat.getTls().getSerializedSize() > REPORT_BYTES_MAX) {
                reports.remove(this);
            } else if (heartbeat.hasTls()) {
                reports.put(this, heartbeat.getTls());
            }
        }

        /** Adds the members to the acknowledgement of a heartbeat if they have changed. */
        public synchronized ServerMessage withMembers(ServerMessage message) {
            ClusterMembers present = message.hasHeartbeatAck() ? members.get() : sent;
            if (present.equals(sent)) {
                return message;
            }
            sent = present;
            return message.toBuilder()
                    .setHeartbeatAck(message.getHeartbeatAck().toBuilder().setMembers(present))
                    .build();
        }

        public synchronized void close() {
            closed = true;
            reports.remove(this);
        }
    }
}
