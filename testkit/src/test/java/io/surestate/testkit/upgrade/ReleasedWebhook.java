package io.surestate.testkit.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Receives the webhook call that a release's data has stored. The URL is stored too, so the address is fixed. */
final class ReleasedWebhook implements AutoCloseable {
    static final String JOB = "notifies";

    private static final int PORT = 7380;

    static final String URL = "http://" + ReleasedData.ADDRESS + ":" + PORT;

    private final List<String> bodies = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    /** Allows the URL on the servers that start later. It defers every call, so the server keeps the delivery. */
    ReleasedWebhook(ClusterLayout layout) throws IOException {
        Files.writeString(layout.webhooksFile(), "allow: [" + URL + "]\n");
        server = HttpServer.create(new InetSocketAddress(ReleasedData.ADDRESS, PORT), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                exchange.getResponseHeaders().add("Retry-After", "1800");
                exchange.sendResponseHeaders(503, -1);
            }
        });
        server.start();
    }

    List<String> bodies() {
        return List.copyOf(bodies);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
