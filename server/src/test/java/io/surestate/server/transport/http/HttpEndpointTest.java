package io.surestate.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpEndpointTest {
    private final HttpEndpoint endpoint = new HttpEndpoint(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new HttpEndpoint.Monitoring(() -> "of the server\n", () -> "of the nodes\n", () -> "[]"),
            () -> CompletableFuture.failedFuture(new IllegalStateException("no leader")),
            Optional.empty(),
            HttpAccess.OPEN);
    private final HttpClient client = HttpClient.newHttpClient();

    HttpEndpointTest() {
        endpoint.start();
    }

    @AfterEach
    void close() {
        endpoint.close();
    }

    private HttpResponse<String> get(String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + endpoint.port() + path);
        return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void eachPageHasItsOwnPath() throws Exception {
        assertThat(get("/metrics").body()).isEqualTo("of the server\n");
        assertThat(get("/metrics/nodes").body()).isEqualTo("of the nodes\n");
        assertThat(get("/healthz").body()).isEqualTo("ok\n");
        assertThat(get("/readyz").statusCode()).isEqualTo(503);
    }

    @Test
    void whoeverIsLostIsToldWhatThereIs() throws Exception {
        assertThat(get("/").statusCode()).isEqualTo(200);
        HttpResponse<String> lost = get("/metricz");
        assertThat(lost.statusCode()).isEqualTo(404);
        assertThat(lost.body()).contains("/metrics ", "/readyz ", "7300");
    }
}
