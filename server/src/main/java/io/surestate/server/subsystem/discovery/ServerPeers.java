package io.surestate.server.subsystem.discovery;

import io.grpc.StatusRuntimeException;
import io.surestate.api.HostPort;
import io.surestate.api.v1.AgentTls;
import io.surestate.api.v1.DiscoveryGrpc;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.SampleAgentTlsRequest;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsException;
import io.surestate.tls.TlsPeers;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Finds the servers and agents that must accept this server's new certificates. Not thread-safe. */
final class ServerPeers implements TlsPeers {
    private static final long ANSWER_SECONDS_MAX = 5;
    /** During an election no server has agents, so the last sample counts for so long. */
    private static final long SAMPLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    /** A server without a sample waits so long for a leader and its agents. The new files may be what restores the quorum. */
    private static final long RECONNECT_SECONDS_MAX = 30;

    private final ServerContext server;
    private final ConnectedAgents connected;
    private final LongSupplier nanos;
    private List<AgentTls> sample = List.of();
    private long sampledNanos;

    ServerPeers(ServerContext server, ConnectedAgents connected, LongSupplier nanos) {
        this.server = server;
        this.connected = connected;
        this.nanos = nanos;
        this.sampledNanos = nanos.getAsLong() - SAMPLE_NANOS_MAX;
    }

    @Override
    public List<InetSocketAddress> servers() {
        return server.log().voters().stream()
                .filter(voter -> !voter.id().equals(server.serverId()))
                .flatMap(voter -> HostPort.parse(voter.clientAddress()).stream())
                .map(address -> InetSocketAddress.createUnresolved(address.host(), address.port()))
                .toList();
    }

    /** Nobody dials the Raft port of a single server. */
    @Override
    public List<String> ownHosts() {
        List<Voter> voters = server.log().voters();
        return voters.stream()
                .filter(voter -> voter.id().equals(server.serverId()))
                .flatMap(self -> voters.size() == 1
                        ? Stream.of(self.clientAddress())
                        : Stream.of(self.clientAddress(), self.peerAddress()))
                .flatMap(address -> HostPort.parse(address).stream())
                .map(HostPort::host)
                .distinct()
                .toList();
    }

    @Override
    public List<TlsPeers.Agent> agents() {
        List<AgentTls> fresh = sampleOfLeader();
        if (!fresh.isEmpty() || nanos.getAsLong() - sampledNanos > SAMPLE_NANOS_MAX) {
            sample = fresh;
            sampledNanos = nanos.getAsLong();
        }
        if (sample.isEmpty()
                && nanos.getAsLong() - sampledNanos < TimeUnit.SECONDS.toNanos(RECONNECT_SECONDS_MAX)
                && hasReadyNode()) {
            throw new TlsException("no agent has reported its certificates to a leader; waiting up to "
                    + RECONNECT_SECONDS_MAX + " s for one");
        }
        return sample.stream().flatMap(ServerPeers::parse).toList();
    }

    private boolean hasReadyNode() {
        return server.controllers().views().newest().state().nodes().stream()
                .anyMatch(entry -> entry.node().getStatus().getState() == NodeState.NODE_STATE_READY);
    }

    private List<AgentTls> sampleOfLeader() {
        String leader = server.api().leader().leaderHint();
        if (server.api().leader().leading() || leader.isEmpty()) {
            return connected.sample();
        }
        try {
            List<AgentTls> agents = DiscoveryGrpc.newBlockingStub(
                            server.channels().toAddress(leader))
                    .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                    .sampleAgentTls(SampleAgentTlsRequest.getDefaultInstance())
                    .getAgentsList();
            // This server needs the name of a load balancer, but not that of the leader.
            String leaderHost = HostPort.parse(leader).map(HostPort::host).orElse("");
            return agents.stream()
                    .map(agent -> agent.getHost().equals(leaderHost)
                            ? agent.toBuilder().clearHost().build()
                            : agent)
                    .toList();
        } catch (StatusRuntimeException olderOrUnreachable) {
            return List.of();
        }
    }

    private static Stream<TlsPeers.Agent> parse(AgentTls report) {
        try {
            return Stream.of(new TlsPeers.Agent(
                    Pem.certificates("chain", report.getChain()),
                    Pem.certificates("authorities", report.getAuthorities()),
                    report.getHost()));
        } catch (TlsException malformed) {
            return Stream.empty();
        }
    }
}
