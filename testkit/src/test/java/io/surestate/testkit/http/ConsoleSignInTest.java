package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jwt.JWTClaimsSet;
import io.surestate.api.Tokens;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.access.SecuredCluster;
import io.surestate.testkit.browser.Browser;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.oidc.SigningServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console in Chromium on a secured server with an OIDC provider and one node of eight devices. */
@Tag("http")
@Timeout(300)
class ConsoleSignInTest {
    private static final String ADMIN_TOKEN = Tokens.generate();
    private static final String ALICE = "oidc:alice@example.com (user in research)";
    private static final long CLOCK_SKEW_SECONDS = 60;

    private static SigningServer provider;
    private static JvmCluster server;
    private static ProcessCluster agents;
    private static Browser browser;
    private static Http admin;
    private static String console;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        assumeTrue(Browser.installed(), Browser.MISSING);
        provider = new SigningServer(directory);
        provider.route("/authorize", form -> Map.of("page", "of the provider"));
        ClusterLayout layout = ClusterLayout.of(directory, 1)
                .with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(2)))
                .secured(new AuthConfig(
                        Tokens.sha256Hex(ADMIN_TOKEN), List.of(provider.config()), null, null, null, false));
        server = JvmCluster.start(layout);
        agents = ProcessCluster.of(layout);
        agents.addAgentConfig("gpus", layout.agentTls("fake-00000"));
        agents.startFakeNodes("gpus", "1x8");
        browser = new Browser(directory);
        admin = new Http(layout, 0, ADMIN_TOKEN);
        console = admin.url + "/ui/";
        await().atMost(Http.PATIENCE)
                .until(() -> admin.get("/v1/nodes/fake-00000").status() == 200);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : Arrays.asList(browser, agents, server, provider)) {
            if (each != null) {
                each.close();
            }
        }
    }

    @BeforeEach
    void openSignedOut() {
        browser.open(console + "console.css");
        browser.run("sessionStorage.clear()");
        browser.open(console + "#servers");
        browser.awaitText(".provider", "Sign in with");
    }

    @AfterEach
    void pageHasNoErrors() {
        assertThat(browser.errors()).isEmpty();
    }

    /** Goes to the provider, and returns the query that it gets. */
    private static JsonNode authorize() {
        browser.click(".provider");
        browser.awaitText("body", "of the provider");
        return browser.run("return Object.fromEntries(new URLSearchParams(location.search))");
    }

    private static void redirect(JsonNode query, String result) {
        browser.open(query.get("redirect_uri").asText() + "?state="
                + query.get("state").asText() + "&" + result);
    }

    private static JWTClaimsSet.Builder claims(JsonNode query) {
        return provider.claims(InstantSource.system().instant())
                .claim("nonce", query.get("nonce").asText());
    }

    private static String expiringIn(JsonNode query, long seconds) {
        return provider.sign(
                claims(query).claim("exp", InstantSource.system().instant().getEpochSecond() + seconds));
    }

    private static void submit(String tenant, String name, int gpus) {
        admin.post(
                        "/v1/jobs?tenant=" + tenant,
                        "{'name': '%s', 'resources': {'gpu': %d, 'cpu': 1, 'memory': '1Gi'}, 'command': ['train'], 'env': {'FAKE_RUN_MILLIS': '3600000'}}"
                                .formatted(name, gpus))
                .json(201);
    }

    @Test
    void signsOutAtRevocationAndShowsTheServersWithoutAQuorum(@TempDir Path directory) {
        try (SecuredCluster cluster = new SecuredCluster(directory)) {
            String token = cluster.token("alice --role user --tenant vision");
            String address = new Http(cluster.layout, 0, "").url + "/ui";
            browser.open(address);
            browser.type("#token", token + Browser.ENTER);
            browser.awaitText("header", "alice", "Live");
            assertThat(cluster.ssctl(cluster.bootstrapToken, "token revoke " + Tokens.id(Tokens.sha256Hex(token)))
                            .exitCode())
                    .isZero();
            browser.awaitText("form", "was revoked");

            cluster.servers.stop(1);
            cluster.servers.stop(2);
            await().atMost(Http.PATIENCE).until(() -> cluster.servers.leader().isEmpty());
            browser.open(address + "/#servers");
            browser.type("#token", cluster.bootstrapToken + Browser.ENTER);
            browser.awaitText("main", "s2 Unreachable", "Leader None");
        }
    }

    @Test
    void keepsAValidTokenInTheTabUntilSignOut() throws IOException {
        browser.press(Tokens.generate() + Browser.ENTER);
        browser.awaitText("form", "Sign-in failed", "Sign in with 127");
        browser.screenshot("sign-in");
        browser.press(" " + ADMIN_TOKEN + Browser.ENTER);
        browser.awaitText("body", "admin (admin)", "Live", "Leader");
        assertThat(browser.run(
                                "return JSON.stringify([location, localStorage, document.cookie, performance.getEntries()])")
                        .asText())
                .contains("/v1/whoami")
                .doesNotContain(ADMIN_TOKEN);
        browser.open(console);
        browser.awaitText("main", "Devices allocated", "of 8");
        browser.click("#sign-out");
        browser.awaitText("h1", "Sign in");
        assertThat(browser.run("return sessionStorage.length").asInt()).isZero();
    }

    @Test
    void signsInWithPkceAndReturnsToTheView() {
        JsonNode query = authorize();
        Map<String, String> grant = new ConcurrentHashMap<>();
        provider.route("/token", form -> {
            grant.putAll(form);
            return Map.of("id_token", provider.sign(claims(query)));
        });
        redirect(query, "code=abc");
        browser.awaitText("header", ALICE, "Live");

        assertThat(browser.run("return location.href").asText()).isEqualTo(console + "#servers");
        assertThat(grant)
                .containsAllEntriesOf(Map.of(
                        "grant_type",
                        "authorization_code",
                        "code",
                        "abc",
                        "client_id",
                        SigningServer.AUDIENCE,
                        "redirect_uri",
                        console));
        assertThat(query.get("scope").asText()).isEqualTo("openid profile email groups");
        assertThat(query.get("code_challenge_method").asText()).isEqualTo("S256");
        assertThat(HexFormat.of()
                        .formatHex(Base64.getUrlDecoder()
                                .decode(query.get("code_challenge").asText())))
                .isEqualTo(Tokens.sha256Hex(grant.getOrDefault("code_verifier", "")));
    }

    @Test
    void refusesAnotherStateOrNonceAndShowsTheProvidersErrors() {
        JsonNode first = authorize();
        provider.route("/token", form -> Map.of("id_token", provider.sign(claims(first))));
        browser.open(console + "?code=abc&state=other");
        browser.awaitText("form", "not started in this tab");
        redirect(authorize(), "code=abc");
        browser.awaitText("form", "another sign-in");
        redirect(authorize(), "error=access_denied");
        browser.awaitText("form", "access_denied");
        provider.route("/token", form -> Map.of("error", "invalid_grant"));
        redirect(authorize(), "code=abc");
        browser.awaitText("form", "invalid_grant");
    }

    @Test
    void refreshesTheTokenAndSignsOutOnceItHasExpired() {
        JsonNode query = authorize();
        String expired = expiringIn(query, -2 * CLOCK_SKEW_SECONDS);
        // Only refreshed tokens are valid, and each is due for a refresh at once.
        provider.route(
                "/token",
                form -> Map.of(
                        "refresh_token",
                        "r",
                        "id_token",
                        "r".equals(form.get("refresh_token")) ? expiringIn(query, 0) : expired));
        redirect(query, "code=abc");
        browser.awaitText("body", ALICE, "Live", "Leader");
        provider.route("/token", form -> Map.of("id_token", expired));
        browser.awaitText("form", "session has expired");
        assertThat(browser.text("body")).doesNotContain("alice", "Leader");
    }

    @Test
    void offersOnlyTheActionsOfTheRole() {
        browser.type(
                "#token", provider.sign(provider.claims(InstantSource.system().instant())) + Browser.ENTER);
        browser.follow("Jobs");
        browser.awaitText("main", "Submit a job");
        for (String view : List.of("Overview", "Queue", "Tenants", "Pools")) {
            browser.follow(view);
            browser.awaitText("h1", view);
            browser.eventually(() -> assertThat(browser.text("tbody")).isNotBlank());
            assertThat(browser.text("main > .error")).isEmpty();
        }
        browser.follow("Nodes");
        browser.follow("fake-00000");
        browser.awaitText("main", "The node is healthy", "Device use");
        assertThat(browser.text("#actions")).isEmpty();
    }

    @Test
    void aMemberIsOfferedNothingOnTheJobOfAnotherAndAMetricsTokenIsToldWhyItSeesNothing() throws IOException {
        String ann = token("ann --role member --tenant lab");
        new Http(server.layout(), 0, ann)
                .post(
                        "/v1/jobs",
                        "{'name': 'anns', 'command': ['train'], 'resources': {'cpu': '100m'}, 'env': {'FAKE_RUN_MILLIS': '3600000'}}")
                .json(201);
        admin.awaitValue("/v1/jobs/anns?tenant=lab", "/tasks/0/state", "RUNNING");
        try {
            browser.open(console + "#job?job=anns");
            browser.type("#token", ann + Browser.ENTER);
            browser.awaitText("main", "Cancel job", "Logs");
            browser.screenshot("member");
            browser.click("#sign-out");

            browser.type("#token", token("bob --role member --tenant lab") + Browser.ENTER);
            browser.awaitText("main", "anns", "main/0 Running");
            assertThat(browser.text("main")).doesNotContain("Cancel", "Hold", "Logs");
            browser.click("#sign-out");

            browser.type("#token", token("scraper --role metrics") + Browser.ENTER);
            browser.awaitText("form", "This token has the role metrics, which may not read the cluster.");
        } finally {
            admin.post("/v1/jobs/anns:cancel?tenant=lab", "").json(200);
            admin.awaitValue("/v1/jobs/anns?tenant=lab", "/status/phase", "CANCELLED");
        }
    }

    private static String token(String arguments) {
        Map<String, String> variables = Map.of(
                "SSCTL_SERVER",
                server.layout().endpoint(0).toString(),
                "SSCTL_CA",
                server.layout().pki().ca().toString(),
                "SSCTL_TOKEN",
                ADMIN_TOKEN);
        return new InProcessSsctl(server.layout().directory(), variables)
                .succeed("token create " + arguments)
                .strip();
    }

    @Test
    void devicesOfOtherTenantsDoNotLookFree() throws IOException {
        browser.type(
                "#token", provider.sign(provider.claims(InstantSource.system().instant())) + Browser.ENTER);
        browser.follow("Fabric");
        submit("research", "mine", 2);
        browser.awaitText(".legend", "research 2 Free 6");
        submit("secret", "secret-a", 2);
        browser.awaitText(".legend", "research 2 Partly other tenants 6");
        browser.type("canvas", Browser.DOWN + Browser.DOWN);
        browser.awaitText("#selection", "Free on node 4");
        browser.screenshot("fabric-user");
        submit("secret", "secret-b", 4);
        browser.awaitText(".legend", "research 2 Other tenants 6");
        for (String view : List.of("Jobs", "Usage")) {
            browser.follow(view);
            browser.awaitText("main", view.equals("Jobs") ? "mine research admin" : "research ");
            assertThat(browser.text("body")).doesNotContain("secret");
        }
    }

    @Test
    void anonymousCallersGetOnlyTheConsolesFiles() {
        Http anonymous = new Http(server.layout(), 0, "");
        assertThat(anonymous
                        .get("/ui/")
                        .headers()
                        .firstValue("Content-Security-Policy")
                        .orElseThrow())
                .contains("default-src 'none'")
                .doesNotContain("unsafe");
        anonymous.get("/v1/nodes").problem(401);
        anonymous.post("/ui/", "").problem(405);
        for (String path : List.of("none.js", "Assets.class", "../console/main.js", "%2e%2e/main.js", "a%2Fmain.js")) {
            assertThat(anonymous.get("/ui/" + path).status()).as(path).isIn(400, 404);
        }
        Map.of(
                        "issuer=" + provider.url() + "/other",
                        "one of auth.oidc",
                        "issuer=" + provider.url(),
                        "code: missing",
                        "issuer=%zz",
                        "unreadable",
                        "issuer=" + "x".repeat(20_000),
                        "unreadable",
                        "",
                        "issuer: missing")
                .forEach((form, problem) ->
                        assertThat(browser.run("""
                        const headers = { 'Content-Type': 'application/x-www-form-urlencoded' };
                        return (await fetch('oidc/token', { method: 'POST', headers, body: arguments[0] })).text();
                        """, form).asText()).contains("INVALID_ARGUMENT", problem));
    }
}
