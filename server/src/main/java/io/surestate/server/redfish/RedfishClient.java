package io.surestate.server.redfish;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.surestate.api.Names;
import io.surestate.daemon.DurationText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads and posts JSON with basic authentication. It follows no redirect and no link to another host, so the password
 * goes only where it was configured to. It repeats what a busy service has declined. Thread-safe; calls block.
 */
public final class RedfishClient {
    private static final int BODY_BYTES_MAX = 1 << 20;
    private static final int ATTEMPTS_MAX = 3;
    private static final int PAUSE_SECONDS_DEFAULT = 1;
    private static final int PAUSE_SECONDS_MAX = 5;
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
     * @param timeLimit of each request
     */
    public RedfishClient(URI service, String user, Optional<Path> passwordFile, RedfishTrust trust, Duration timeLimit)
            throws IOException {
        this.service = service;
        this.user = user;
        this.passwordFile = passwordFile;
        this.timeLimit = timeLimit;
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(timeLimit)
                .sslContext(trust.context())
                .build();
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

    /** Reads the resource at an absolute path, such as an {@code @odata.id}. */
    public JsonNode get(String path) throws IOException {
        return send(request(path).GET().build(), path);
    }

    /** Calls an action; the answer is a missing node if it is empty. */
    public JsonNode post(String path, Map<String, ?> body) throws IOException {
        return send(
                request(path)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)))
                        .build(),
                path);
    }

    private HttpRequest.Builder request(String path) throws IOException {
        if (!path.matches("/(?!/)[\\w./:~%#@+=,-]{0,1000}")) {
            throw new IOException(Names.message("link", path, "an absolute path"));
        }
        HttpRequest.Builder request;
        try {
            request = HttpRequest.newBuilder(service.resolve(path))
                    .header("Accept", "application/json")
                    .header("OData-Version", "4.0");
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

    /** An action that failed for another reason than a busy service may have run, so only a read is repeated then. */
    private JsonNode send(HttpRequest request, String path) throws IOException {
        for (int attempt = 1; ; attempt++) {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            HttpResponse<Void> response = exchange(request, path, body);
            if (response.statusCode() / 100 == 2) {
                if (body.size() > BODY_BYTES_MAX) {
                    throw new IOException(path + ": an answer of more than 1Mi");
                }
                return json(body).orElseThrow(() -> new IOException(path + ": an answer that is no JSON"));
            }
            RedfishError error = new RedfishError(
                    response.statusCode(), json(body).orElse(JSON.missingNode()).path("error"));
            boolean repeatable =
                    error.isBusy() || (error.isServerError() && request.method().equals("GET"));
            if (!repeatable || attempt == ATTEMPTS_MAX) {
                throw new IOException(path + ": " + error.describe());
            }
            pause(response, path);
        }
    }

    private HttpResponse<Void> exchange(HttpRequest request, String path, ByteArrayOutputStream body)
            throws IOException {
        CompletableFuture<HttpResponse<Void>> pending = http.sendAsync(
                request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part ->
                        part.filter(bytes -> body.size() <= BODY_BYTES_MAX).ifPresent(body::writeBytes)));
        try {
            return pending.get(timeLimit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            throw new IOException(path + ": no answer within " + DurationText.of(timeLimit), late);
        } catch (ExecutionException failed) {
            throw new IOException(path + ": " + failed.getCause(), failed);
        } catch (InterruptedException stopping) {
            throw interrupted(path, stopping);
        } finally {
            pending.cancel(true);
        }
    }

    private static void pause(HttpResponse<Void> response, String path) throws IOException {
        int seconds = response.headers()
                .firstValue("Retry-After")
                .filter(text -> text.matches("[0-9]{1,9}"))
                .map(Integer::parseInt)
                .orElse(PAUSE_SECONDS_DEFAULT);
        try {
            TimeUnit.SECONDS.sleep(Math.min(seconds, PAUSE_SECONDS_MAX));
        } catch (InterruptedException stopping) {
            throw interrupted(path, stopping);
        }
    }

    private static IOException interrupted(String path, InterruptedException stopping) {
        Thread.currentThread().interrupt();
        return new IOException(path + ": interrupted", stopping);
    }

    private static Optional<JsonNode> json(ByteArrayOutputStream body) {
        try {
            return Optional.of(JSON.readTree(body.toByteArray()));
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }
}
