package io.surestate.agent.net;

import io.surestate.agent.core.AgentLink;
import io.surestate.api.v1.AgentMessage;
import io.surestate.api.v1.ClusterMembers;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.ServerMessage;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsStore;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Adds the node's certificates and clock to its heartbeats, and passes on the members that the leader names. Agent thread only. */
public final class DiscoveringLink implements AgentLink {
    private final GrpcAgentLink link;
    private final Optional<TlsStore> tls;
    private final Consumer<ClusterMembers> onMembers;
    private final InstantSource time;
    private Optional<Reported> reported = Optional.empty();

    private record Reported(long stream, List<X509Certificate> chain, List<X509Certificate> authorities) {}

    public DiscoveringLink(
            GrpcAgentLink link, Optional<TlsStore> tls, Consumer<ClusterMembers> onMembers, InstantSource time) {
        this.link = link;
        this.tls = tls;
        this.onMembers = onMembers;
        this.time = time;
    }

    @Override
    public void open(long stream, AgentLink.Events events) {
        link.open(stream, new AgentLink.Events() {
            @Override
            public void message(long number, ServerMessage message, long nowMillis) {
                if (message.getHeartbeatAck().hasMembers()) {
                    onMembers.accept(message.getHeartbeatAck().getMembers());
                }
                events.message(number, message, nowMillis);
            }

            @Override
            public void closed(long number, ErrorDetail why, long nowMillis) {
                events.closed(number, why, nowMillis);
            }
        });
    }

    @Override
    public void send(long stream, AgentMessage message) {
        link.send(
                stream,
                message.hasHeartbeat()
                        ? message.toBuilder()
                                .setHeartbeat(completed(stream, message.getHeartbeat().toBuilder()))
                                .build()
                        : message);
    }

    private Heartbeat.Builder completed(long stream, Heartbeat.Builder heartbeat) {
        Optional<Reported> present =
                tls.map(store -> new Reported(stream, store.key().orElseThrow().chain(), store.authorities()));
        if (present.isPresent() && !present.equals(reported)) {
            reported = present;
            heartbeat
                    .getTlsBuilder()
                    .setChain(Pem.encode(present.get().chain()))
                    .setAuthorities(Pem.encode(present.get().authorities()))
                    .setHost(link.server().host());
        }
        return heartbeat.hasTelemetry() ? heartbeat.setWallMillis(time.millis()) : heartbeat;
    }

    @Override
    public void close(long stream, boolean failed) {
        link.close(stream, failed);
    }
}
