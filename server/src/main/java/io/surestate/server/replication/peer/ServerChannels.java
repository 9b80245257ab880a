package io.surestate.server.replication.peer;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import io.surestate.api.Headers;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.ClientLimits;
import io.surestate.server.replication.log.Voter;
import io.surestate.tls.TlsContexts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Connections to the client ports of other servers, opened when first used. Thread-safe. */
public final class ServerChannels implements AutoCloseable {
    private static final int CONNECT_MILLIS_MAX = 3_000;

    private final Supplier<List<Voter>> voters;
    private final Optional<SslContext> tls;
    private final Map<String, ManagedChannel> byAddress = new ConcurrentHashMap<>();

    /** {@code voters} tells where each server is at present. */
    public ServerChannels(Supplier<List<Voter>> voters) {
        this(voters, Optional.empty());
    }

    /** As above, encrypted if there is a context. */
    public ServerChannels(Supplier<List<Voter>> voters, Optional<SSLContext> tls) {
        this.voters = voters;
        this.tls = tls.map(TlsContexts::grpcClient);
    }

    /** To a voter; empty for a server that is none, or none any more. */
    public Optional<ManagedChannel> to(String serverId) {
        return address(serverId).map(this::toAddress);
    }

    /** To any server, host:port; ready to connect at once, however long it was away. */
    public ManagedChannel toAddress(String clientAddress) {
        ManagedChannel channel = byAddress.computeIfAbsent(clientAddress, this::open);
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        return channel;
    }

    /** Uses keepalive to detect peers that lost power. */
    private ManagedChannel open(String address) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(address);
        tls.ifPresentOrElse(builder::sslContext, builder::usePlaintext);
        // gRPC would follow the JVM's proxy settings, which are meant for an OIDC provider.
        return builder.proxyDetector(target -> null)
                .userAgent(Headers.USER_AGENT)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                .keepAliveTime(ClientLimits.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(ClientLimits.KEEP_ALIVE_ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .maxInboundMessageSize(ApiLimits.MESSAGE_BYTES_MAX)
                .build();
    }

    /** Later calls use new connections, and so a renewed certificate. Open calls go on. */
    public void reconnect() {
        byAddress.values().forEach(ManagedChannel::enterIdle);
    }

    public Optional<String> address(String serverId) {
        return voters.get().stream()
                .filter(voter -> voter.id().equals(serverId))
                .map(Voter::clientAddress)
                .findFirst();
    }

    @Override
    public void close() {
        byAddress.values().forEach(ManagedChannel::shutdownNow);
    }
}
