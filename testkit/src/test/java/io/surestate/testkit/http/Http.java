package io.surestate.testkit.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.tls.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** An HTTP client for one server of a test cluster. */
public final class Http {
    static final Duration PATIENCE = Duration.ofSeconds(90);

    final String url;
    private final String token;
    private final Optional<SSLContext> tls;
    private final HttpClient client;

    public record Reply(int status, HttpHeaders headers, String body) {
        public JsonNode json(int expected) {
            assertThat(status).as(body).isEqualTo(expected);
            return parse(body);
        }

        /** Code and detail of a problem document with this status. */
        String problem(int expected) {
            JsonNode problem = json(expected);
            assertThat(headers.firstValue("Content-Type")).contains("application/problem+json");
            return problem.get("code").asText() + ": " + problem.get("detail").asText();
        }
    }

    /** @param token empty = none */
    public Http(ClusterLayout layout, int server, String token) {
        this(layout, layout.config(server).http(), token);
    }

    /** @param address of a server, or of a proxy with a certificate of the cluster's authority */
    Http(ClusterLayout layout, String address, String token) {
        this.token = token;
        tls = layout.security().map(secured -> trusting(layout.pki().ca()));
        url = (tls.isPresent() ? "https://" : "http://") + address;
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        tls.ifPresent(builder::sslContext);
        client = builder.build();
    }

    private static SSLContext trusting(Path ca) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry("ca", Pem.certificates(ca).get(0));
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException failed) {
            throw new IllegalStateException(failed);
        }
    }

    static JsonNode parse(String json) {
        try {
            return new ObjectMapper().readTree(json);
        } catch (IOException invalid) {
            throw new UncheckedIOException(invalid);
        }
    }

    public Reply get(String path, String... headers) {
        return send("GET", path, new byte[0], headers);
    }

    /** Waits until a value of the reply, named by a JSON pointer, has this text. The server may still be starting. */
    void awaitValue(String path, String pointer, String value) {
        await().atMost(PATIENCE)
                .ignoreException(CompletionException.class)
                .untilAsserted(() ->
                        assertThat(get(path).json(200).at(pointer).asText()).isEqualTo(value));
    }

    /** Single quotes in the body become double quotes. */
    Reply post(String path, String body, String... headers) {
        return send("POST", path, body.replace('\'', '"').getBytes(UTF_8), headers);
    }

    Reply send(String method, String path, byte[] body, String... headers) {
        HttpResponse<String> reply = client.sendAsync(
                        request(path, headers)
                                .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        return new Reply(reply.statusCode(), reply.headers(), reply.body());
    }

    /** To be closed. */
    Stream<String> lines(String path, String... headers) {
        return client.sendAsync(request(path, headers).build(), HttpResponse.BodyHandlers.ofLines())
                .join()
                .body();
    }

    private HttpRequest.Builder request(String path, String... headers) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + path)).timeout(PATIENCE);
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return headers.length == 0 ? request : request.headers(headers);
    }

    /** A connection with a small receive buffer, on which exactly this text was sent. */
    Socket raw(String text) throws IOException {
        Socket socket = tls.isPresent() ? tls.get().getSocketFactory().createSocket() : new Socket();
        socket.setReceiveBufferSize(16 << 10);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.connect(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), URI.create(url).getPort()));
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return socket;
    }

    /** Sends a request line and headers, but no body. */
    Socket open(String methodAndPath, String... headers) throws IOException {
        return raw(methodAndPath + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Bearer " + token
                + "\r\n" + Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining()) + "\r\n");
    }

    static int status(Socket socket) throws IOException {
        return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
    }

    /** Reads to the end and closes. */
    static String rest(Socket socket) throws IOException {
        try (socket) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
