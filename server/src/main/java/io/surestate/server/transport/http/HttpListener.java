package io.surestate.server.transport.http;

import io.surestate.server.share.SharedLimit;
import io.surestate.tls.TlsContexts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;

/** Jetty on one port, with threads of its own. A connection that stalls holds no thread and is closed when idle. */
final class HttpListener implements AutoCloseable {
    private static final int THREADS_MAX = 16;
    private static final int THREADS_MIN = 2;
    private static final int CONNECTIONS_MAX = 4_096;
    private static final int BACKLOG = 256;
    static final int HEADER_BYTES_MAX = 32 << 10;
    private static final long IDLE_MILLIS_MAX = 30_000;

    private final Server server;
    private final ConnectionGuard guard;
    private final ServerConnector connector;

    /** Binds the port. */
    HttpListener(InetSocketAddress address, Optional<SSLContext> tls, Handler handler) {
        this(address, tls, handler, new ConnectionShares(SharedLimit.above(CONNECTIONS_MAX), BACKLOG));
    }

    HttpListener(InetSocketAddress address, Optional<SSLContext> tls, Handler handler, ConnectionShares shares) {
        QueuedThreadPool threads = new QueuedThreadPool(THREADS_MAX, THREADS_MIN);
        threads.setName("surestate-http");
        threads.setDaemon(true);
        threads.setReservedThreads(0);
        server = new Server(threads, new ScheduledExecutorScheduler("surestate-http-timer", true), null);

        connector = new ServerConnector(server, 0, 1, protocols(tls));
        connector.setHost(address.getHostString());
        connector.setPort(address.getPort());
        connector.setAcceptQueueSize(BACKLOG);
        connector.setIdleTimeout(IDLE_MILLIS_MAX);
        server.addConnector(connector);
        connector.addEventListener(shares);
        guard = new ConnectionGuard(connector, shares, tls.isPresent(), handler);
        server.setHandler(guard);
        server.setErrorHandler(new ProtocolErrors());
        // Some more are accepted, to be refused with a reason.
        server.addBean(new NetworkConnectionLimit((int) shares.limit().max() + BACKLOG, connector));
        try {
            connector.open();
        } catch (IOException cannotListen) {
            Throwable reason = Objects.requireNonNullElse(cannotListen.getCause(), cannotListen);
            throw new UncheckedIOException("http: " + address + ": " + reason.getMessage(), cannotListen);
        }
    }

    private static ConnectionFactory[] protocols(Optional<SSLContext> tls) {
        HttpConfiguration settings = new HttpConfiguration();
        settings.setSendServerVersion(false);
        settings.setRequestHeaderSize(HEADER_BYTES_MAX);
        HttpConnectionFactory http = new HttpConnectionFactory(settings);
        if (tls.isEmpty()) {
            return new ConnectionFactory[] {http};
        }
        // No SNI check: probes and load balancers use any address.
        settings.addCustomizer(new SecureRequestCustomizer(false));
        SslContextFactory.Server context = new SslContextFactory.Server();
        context.setSslContext(tls.get());
        context.setIncludeProtocols(TlsContexts.PROTOCOL);
        context.setWantClientAuth(true);
        return new ConnectionFactory[] {
            new DetectorConnectionFactory(new SslConnectionFactory(context, http.getProtocol())), http
        };
    }

    void start() {
        LifeCycle.start(server);
        guard.sweep();
    }

    int port() {
        return connector.getLocalPort();
    }

    @Override
    public void close() {
        LifeCycle.stop(server);
        connector.close();
    }
}
