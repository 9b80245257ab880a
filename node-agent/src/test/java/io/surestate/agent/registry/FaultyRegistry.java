package io.surestate.agent.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;

/** Serves the image of a layout on loopback, under any name and tag, and misbehaves as it is set to. */
final class FaultyRegistry implements AutoCloseable {
    enum Fault {
        NONE,
        RATE_LIMIT,
        SILENT,
        STALLED_LAYER,
        WRONG_LAYER,
        WRONG_MANIFEST
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final HttpsServer server;
    private final Path layout;
    private final String manifest;
    volatile Fault fault = Fault.NONE;

    /** If it is not empty, a client must first exchange it for an access token, as at Azure's registries. */
    volatile String identityToken = "";

    FaultyRegistry(Path layout, String manifest, SSLContext tls) throws IOException {
        this.layout = layout;
        this.manifest = manifest;
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.setExecutor(threads);
        server.createContext("/v2/", exchange -> {
            try (exchange) {
                serve(exchange);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
    }

    String host() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private void serve(HttpExchange exchange) throws IOException, InterruptedException {
        String path = exchange.getRequestURI().getPath();
        if (fault == Fault.SILENT) {
            closed.await();
        } else if (!identityToken.isEmpty()
                && !"Bearer granted".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            authenticate(exchange);
        } else if (path.equals("/v2/")) {
            exchange.sendResponseHeaders(200, -1);
        } else if (fault == Fault.RATE_LIMIT) {
            exchange.getResponseHeaders().add("Retry-After", "0");
            exchange.sendResponseHeaders(429, -1);
        } else {
            send(exchange, path.contains("/manifests/"), path);
        }
    }

    private void authenticate(HttpExchange exchange) throws IOException {
        if (new String(exchange.getRequestBody().readAllBytes(), UTF_8).contains("refresh_token=" + identityToken)) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("{\"access_token\": \"granted\"}".getBytes(UTF_8));
        } else if (exchange.getRequestMethod().equals("POST")) {
            exchange.sendResponseHeaders(400, -1);
        } else {
            exchange.getResponseHeaders()
                    .add("WWW-Authenticate", "Bearer realm=\"https://" + host() + "/v2/token\",service=\"mock\"");
            exchange.sendResponseHeaders(401, -1);
        }
    }

    private void send(HttpExchange exchange, boolean isManifest, String path) throws IOException, InterruptedException {
        String digest = isManifest ? manifest : path;
        byte[] content = Files.readAllBytes(layout.resolve("blobs/sha256/" + digest.replaceFirst(".*:", "")));
        boolean layer = content[0] != '{';
        if (fault == (isManifest ? Fault.WRONG_MANIFEST : Fault.WRONG_LAYER) && (isManifest || layer)) {
            content[content.length - 3] ^= 1;
        }
        exchange.getResponseHeaders().add("Content-Type", "application/vnd.oci.image.manifest.v1+json");
        exchange.sendResponseHeaders(200, content.length);
        boolean stalls = layer && fault == Fault.STALLED_LAYER;
        exchange.getResponseBody().write(content, 0, stalls ? content.length / 2 : content.length);
        exchange.getResponseBody().flush();
        if (stalls) {
            closed.await();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
        threads.shutdownNow();
    }
}
