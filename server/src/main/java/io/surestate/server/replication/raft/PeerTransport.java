package io.surestate.server.replication.raft;

import io.surestate.api.limits.ClientLimits;
import io.surestate.tls.TlsContexts;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.IdentityCipherSuiteFilter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.JdkSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/** Ratis' gRPC transport with our snapshot transfer and {@link ForcedVoteDeadline}. Public because Ratis instantiates it by class name. */
public final class PeerTransport implements RpcType {
    private static final String TLS = "surestate.tls";
    private static final String CHECK = "surestate.check";
    private static final String INTERCEPTORS = "surestate.interceptors";

    /** Passes a context for mutual TLS. Ratis' own TLS settings could not end connections whose authority was removed. */
    static Parameters parameters(Optional<SSLContext> tls, ConnectionCheck check, ServerInterceptor... interceptors) {
        Parameters parameters = new Parameters();
        parameters.put(CHECK, check, ConnectionCheck.class);
        parameters.put(INTERCEPTORS, interceptors, ServerInterceptor[].class);
        tls.ifPresent(context -> parameters.put(TLS, context, SSLContext.class));
        return parameters;
    }

    @Override
    public String name() {
        return PeerTransport.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        Optional<SSLContext> tls = Optional.ofNullable(parameters).map(given -> given.get(TLS, SSLContext.class));
        Optional<SslContext> outgoing = tls.map(context -> http2(context, true));
        List<ServerInterceptor> interceptors = Optional.ofNullable(parameters)
                .map(given -> given.get(INTERCEPTORS, ServerInterceptor[].class))
                .map(List::of)
                .orElse(List.of());
        ConnectionCheck check = Optional.ofNullable(parameters)
                .map(given -> given.get(CHECK, ConnectionCheck.class))
                .orElse(ConnectionCheck.NONE);
        return new GrpcFactory(parameters) {
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                GrpcServicesImpl.Builder transport = GrpcServicesImpl.newBuilder()
                        .setServer(server)
                        .setCustomizer((port, services) -> {
                            interceptors.forEach(port::intercept);
                            // The last interceptor runs first.
                            return port.intercept(new TransferCleanup(server))
                                    .intercept(refusing(check))
                                    .permitKeepAliveTime(ClientLimits.KEEP_ALIVE_SECONDS / 2, TimeUnit.SECONDS);
                        });
                tls.map(context -> http2(context, false))
                        .ifPresent(incoming -> transport
                                .setAdminSslContext(incoming)
                                .setClientSslContext(incoming)
                                .setServerSslContextForServer(incoming)
                                .setServerSslContextForClient(outgoing.orElseThrow()));
                return ForcedVoteDeadline.around(
                        transport.build(),
                        RaftServerConfigKeys.Rpc.timeoutMin(server.getProperties())
                                .toLong(TimeUnit.MILLISECONDS));
            }

            @Override
            public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                return new SnapshotSendingAppender(server, leader, follower, outgoing);
            }
        };
    }

    private static ServerInterceptor refusing(ConnectionCheck check) {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                Optional<String> problem = check.problem(
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
                if (problem.isEmpty()) {
                    return next.startCall(call, headers);
                }
                call.close(Status.PERMISSION_DENIED.withDescription(problem.get()), new Metadata());
                return new ServerCall.Listener<>() {};
            }
        };
    }

    /** In the types of Ratis' shaded Netty. */
    private static SslContext http2(SSLContext context, boolean client) {
        ApplicationProtocolConfig alpn = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                "h2");
        return new JdkSslContext(
                context,
                client,
                TlsContexts.CIPHERS,
                IdentityCipherSuiteFilter.INSTANCE,
                alpn,
                ClientAuth.REQUIRE,
                new String[] {TlsContexts.PROTOCOL},
                false);
    }
}
