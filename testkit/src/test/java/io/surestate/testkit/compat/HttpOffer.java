package io.surestate.testkit.compat;

import io.surestate.server.transport.http.HttpAccess;
import io.surestate.server.transport.http.HttpEndpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What a server's HTTP port answers: a line for each path with status and type. */
final class HttpOffer {
    private HttpOffer() {}

    /** Asks an endpoint that can tell the newest state, and one that cannot. */
    static Offer all() {
        Offer offer = new Offer();
        add("", CompletableFuture.completedFuture(""), offer);
        add(" while not ready", CompletableFuture.failedFuture(new IllegalStateException("no leader")), offer);
        return offer;
    }

    private static void add(String when, CompletableFuture<?> read, Offer offer) {
        InetSocketAddress free = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (HttpEndpoint endpoint = new HttpEndpoint(
                free,
                new HttpEndpoint.Monitoring(() -> "", () -> "", () -> ""),
                () -> read,
                Optional.empty(),
                HttpAccess.OPEN)) {
            endpoint.start();
            for (String path : endpoint.paths()) {
                HttpResponse<String> reply = get("http://127.0.0.1:" + endpoint.port() + path);
                offer.add("GET " + path + when + ": " + reply.statusCode() + " "
                        + reply.headers().firstValue("Content-Type").orElse(""));
            }
        }
    }

    static HttpResponse<String> get(String address) {
        try {
            return HttpClient.newHttpClient()
                    .send(HttpRequest.newBuilder(URI.create(address)).build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException unreachable) {
            throw new UncheckedIOException(unreachable);
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(hurried);
        }
    }
}
