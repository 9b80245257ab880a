package io.surestate.server.subsystem.node;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.AgentMessage;
import io.surestate.api.v1.AgentsGrpc;
import io.surestate.api.v1.ExecOutput;
import io.surestate.api.v1.ExecRequest;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.OutputChunk;
import io.surestate.api.v1.SendOutputResponse;
import io.surestate.api.v1.ServerMessage;
import io.surestate.server.access.auth.JobTokenKeys;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.discovery.ConnectedAgents;
import io.surestate.server.subsystem.node.relay.ExecRelay;
import io.surestate.server.subsystem.node.relay.OutputRelay;
import io.surestate.server.subsystem.node.session.AgentHub;
import io.surestate.server.subsystem.node.session.AgentLink;
import java.util.Optional;

/** The Agents gRPC service: hands each stream's messages to the hub on the leader loop. Followers refuse agents. */
public final class AgentsService extends AgentsGrpc.AgentsImplBase {
    private final AgentHub hub;
    private final OutputRelay relay;
    private final ExecRelay execs;
    private final LeaderCalls leaderCalls;
    private final JobTokenKeys jobTokenKeys;
    private final ConnectedAgents connected;

    public AgentsService(
            AgentHub hub,
            OutputRelay relay,
            ExecRelay execs,
            LeaderCalls leaderCalls,
            JobTokenKeys jobTokenKeys,
            ConnectedAgents connected) {
        this.connected = connected;
        this.jobTokenKeys = jobTokenKeys;
        this.hub = hub;
        this.relay = relay;
        this.execs = execs;
        this.leaderCalls = leaderCalls;
    }

    @Override
    public StreamObserver<AgentMessage> connect(StreamObserver<ServerMessage> toAgent) {
        ConnectedAgents.Exchange exchange = connected.open();
        WireLink link = new WireLink((ServerCallStreamObserver<ServerMessage>) toAgent, exchange);
        if (!leaderCalls.leading()) {
            link.refuse(leaderCalls.notLeader());
        }
        return new StreamObserver<>() {
            @Override
            public void onNext(AgentMessage message) {
                exchange.received(message.getHeartbeat());
                handle(link, message);
            }

            @Override
            public void onError(Throwable broken) {
                hub.onLoop(() -> hub.closed(link));
            }

            @Override
            public void onCompleted() {
                hub.onLoop(() -> hub.closed(link));
                link.complete();
            }
        };
    }

    private void handle(WireLink link, AgentMessage message) {
        switch (message.getBodyCase()) {
            case HELLO -> hello(link, message.getHello());
            case HEARTBEAT -> heartbeat(link, message.getHeartbeat());
            case REPORT -> hub.onLoop(() -> hub.report(link, message.getReport()));
            case EVIDENCE -> hub.onLoop(() -> hub.evidence(link, message.getEvidence()));
            case BODY_NOT_SET -> {
                // A newer agent's message; nothing to do for this server.
            }
        }
    }

    /** Heartbeats and reports count only for the node of an authorized hello. */
    private void hello(WireLink link, Hello received) {
        Authorizer.nodeRefusal(received.getNodeName()).ifPresentOrElse(link::refuse, () -> {
            Hello hello = jobTokenKeys.take(received);
            link.hello = Optional.of(hello);
            hub.onLoop(() -> hub.hello(link, hello));
        });
    }

    private void heartbeat(WireLink link, Heartbeat heartbeat) {
        link.hello.ifPresent(hello -> hub.renewAheadOfLoop(link, hello, heartbeat.getSequence()));
        hub.onLoop(() -> hub.heartbeat(link, heartbeat));
    }

    @Override
    public StreamObserver<OutputChunk> sendOutput(StreamObserver<SendOutputResponse> toAgent) {
        return relay.receive((ServerCallStreamObserver<SendOutputResponse>) toAgent);
    }

    @Override
    public StreamObserver<ExecOutput> attachExec(StreamObserver<ExecRequest> toAgent) {
        return execs.receive((ServerCallStreamObserver<ExecRequest>) toAgent);
    }

    /** Serialises what several threads send; grpc observers are not thread-safe. */
    private static final class WireLink implements AgentLink {
        private final ServerCallStreamObserver<ServerMessage> out;
        private final ByteString keySha256 = Callers.keySha256();
        private final ConnectedAgents.Exchange exchange;
        private boolean ended;
        private volatile boolean closed;
        private volatile Optional<Hello> hello = Optional.empty();

        WireLink(ServerCallStreamObserver<ServerMessage> out, ConnectedAgents.Exchange exchange) {
            this.exchange = exchange;
            this.out = out;
            // Without a handler a cancelled call would throw on send.
            out.setOnCancelHandler(exchange::close);
            out.setOnCloseHandler(() -> {
                closed = true;
                exchange.close();
            });
        }

        @Override
        public synchronized void send(ServerMessage message) {
            if (!ended && !out.isCancelled()) {
                out.onNext(exchange.withMembers(message));
            }
        }

        @Override
        public ByteString keySha256() {
            return keySha256;
        }

        @Override
        public boolean ready() {
            return out.isReady() || out.isCancelled() || closed;
        }

        @Override
        public synchronized void refuse(Refused reason) {
            if (!ended && !out.isCancelled()) {
                ended = true;
                out.onError(reason.toGrpc());
            }
        }

        synchronized void complete() {
            if (!ended && !out.isCancelled()) {
                ended = true;
                out.onCompleted();
            }
        }
    }
}
