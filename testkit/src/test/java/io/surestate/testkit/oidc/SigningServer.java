package io.surestate.testkit.oidc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.surestate.server.access.oidc.OidcIssuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** An OpenID provider on loopback HTTPS, with discovery, signing keys and endpoints that a test defines. Thread-safe. */
public final class SigningServer implements AutoCloseable {
    public static final String AUDIENCE = "surestate";
    static final String DISCOVERY = "/.well-known/openid-configuration";
    private static final String PASSWORD = "testing";

    private final HttpsServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Path ca;
    private final Map<String, Function<Map<String, String>, Map<String, ?>>> routes = new ConcurrentHashMap<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final JWK firstKey = new RSAKeyGenerator(2048).keyID("first").generate();
    private volatile JWK key = firstKey;

    public SigningServer(Path directory) throws Exception {
        KeyStore store = selfSigned(directory.resolve("issuer.p12"));
        String encoded = Base64.getMimeEncoder()
                .encodeToString(store.getCertificate("mykey").getEncoded());
        ca = Files.writeString(
                directory.resolve("issuer-ca.pem"),
                "\uFEFF-----BEGIN CERTIFICATE-----\r\n" + encoded + "\r\n-----END CERTIFICATE-----\r\n\r\n");
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        // A browser opens idle connections, each of which blocks a thread.
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        reset();
        server.start();
    }

    private static KeyStore selfSigned(Path file) throws Exception {
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        Process process = new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=issuer",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        file.toString())
                .start();
        assertThat(process.waitFor()).isZero();
        return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    }

    void reset() {
        key = firstKey;
        requests.set(0);
        route(
                DISCOVERY,
                form -> Map.of(
                        "issuer",
                        url(),
                        "jwks_uri",
                        url() + "/keys",
                        "device_authorization_endpoint",
                        url() + "/device",
                        "authorization_endpoint",
                        url() + "/authorize",
                        "scopes_supported",
                        List.of("openid", "groups"),
                        "token_endpoint",
                        url() + "/token",
                        "revocation_endpoint",
                        url() + "/revoke"));
        route("/keys", form -> new JWKSet(key).toJSONObject());
    }

    /** A response with the member {@code error} gets status 400. */
    public void route(String path, Function<Map<String, String>, Map<String, ?>> handler) {
        routes.put(path, handler);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.incrementAndGet();
            Map<String, String> form = new HashMap<>();
            for (String field :
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8).split("&", -1)) {
                String[] pair = field.split("=", 2);
                form.put(pair[0], URLDecoder.decode(pair[pair.length - 1], StandardCharsets.UTF_8));
            }
            Map<String, ?> response = routes.getOrDefault(
                            exchange.getRequestURI().getPath(), any -> Map.of("error", "not_found"))
                    .apply(form);
            byte[] body = new ObjectMapper().writeValueAsBytes(response);
            exchange.sendResponseHeaders(response.containsKey("error") ? 400 : 200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    public String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    public Path ca() {
        return ca;
    }

    int requests() {
        return requests.get();
    }

    JWK publicKey() {
        return key.toPublicJWK();
    }

    /** Group {@code ops} has role admin; group {@code ml} has role user in tenant {@code research}. */
    public OidcIssuer config() {
        return new OidcIssuer(
                url(),
                AUDIENCE,
                ca.toString(),
                "email",
                false,
                "",
                "",
                List.of(new OidcIssuer.Binding("ops", "admin", ""), new OidcIssuer.Binding("ml", "user", "research")));
    }

    /** Of alice@example.com in group {@code ml}, valid for a day. */
    public JWTClaimsSet.Builder claims(Instant now) {
        return new JWTClaimsSet.Builder()
                .issuer(url())
                .audience(AUDIENCE)
                .subject("17")
                .jwtID(UUID.randomUUID().toString())
                .claim("email", "alice@example.com")
                .claim("email_verified", true)
                .claim("groups", List.of("staff", "ml"))
                .claim("iat", now.getEpochSecond())
                .claim("exp", now.getEpochSecond() + 86_400);
    }

    public String sign(JWTClaimsSet.Builder claims) {
        JWK current = key;
        JWSAlgorithm algorithm = current instanceof RSAKey ? JWSAlgorithm.RS256 : JWSAlgorithm.ES256;
        SignedJWT jwt = new SignedJWT(
                new JWSHeader.Builder(algorithm).keyID(current.getKeyID()).build(), claims.build());
        try {
            jwt.sign(new DefaultJWSSignerFactory().createJWSSigner(current));
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
        return jwt.serialize();
    }

    /** Withdraws the current key. */
    void rotateKey() throws JOSEException {
        key = new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
