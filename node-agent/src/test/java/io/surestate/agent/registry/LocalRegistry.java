package io.surestate.agent.registry;

import static org.awaitility.Awaitility.await;

import io.surestate.daemon.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Debian's docker-registry on loopback, with TLS and a password. */
final class LocalRegistry implements AutoCloseable {
    static final String USER = "alice";
    static final String PASSWORD = "wonderland";

    private static final String HTPASSWD = "alice:$2y$04$o98K8DTshFDu8K3jX5NliuULzJ9PO9Ff4HTyB.NSThsR2ukUxZzNi\n";

    private final Path directory;
    private final String host;
    private final Process process;

    LocalRegistry(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            host = "127.0.0.1:" + free.getLocalPort();
        }
        Path certificate = Files.createDirectories(certDir()).resolve("ca.crt");
        run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry"
                + " -addext subjectAltName=IP:127.0.0.1 -keyout " + directory.resolve("key") + " -out " + certificate);
        Files.writeString(directory.resolve("users"), HTPASSWD);
        Path config = Files.writeString(directory.resolve("config.yml"), """
                version: 0.1
                storage: {filesystem: {rootdirectory: %1$s/data}}
                auth: {htpasswd: {realm: test, path: %1$s/users}}
                http: {addr: "%2$s", tls: {certificate: %3$s, key: %1$s/key}}
                """.formatted(directory, host, certificate));
        process = new ProcessBuilder("docker-registry", "serve", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        await().atMost(Duration.ofMinutes(2)).until(() -> log().contains("listening on"));
    }

    String host() {
        return host;
    }

    Path certDir() {
        return directory.resolve("certs");
    }

    /** For another server with the same certificate. */
    SSLContext tls() throws IOException, GeneralSecurityException {
        Path store = directory.resolve("key.p12");
        run("openssl pkcs12 -export -passout pass:" + PASSWORD + " -in "
                + certDir().resolve("ca.crt") + " -inkey " + directory.resolve("key") + " -out " + store);
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    /** Copies the only image of a layout, with all of its platforms. */
    void push(Path layout, String name) throws IOException {
        run("skopeo copy --all --retry-times=3 --preserve-digests --dest-cert-dir " + certDir() + " --dest-creds "
                + USER + ":" + PASSWORD + " oci:" + layout + " docker://" + host + "/" + name);
    }

    /** How often each blob was sent, by its digest. */
    Map<String, Long> downloads() throws IOException {
        return Pattern.compile("\"GET /v2/\\S+/blobs/(\\S+) HTTP/\\S+ 200")
                .matcher(log())
                .results()
                .collect(Collectors.groupingBy(match -> match.group(1), Collectors.counting()));
    }

    /** How often each manifest or index of a repository was sent, by the tag or digest that was asked for. */
    Map<String, Long> manifestDownloads(String repository) throws IOException {
        return Pattern.compile("\"GET /v2/" + repository + "/manifests/(\\S+) HTTP/\\S+ 200")
                .matcher(log())
                .results()
                .collect(Collectors.groupingBy(match -> match.group(1), Collectors.counting()));
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    private static void run(String command) throws IOException {
        List<String> words = List.of(command.split(" "));
        new Program(words.get(0), Program.Bounds.ofSystem(Duration.ofMinutes(2)))
                .execute(words.subList(1, words.size()));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
