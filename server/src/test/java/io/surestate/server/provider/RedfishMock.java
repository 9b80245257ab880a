package io.surestate.server.provider;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** DMTF's mockup of a rack server on a loopback port, with a power state that the advertised reset action changes. */
final class RedfishMock implements AutoCloseable {
    static final String SYSTEM = "/redfish/v1/Systems/437XR1138R2";
    private static final JsonMapper JSON = new JsonMapper();
    private static final Path MOCKUP =
            Path.of(System.getProperty("surestate.data", "../../shared/data"), "redfish", "public-rackmount1");

    final List<String> resets = new CopyOnWriteArrayList<>();
    volatile String power = "Off";

    /** The next actions get these instead of being performed. */
    final Queue<Failure> actionFailures = new ConcurrentLinkedQueue<>();

    /** The next reads get these. */
    final Queue<Failure> readFailures = new ConcurrentLinkedQueue<>();

    /** Those of the requests that came in. */
    final List<String> odataVersions = new CopyOnWriteArrayList<>();

    private final HttpServer server;

    record Failure(int status, String messageId, String message) {}

    RedfishMock() throws IOException {
        this(HttpServer.create());
    }

    /** With TLS. */
    static RedfishMock presenting(KeyStore store, String password) throws IOException, GeneralSecurityException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, password.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        return new RedfishMock(server);
    }

    private RedfishMock(HttpServer server) throws IOException {
        assumeTrue(Files.isDirectory(MOCKUP), MOCKUP + " is missing");
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath().replaceFirst("/$", "");
            String account =
                    "Basic " + Base64.getEncoder().encodeToString("admin:secret".getBytes(StandardCharsets.UTF_8));
            odataVersions.add(String.valueOf(exchange.getRequestHeaders().getFirst("OData-Version")));
            Failure failure = (exchange.getRequestMethod().equals("POST") ? actionFailures : readFailures).poll();
            if (failure != null) {
                fail(exchange, failure);
            } else if (path.startsWith("/redfish/v1/")
                    && !account.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.sendResponseHeaders(401, -1);
            } else if (exchange.getRequestMethod().equals("POST")) {
                exchange.sendResponseHeaders(reset(path, JSON.readTree(exchange.getRequestBody())), -1);
            } else if (path.equals("/redfish") || Files.exists(file(path))) {
                byte[] body =
                        JSON.writeValueAsBytes(path.equals("/redfish") ? Map.of("v1", "/redfish/v1/") : read(path));
                exchange.getResponseHeaders().add("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            } else {
                exchange.sendResponseHeaders(404, -1);
            }
        }
    }

    private static void fail(HttpExchange exchange, Failure failure) throws IOException {
        ObjectNode body = JSON.createObjectNode();
        body.putObject("error")
                .put("message", "See ExtendedInfo for more information.")
                .putArray("@Message.ExtendedInfo")
                .addObject()
                .put("MessageId", failure.messageId())
                .put("Message", failure.message());
        exchange.getRequestBody().readAllBytes();
        exchange.getResponseHeaders().add("Retry-After", "0");
        exchange.sendResponseHeaders(failure.status(), 0);
        exchange.getResponseBody().write(JSON.writeValueAsBytes(body));
    }

    private static Path file(String path) {
        return Path.of(MOCKUP + path.replaceFirst("^/redfish/v1", ""), "index.json");
    }

    private JsonNode read(String path) throws IOException {
        ObjectNode resource = (ObjectNode) JSON.readTree(file(path).toFile());
        return path.equals(SYSTEM) ? resource.put("PowerState", power) : resource;
    }

    /** A graceful shutdown lasts until the test ends it. */
    private int reset(String path, JsonNode body) throws IOException {
        JsonNode action = read(SYSTEM).path("Actions").path("#ComputerSystem.Reset");
        if (!path.equals(action.path("target").asText())
                || action.path("ResetType@Redfish.AllowableValues")
                        .valueStream()
                        .noneMatch(body.path("ResetType")::equals)) {
            return 400;
        }
        String type = body.path("ResetType").asText();
        resets.add(type);
        power = Map.of("ForceOff", "Off", "GracefulShutdown", "PoweringOff").getOrDefault(type, "On");
        return 204;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
