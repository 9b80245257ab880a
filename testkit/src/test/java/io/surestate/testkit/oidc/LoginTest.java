package io.surestate.testkit.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.Checksums;
import io.surestate.cli.Ssctl;
import io.surestate.cli.SsctlMain;
import io.surestate.client.Endpoint;
import io.surestate.command.CliContext;
import io.surestate.command.oidc.LoginStore;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.manifest.oidc.HttpsProxy;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ssctl login} against a secured server and a provider whose refresh tokens work once. */
@Tag("security")
class LoginTest {
    private static final String ALICE = "oidc:alice@example.com";
    private static SigningServer issuer;
    private static JvmCluster cluster;

    @TempDir
    Path home;

    private final Queue<String> pollErrors = new ConcurrentLinkedQueue<>();
    private final List<Long> pauses = new CopyOnWriteArrayList<>();
    private final AtomicInteger issued = new AtomicInteger();
    private volatile Map<String, String> environment = Map.of();
    private volatile String challenge;
    private volatile Duration ahead = Duration.ZERO;
    private volatile Map<String, Object> claims = Map.of();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        issuer = new SigningServer(directory);
        Path auth = directory.resolve("auth.yaml");
        new ObjectMapper().writeValue(auth.toFile(), Map.of("oidc", List.of(issuer.config())));
        cluster = JvmCluster.start(ClusterLayout.of(directory, 1).secured(ConfigFile.read(auth, AuthConfig.class)));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        issuer.close();
    }

    @BeforeEach
    void configure() throws IOException {
        Files.writeString(
                Files.createDirectories(home.resolve(".config/surestate")).resolve("config.yaml"),
                "server: %s\nca: %s\noidc: {issuer: '%s', clientId: surestate, ca: %s}\n"
                        .formatted(
                                cluster.layout().endpoint(0),
                                cluster.layout().pki().ca(),
                                issuer.url(),
                                issuer.ca()));
        issuer.route("/device", this::device);
        issuer.route("/token", this::token);
    }

    /** Insists on PKCE, as Keycloak does for a client that has it on. */
    private Map<String, ?> device(Map<String, String> form) {
        challenge = form.get("code_challenge");
        if (!"S256".equals(form.get("code_challenge_method"))) {
            return Map.of("error", "invalid_request");
        }
        return Map.of(
                "device_code",
                "d&1",
                "user_code",
                "WXYZ",
                "verification_uri",
                issuer.url() + "/confirm",
                "expires_in",
                60);
    }

    private boolean meetsChallenge(String verifier) {
        byte[] hash = Checksums.sha256().digest(verifier.getBytes(StandardCharsets.US_ASCII));
        return verifier.matches("[A-Za-z0-9._~-]{43,128}")
                && Base64.getUrlEncoder().withoutPadding().encodeToString(hash).equals(challenge);
    }

    private Map<String, ?> token(Map<String, String> form) {
        boolean valid = "refresh_token".equals(form.get("grant_type"))
                ? ("secret-" + issued.get()).equals(form.get("refresh_token"))
                : "d&1".equals(form.get("device_code")) && meetsChallenge(form.getOrDefault("code_verifier", ""));
        String error = valid ? pollErrors.poll() : "invalid_grant";
        if (error != null) {
            return Map.of("error", error);
        }
        var token = issuer.claims(Instant.now()).audience(form.get("client_id"));
        claims.forEach(token::claim);
        return Map.of("id_token", issuer.sign(token), "refresh_token", "secret-" + issued.incrementAndGet());
    }

    private CliContext context(ByteArrayOutputStream output) {
        PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
        return new CliContext(
                InputStream.nullInputStream(),
                out,
                out,
                environment,
                home,
                () -> Instant.now().plus(ahead),
                length -> pauses.add(length.toSeconds()),
                Thread::new,
                false,
                () -> false,
                new Random());
    }

    private String ssctl(int exitCode, String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int code = new Ssctl(context(output)).run(arguments);
        String text = output.toString(StandardCharsets.UTF_8);
        assertThat(code).as(text).isEqualTo(exitCode);
        assertThat(text).doesNotContain("eyJ", "secret-");
        return text;
    }

    private Path stored() throws IOException {
        try (Stream<Path> files = Files.list(home.resolve(".config/surestate/logins"))) {
            return files.filter(file -> file.toString().endsWith(".json"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void aSubjectOfTheLongestLengthSubmitsAJob() throws IOException {
        String name = "x".repeat(255);
        claims = Map.of("email", name);
        ssctl(0, "login");
        ssctl(
                0,
                "job",
                "submit",
                "-f",
                Files.writeString(home.resolve("job.yaml"), "{name: long-name, command: 'true'}")
                        .toString());
        assertThat(ssctl(0, "job", "get", "long-name")).contains("oidc:" + name);
        ssctl(0, "job", "cancel", "long-name");
    }

    @Test
    void everyRequestToTheProviderTakesTheProxyOfItsOwnProcess() throws IOException {
        try (TunnelProxy proxy = new TunnelProxy(issuer.url(), "")) {
            environment = Map.of("https_proxy", "http://" + proxy.address());
            ssctl(0, "login");
            int afterLogin = proxy.tunnels();
            assertThat(afterLogin).isPositive();
            assertThat(stored()).content().doesNotContain("proxy");
            ahead = Duration.ofHours(23);
            ssctl(0, "whoami");
            assertThat(proxy.tunnels()).as("the refresh").isGreaterThan(afterLogin);
        }
    }

    /** In a process of its own, since the JDK reads once whether it may send a password to a proxy. */
    @Test
    void theProxyGetsThePasswordInItsUrl() throws Exception {
        issuer.route("/device", form -> Map.of("error", "reached_the_provider"));
        try (TunnelProxy proxy = new TunnelProxy(issuer.url(), "ada:p@ss+word")) {
            ProcessBuilder login = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin/java").toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            SsctlMain.class.getName(),
                            "login")
                    .redirectErrorStream(true);
            login.environment().clear();
            login.environment()
                    .put(
                            "SSCTL_CONFIG",
                            home.resolve(".config/surestate/config.yaml").toString());
            login.environment().put("HTTPS_PROXY", "http://ada:p%40ss+word@" + proxy.address());
            assertThat(new String(login.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("reached_the_provider");
            assertThat(proxy.tunnels()).isPositive();
        }
    }

    @Test
    void logsInAndOut() throws IOException {
        pollErrors.addAll(List.of("authorization_pending", "slow_down"));
        assertThat(ssctl(0, "login"))
                .contains("/confirm", "WXYZ", "logged in as " + ALICE + ", role user, tenant research");
        assertThat(pauses).containsExactly(5L, 5L, 10L);
        Path file = stored();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(ssctl(0, "whoami")).contains(ALICE);
        assertThat(ssctl(1, "node", "cordon", "n1")).contains("PERMISSION_DENIED");

        Map<String, String> revoked = new ConcurrentHashMap<>();
        issuer.route("/revoke", form -> {
            revoked.putAll(form);
            return Map.of();
        });
        assertThat(ssctl(0, "logout")).isEqualTo("logged out\n");
        assertThat(revoked).containsEntry("token", "secret-1");
        assertThat(file).doesNotExist();
        assertThat(ssctl(1, "whoami")).contains("UNAUTHENTICATED");
    }

    @Test
    void storesNothingAfterARefusal() {
        pollErrors.add("access_denied");
        assertThat(ssctl(1, "login")).contains("access_denied");
        assertThat(ssctl(1, "login", "--client-id", "other")).contains("aud: \"other\"");
        assertThat(ssctl(2, "login", "--issuer", issuer.url().replace("https", "http")))
                .contains("an https URL");
        assertThat(ssctl(3, "login", "--issuer", issuer.url() + "/absent")).contains("HTTP status 400");
        pollErrors.addAll(Collections.nCopies(20, "authorization_pending"));
        assertThat(ssctl(1, "login")).contains("expired");
        assertThat(ssctl(0, "logout")).isEqualTo("not logged in\n");
    }

    @Test
    void sendsTheTokenOnlyWithTheServersAndAuthorityOfTheLogin() throws IOException {
        ssctl(0, "login");
        Path ca = cluster.layout().pki().ca();
        assertThat(ssctl(
                        1,
                        "whoami",
                        "--ca",
                        Files.copy(ca, home.resolve("other.pem")).toString()))
                .contains("UNAUTHENTICATED");
        List<Endpoint> more = List.of(cluster.layout().endpoint(0), Endpoint.parse("other.invalid:7300"));
        assertThat(new LoginStore(stored().getParent(), ca, more, HttpsProxy.UNSET).find())
                .isEmpty();
    }

    @Test
    void concurrentCommandsRefreshOnceAndSurviveClockJumps() {
        ssctl(0, "login");
        ahead = Duration.ofDays(730);
        Stream.generate(() -> CompletableFuture.runAsync(() -> ssctl(0, "whoami"), task -> new Thread(task).start()))
                .limit(4)
                .toList()
                .forEach(CompletableFuture::join);
        assertThat(issued).hasValue(2);
        ahead = Duration.ZERO;
        ssctl(0, "whoami");
        assertThat(issued).hasValue(3);
    }

    @Test
    void aRunningWatchRefreshesItsTokenToReconnect() throws InterruptedException {
        ssctl(0, "login");
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Thread watch = new Thread(() -> new Ssctl(context(output)).run("job", "list", "--watch"));
        watch.start();
        try {
            ssctl(0, "job", "run", "--name", "before", "--", "true");
            awaitTrue(() -> output.toString(StandardCharsets.UTF_8).contains("before"));
            ahead = Duration.ofHours(25);
            cluster.stop(0);
            cluster.restart(0);
            awaitTrue(() -> issued.get() == 2 || !watch.isAlive());
            assertThat(watch.isAlive())
                    .as(output.toString(StandardCharsets.UTF_8))
                    .isTrue();
            ssctl(0, "job", "run", "--name", "after", "--", "true");
            awaitTrue(() -> output.toString(StandardCharsets.UTF_8).contains("after"));
        } finally {
            watch.interrupt();
            watch.join();
        }
    }

    private static void awaitTrue(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).until(condition);
    }

    @Test
    void usesTheTokenUntilItExpiresIfARefreshFails() {
        ssctl(0, "login");
        issued.incrementAndGet();
        ahead = Duration.ofHours(20);
        ssctl(0, "whoami");
        ahead = Duration.ofHours(25);
        assertThat(ssctl(1, "whoami")).contains("invalid_grant", "run ssctl login");
    }

    @Test
    void acceptsAUserInHundredsOfGroups() {
        claims = Map.of(
                "groups",
                Stream.concat(
                                Stream.of("ml"),
                                Stream.generate(() -> UUID.randomUUID().toString())
                                        .limit(200))
                        .toList());
        ssctl(0, "login");
    }

    @Test
    void aDamagedFileCountsAsNoLogin() throws IOException {
        ssctl(0, "login");
        String text = Files.readString(stored());
        for (String damaged : List.of("", "{}", "null", text.substring(0, text.length() / 2))) {
            Files.writeString(stored(), damaged);
            assertThat(ssctl(1, "whoami")).contains("UNAUTHENTICATED");
        }
        ssctl(0, "login");
        ssctl(0, "whoami");
    }
}
