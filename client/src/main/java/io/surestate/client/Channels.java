package io.surestate.client;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.surestate.api.Headers;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.ClientLimits;
import io.surestate.tls.TlsStore;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The client's connections, one per server, on one event loop of its own. Thread-safe.
 *
 * <p>The event loop is not gRPC's shared one, because only our own can be ended at once: a process that has its answer must not
 * wait for idle network threads.
 */
final class Channels implements AutoCloseable {
    private static final int CONNECT_MILLIS_MAX = 3_000;
    private static final int CLOSE_MILLIS_MAX = 500;

    private final EventLoopGroup eventLoop;
    private final Map<Endpoint, Connection> connections = new HashMap<>();
    private final Credentials credentials;
    private final ClientClock clock;
    private long reloadedNanos;
    private Optional<X509Certificate> presented;
    private boolean closed;

    /** @param calls {@code commands} with the credentials' token */
    private record Connection(ManagedChannel channel, CommandChannel commands, Channel calls) {}

    Channels(int threads, Credentials credentials, ClientClock clock) {
        this.credentials = credentials;
        this.clock = clock;
        reloadedNanos = clock.nanos();
        presented = credentials.store().flatMap(TlsStore::certificate);
        eventLoop = newEventLoop(threads);
    }

    /** The successor of this class is missing in Netty 4.1, which Spring Boot 3 and Spark 4.0 impose on their libraries. */
    @SuppressWarnings("deprecation")
    private static EventLoopGroup newEventLoop(int threads) {
        return new io.netty.channel.nio.NioEventLoopGroup(threads, new DefaultThreadFactory("surestate-client", true));
    }

    /** The channel to {@code endpoint}, ready to connect at once even if it just failed. */
    ManagedChannel to(Endpoint endpoint) {
        return connection(endpoint).channel();
    }

    /** As {@link #to}, with the credentials' token, and with concurrent commands on one stream. */
    Channel forCalls(Endpoint endpoint) {
        return connection(endpoint).calls();
    }

    private synchronized Connection connection(Endpoint endpoint) {
        if (closed) {
            throw new IllegalStateException("client: closed (expected: open)");
        }
        credentials.store().ifPresent(this::followCertificates);
        Connection connection = connections.computeIfAbsent(endpoint, this::newConnection);
        if (connection.channel().getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            connection.channel().resetConnectBackoff();
        }
        return connection;
    }

    private Connection newConnection(Endpoint endpoint) {
        // A program that ssctl simulate has started must not take the jobs of a trace for those of a cluster.
        if (System.getenv("SURESTATE_SIMULATOR") != null) {
            throw new IllegalStateException(
                    "a cluster cannot be called under ssctl simulate (expected: only the methods of the round)");
        }
        ManagedChannel channel = open(endpoint);
        CommandChannel commands = new CommandChannel(channel, eventLoop.next());
        return new Connection(channel, commands, credentials.authenticate(commands));
    }

    /** Starts to connect, without waiting; true if the connection is ready already. */
    synchronized boolean connect(Endpoint endpoint) {
        return !closed && to(endpoint).getState(true) == ConnectivityState.READY;
    }

    synchronized boolean isConnected(Endpoint endpoint) {
        Connection connection = connections.get(endpoint);
        return connection != null && connection.channel().getState(false) == ConnectivityState.READY;
    }

    /** A connection keeps the identity of its handshake, so calls after a renewal get a new one. Open calls go on. */
    private void followCertificates(TlsStore store) {
        if (clock.nanos() - reloadedNanos >= TimeUnit.MILLISECONDS.toNanos(TlsStore.RELOAD_MILLIS)) {
            reloadedNanos = clock.nanos();
            store.reload();
        }
        if (!presented.equals(store.certificate())) {
            presented = store.certificate();
            for (Connection connection : connections.values()) {
                connection.channel().enterIdle();
                connection.commands().retireStream();
            }
        }
    }

    private ManagedChannel open(Endpoint endpoint) {
        return credentials
                .configure(NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port()))
                .userAgent(Headers.USER_AGENT)
                .eventLoopGroup(eventLoop)
                .channelType(NioSocketChannel.class)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                .keepAliveTime(ClientLimits.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(ClientLimits.KEEP_ALIVE_ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .directExecutor()
                .disableRetry()
                .disableServiceConfigLookUp()
                .maxInboundMessageSize(ApiLimits.MESSAGE_BYTES_MAX)
                .build();
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        connections.values().forEach(connection -> connection.channel().shutdownNow());
        eventLoop.shutdownGracefully(0, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS).awaitUninterruptibly(CLOSE_MILLIS_MAX);
    }
}
