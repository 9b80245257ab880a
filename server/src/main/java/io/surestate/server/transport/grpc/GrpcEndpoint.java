package io.surestate.server.transport.grpc;

import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslContext;
import io.surestate.api.limits.ApiLimits;
import io.surestate.server.access.oidc.OidcVerifier;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.MalformedRequests;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Configures the gRPC server of the client port. */
public final class GrpcEndpoint {
    private static final long KEEP_ALIVE_SECONDS_MIN = 5;
    /** Keepalive detects peers that lost power without closing their connections. */
    private static final long KEEP_ALIVE_SECONDS = 30;

    private GrpcEndpoint() {}

    public static Server create(
            InetSocketAddress address,
            Optional<SslContext> tls,
            List<ServerServiceDefinition> services,
            Executor requests,
            MessageMemoryLimit messages) {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .executor(requests)
                .flowControlWindow(MessageMemoryLimit.WINDOW_BYTES)
                .addStreamTracerFactory(messages)
                .maxInboundMessageSize(ApiLimits.MESSAGE_BYTES_MAX)
                .maxInboundMetadataSize(2 * OidcVerifier.TOKEN_CHARS_MAX)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(KEEP_ALIVE_SECONDS_MIN, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .intercept(LeaderCalls.recogniseForwarded());
        tls.ifPresent(builder::sslContext);
        services.forEach(service ->
                builder.addService(ServerInterceptors.intercept(MalformedRequests.refusedBy(service), messages)));
        return builder.build();
    }
}
