package io.surestate.manifest.oidc;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.Names;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Fetches the JSON documents of an OpenID provider: over HTTPS only, bounded in size, and without following redirects. Thread-safe; blocks.
 *
 * @param issuer its URL
 * @param ca PEM file of the authorities to trust, read for each request; empty = those of the JVM
 * @param proxy of this process; not stored with a login
 */
public record OidcProvider(
        String issuer, String ca, @JsonIgnore HttpsProxy proxy) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    public OidcProvider {
        proxy = Objects.requireNonNullElse(proxy, HttpsProxy.UNSET);
    }

    public static Optional<String> urlProblem(String field, String url) {
        if (!isHttps(url) && url.contains("@")) {
            return Optional.of(field + ": contains credentials (expected: an https URL without them)");
        }
        return isHttps(url) ? Optional.empty() : Optional.of(Names.message(field, url, "an https URL"));
    }

    private static boolean isHttps(String url) {
        try {
            URI uri = new URI(url);
            return "https".equals(uri.getScheme())
                    && uri.getHost() != null
                    && uri.getUserInfo() == null
                    && uri.getPort() <= 65_535;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /** Looks up an endpoint, such as {@code jwks_uri}, in the discovery document. */
    public URI endpoint(String name) throws IOException {
        return https(name + " in the discovery document", discover().path(name).asText());
    }

    /** Whether the discovery document lists the scope. */
    public boolean supportsScope(String scope) throws IOException {
        return discover()
                .path("scopes_supported")
                .valueStream()
                .anyMatch(each -> each.asText().equals(scope));
    }

    private JsonNode discover() throws IOException {
        JsonNode metadata = get(https("issuer", issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration"));
        String declared = metadata.path("issuer").asText();
        if (!declared.equals(issuer)) {
            throw new IOException(Names.message("issuer in the discovery document", declared, issuer));
        }
        return metadata;
    }

    private static URI https(String field, String url) throws IOException {
        Optional<String> problem = urlProblem(field, url);
        if (problem.isPresent()) {
            throw new IOException(problem.get());
        }
        return URI.create(url);
    }

    public JsonNode get(URI endpoint) throws IOException {
        return response(open(endpoint), Set.of(200));
    }

    /** Posts a form. An OAuth refusal is returned as its document, which has the member {@code error}. */
    public JsonNode post(URI endpoint, Map<String, String> form) throws IOException {
        String body = form.entrySet().stream()
                .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        HttpsURLConnection connection = open(endpoint);
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
        try (OutputStream out = connection.getOutputStream()) {
            out.write(body.getBytes(StandardCharsets.UTF_8));
        }
        // Providers differ in the status of a refusal.
        return response(connection, Set.of(200, 400, 401, 403, 428, 429));
    }

    private HttpsURLConnection open(URI endpoint) throws IOException {
        HttpsURLConnection connection = proxy.open(endpoint);
        if (!ca.isEmpty()) {
            connection.setSSLSocketFactory(socketFactory());
        }
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setRequestProperty("Accept", "application/json");
        return connection;
    }

    private static JsonNode response(HttpsURLConnection connection, Set<Integer> expected) throws IOException {
        try {
            int status = connection.getResponseCode();
            InputStream in = status == 200 ? connection.getInputStream() : connection.getErrorStream();
            if (in == null || !expected.contains(status)) {
                throw new IOException(connection.getURL() + ": HTTP status " + status + " (expected: 200)");
            }
            byte[] body = in.readNBytes(RESPONSE_BYTES_MAX + 1);
            if (body.length > RESPONSE_BYTES_MAX) {
                throw new IOException(connection.getURL() + ": response too large (expected: at most 1Mi)");
            }
            return JSON.readTree(body);
        } catch (JsonProcessingException e) {
            // The parser's message quotes the response, which may hold tokens.
            throw new IOException(connection.getURL() + ": malformed response (expected: JSON)");
        } finally {
            connection.disconnect();
        }
    }

    private SSLSocketFactory socketFactory() throws IOException {
        try {
            byte[] pem =
                    Files.readString(Path.of(ca)).replace("\uFEFF", "").strip().getBytes(StandardCharsets.UTF_8);
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate authority :
                    CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem))) {
                store.setCertificateEntry("ca" + store.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException | IOException e) {
            throw new IOException("issuer's CA: " + ca + " (expected: a readable file of PEM certificates)", e);
        }
    }
}
