package io.surestate.server.redfish;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.surestate.api.Names;
import io.surestate.daemon.DurationText;
import io.surestate.tls.Pem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Reads and posts JSON with basic authentication. It follows no redirect and no link to another host, so the password
 * goes only where it was configured to. Thread-safe; calls block.
 */
public final class RedfishClient {
    private static final int BODY_BYTES_MAX = 1 << 20;
    private static final JsonMapper JSON = new JsonMapper();

    private final URI service;
    private final String user;
    private final Optional<Path> passwordFile;
    private final Duration timeLimit;
    private final HttpClient http;

    /**
     * Starts a thread, so create it when it is first needed.
     *
     * @param service any URL of the service
     * @param passwordFile read for each request; empty = no authentication
     * @param ca the certificates to trust; empty = the system's
     * @param timeLimit of each request
     */
    public RedfishClient(URI service, String user, Optional<Path> passwordFile, Optional<Path> ca, Duration timeLimit)
            throws IOException {
        this.service = service;
        this.user = user;
        this.passwordFile = passwordFile;
        this.timeLimit = timeLimit;
        HttpClient.Builder client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(timeLimit);
        if (ca.isPresent()) {
            client.sslContext(trusting(ca.get()));
        }
        this.http = client.build();
    }

    private RedfishClient(URI service, RedfishClient like) {
        this.service = service;
        this.user = like.user;
        this.passwordFile = like.passwordFile;
        this.timeLimit = like.timeLimit;
        this.http = like.http;
    }

    /** A client of another service with the same account, which shares this one's thread. */
    public RedfishClient of(URI other) {
        return new RedfishClient(other, this);
    }

    private static SSLContext trusting(Path ca) throws IOException {
        try {
            KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
            roots.load(null, null);
            for (X509Certificate root : Pem.certificates(ca)) {
                roots.setCertificateEntry("root-" + roots.size(), root);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(roots);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | RuntimeException unusable) {
            throw new IOException(ca + ": " + unusable.getMessage(), unusable);
        }
    }

    /** Reads the resource at an absolute path, such as an {@code @odata.id}. */
    public JsonNode get(String path) throws IOException {
        return send(request(path).GET(), path);
    }

    /** Calls an action; the answer is a missing node if it is empty. */
    public JsonNode post(String path, Map<String, ?> body) throws IOException {
        return send(
                request(path)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body))),
                path);
    }

    private HttpRequest.Builder request(String path) throws IOException {
        if (!path.matches("/(?!/)[\\w./:~%#@+=,-]{0,1000}")) {
            throw new IOException(Names.message("link", path, "an absolute path"));
        }
        HttpRequest.Builder request;
        try {
            request = HttpRequest.newBuilder(service.resolve(path)).header("Accept", "application/json");
        } catch (IllegalArgumentException malformed) {
            throw new IOException(Names.message("link", path, "an absolute path"), malformed);
        }
        if (passwordFile.isPresent()) {
            String password = Files.readString(passwordFile.get()).replaceFirst("[\\r\\n]+$", "");
            byte[] credentials = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        return request;
    }

    private JsonNode send(HttpRequest.Builder request, String path) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        CompletableFuture<HttpResponse<Void>> pending = http.sendAsync(
                request.build(),
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part ->
                        part.filter(bytes -> body.size() <= BODY_BYTES_MAX).ifPresent(body::writeBytes)));
        int status;
        try {
            status = pending.get(timeLimit.toMillis(), TimeUnit.MILLISECONDS).statusCode();
        } catch (TimeoutException late) {
            throw new IOException(path + ": no answer within " + DurationText.of(timeLimit), late);
        } catch (ExecutionException failed) {
            throw new IOException(path + ": " + failed.getCause(), failed);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new IOException(path + ": interrupted", stopping);
        } finally {
            pending.cancel(true);
        }
        if (status / 100 != 2) {
            throw new IOException(path + ": HTTP status " + status);
        }
        if (body.size() > BODY_BYTES_MAX) {
            throw new IOException(path + ": an answer of more than 1Mi");
        }
        try {
            return JSON.readTree(body.toByteArray());
        } catch (JsonProcessingException malformed) {
            throw new IOException(path + ": an answer that is no JSON", malformed);
        }
    }
}
