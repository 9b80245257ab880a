package io.surestate.server.transport.http;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Serves {@code /metrics} (Prometheus text), {@code /metrics/nodes} (the same of each node; many lines, on the leader
 * only), {@code /metrics/agents} (targets to scrape), {@code /healthz} (the process lives) and {@code /readyz} (it can serve a linearizable read); {@code /} lists
 * them. GET only.
 */
public final class HttpEndpoint implements AutoCloseable {
    private static final long READ_MILLIS_MAX = 1_000;
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String PAGES = """
            surestated; for ssctl there is another port (client, 7300 unless configured otherwise).
            /ui             the web console
            /v1/            the HTTP API; see /v1/openapi.json
            /metrics        of this server, for Prometheus
            /metrics/nodes  of each node; on the leader only
            /metrics/agents the agents, for the service discovery of Prometheus
            /healthz        the process lives
            /readyz         it can tell the newest state
            """;
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    private final HttpListener listener;
    private final Map<String, Supplier<CompletableFuture<Page>>> pages;

    private final HttpAccess access;

    /** The sources of the pages for Prometheus. */
    public record Monitoring(Supplier<String> metrics, Supplier<String> nodeMetrics, Supplier<String> agentTargets) {}

    private record Page(int status, String type, String body) {
        static Page line(int status, String text) {
            return new Page(status, TEXT, text + "\n");
        }

        CompletableFuture<Page> now() {
            return CompletableFuture.completedFuture(this);
        }
    }

    /**
     * Binds the port.
     *
     * @param read completes when this server can serve a linearizable read
     * @param applications get each request first, and check access themselves
     */
    public HttpEndpoint(
            InetSocketAddress address,
            Monitoring monitoring,
            Supplier<CompletableFuture<?>> read,
            Optional<SSLContext> tls,
            HttpAccess access,
            Handler... applications) {
        this.access = access;

        pages = Map.of(
                "/",
                () -> new Page(200, TEXT, PAGES).now(),
                "/metrics",
                () -> new Page(200, PROMETHEUS, monitoring.metrics().get()).now(),
                "/metrics/nodes",
                () -> new Page(200, PROMETHEUS, monitoring.nodeMetrics().get()).now(),
                "/metrics/agents",
                () -> new Page(200, JsonReplies.JSON, monitoring.agentTargets().get()).now(),
                "/healthz",
                () -> Page.line(200, "ok").now(),
                "/readyz",
                () -> readiness(read.get()));
        Handler.Sequence handlers = new Handler.Sequence(applications);
        handlers.addHandler(new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                serve(request)
                        .exceptionally(HttpEndpoint::unavailable)
                        .thenAccept(page -> send(page, response, callback));
                return true;
            }
        });
        listener = new HttpListener(address, tls, handlers);
    }

    /** Every path that is served. */
    public Set<String> paths() {
        return pages.keySet();
    }

    private CompletableFuture<Page> serve(Request request) {
        HttpAccess.Attempt attempt = HttpAccess.Attempt.of(request);
        return access.check(attempt)
                .thenComposeAsync(
                        denial -> denial.map(denied -> Page.line(denied.status(), denied.message())
                                        .now())
                                .orElseGet(() -> route(request.getMethod(), attempt.path())),
                        request.getComponents().getExecutor());
    }

    private CompletableFuture<Page> route(String method, String path) {
        return method.equals("GET")
                ? pages.getOrDefault(path, new Page(404, TEXT, PAGES)::now).get()
                : new Page(405, TEXT, "").now();
    }

    private static CompletableFuture<Page> readiness(CompletableFuture<?> read) {
        return read.thenApply(view -> Page.line(200, "ready"))
                .completeOnTimeout(
                        Page.line(503, "read: the newest state is not here yet (expected: try again)"),
                        READ_MILLIS_MAX,
                        TimeUnit.MILLISECONDS);
    }

    private static Page unavailable(Throwable wrapped) {
        return Page.line(
                503,
                String.valueOf(
                        Objects.requireNonNullElse(wrapped.getCause(), wrapped).getMessage()));
    }

    private static void send(Page page, Response response, Callback callback) {
        response.setStatus(page.status());
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, page.type());
        if (page.status() == 401) {
            response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer");
        }
        Content.Sink.write(response, true, page.body(), callback);
    }

    public void start() {
        listener.start();
    }

    public int port() {
        return listener.port();
    }

    @Override
    public void close() {
        listener.close();
    }
}
