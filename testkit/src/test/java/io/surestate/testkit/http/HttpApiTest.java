package io.surestate.testkit.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.testkit.access.SecuredCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.testkit.example.Repository;
import io.surestate.tls.TlsFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP API of a follower in a secured cluster with a real agent. */
@Tag("http")
@Timeout(300)
class HttpApiTest {
    private static SecuredCluster cluster;
    private static ProcessCluster agents;
    private static String token;
    private static Http alice;
    private static Http admin;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = new SecuredCluster(directory);
        agents = ProcessCluster.of(cluster.layout);
        agents.addAgentConfig(
                "n1", "drivers: {accounts: {alice: " + System.getProperty("user.name") + "}, isolateJobs: false}");
        agents.addAgentConfig("n1", "domains: [{level: rack, name: r7}]");
        agents.startAgent("n1", "0", "1Gi");
        token = cluster.token("alice --role user --tenant vision");
        alice = as(token);
        admin = as(cluster.bootstrapToken);
        await().atMost(Http.PATIENCE).until(() -> admin.get("/v1/nodes/n1").status() == 200);
    }

    @AfterAll
    static void stop() {
        agents.close();
        cluster.close();
    }

    private static Http as(String bearer) {
        return new Http(cluster.layout, cluster.follower(), bearer);
    }

    private static void awaitValue(String path, String pointer, String value) {
        await().atMost(Http.PATIENCE)
                .untilAsserted(
                        () -> assertThat(admin.get(path).json(200).at(pointer).asText())
                                .isEqualTo(value));
    }

    private static String submit(String body) {
        Http.Reply reply = alice.post("/v1/jobs", body);
        reply.json(201);
        return reply.headers().firstValue("Location").orElseThrow();
    }

    private static String shell(String command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of(
                        "TOKEN",
                        token,
                        "CURL_CA_BUNDLE",
                        cluster.layout.pki().ca().toString(),
                        "no_proxy",
                        "*"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assumeTrue(process.waitFor() != 127, "skipped: curl is not installed");
        return output;
    }

    @Test
    void theCurlCommandOfTheManualStartsAJobOfFourGpus() throws Exception {
        agents.addAgentConfig("gpus", cluster.layout.agentTls("fake-00000"));
        agents.startFakeNodes("gpus", "1x8");
        awaitValue("/v1/status", "/nodesReady", "2");
        try {
            String command = Files.readAllLines(Repository.file("docs/use/http.md")).stream()
                    .filter(line -> line.startsWith("curl -X POST"))
                    .findFirst()
                    .orElseThrow();
            assertThat(shell(command.replace("https://HOST:7302", alice.url) + " -i"))
                    .contains("201 Created", "Location: /v1/jobs/");
            awaitValue("/v1/jobs/resnet50-training?tenant=vision", "/status/phase", "RUNNING");
            JsonNode job = alice.get("/v1/jobs/resnet50-training").json(200);
            assertThat(job.at("/labels/framework").asText()).isEqualTo("pytorch");
            assertThat(alice.get("/v1/allocations?jobUid=" + job.get("uid").asText())
                            .json(200)
                            .at("/allocations/0/claim/devices"))
                    .hasSize(4);
        } finally {
            admin.post("/v1/nodes/fake-00000:cordon", "").json(200);
        }
    }

    /** The task prints one line and never ends, so a proxy that buffers would pass nothing on. */
    @Test
    void streamsPassTheProxyOfTheManualAtOnce(@TempDir Path directory) throws Exception {
        try (Nginx nginx = new Nginx(cluster.layout, directory)) {
            Http proxied = new Http(cluster.layout, nginx.address, token);
            await().atMost(Http.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> proxied.get("/v1/whoami").status() == 200);
            assertThat(new Http(cluster.layout, nginx.address, "x".repeat(16_000))
                            .get("/v1/whoami")
                            .status())
                    .isEqualTo(401);
            proxied.post("/v1/jobs", "{'name': 'proxied', 'command': 'echo one line; exec sleep 3600'}")
                    .json(201);
            awaitValue("/v1/jobs/proxied", "/tasks/0/state", "RUNNING");
            assertThat(firstLine(proxied, "/v1/jobs/proxied/tasks/main/0/output?follow=true"))
                    .isEqualTo("one line");
            String watch = "/v1/watch?kinds=holds";
            assertThat(firstLine(proxied, watch)).matches("(id|data): .*");
            try (Socket direct = alice.open("GET " + watch)) {
                assertThat(new BufferedReader(new InputStreamReader(direct.getInputStream(), UTF_8))
                                .lines()
                                .takeWhile(line -> !line.isEmpty()))
                        .as("heartbeats would fill a buffer in the end")
                        .contains("X-Accel-Buffering: no");
            }
        } finally {
            alice.post("/v1/jobs/proxied:cancel", "");
        }
    }

    private static String firstLine(Http http, String path) throws Exception {
        try (Stream<String> lines = http.lines(path)) {
            return CompletableFuture.supplyAsync(() -> lines.findFirst().orElseThrow())
                    .get(Http.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    @Tag("smoke")
    void aJobAndItsOutputLookAsInSsctl() {
        String location = submit("{'name': 'hello', 'command': 'echo \\'<b>\\u00fc\\u001b[2J\\'; echo oops >&2'}");
        awaitValue(location, "/status/phase", "SUCCEEDED");
        assertThat(alice.get(location).json(200))
                .isEqualTo(
                        Http.parse(cluster.ssctl(token, "job get hello -o json").out()));
        Http.Reply output = alice.get("/v1/jobs/hello/tasks/main/0/output?follow=true");
        assertThat(output.body()).isEqualTo("<b>ü\033[2J\n");
        assertThat(output.headers().map())
                .containsEntry("content-type", List.of("text/plain; charset=utf-8"))
                .containsKey("x-content-type-options");
        assertThat(alice.get("/v1/jobs/hello/tasks/main/0/output?source=stderr&offset=-3")
                        .body())
                .isEqualTo("ps\n");
        assertThat(alice.get("/v1/jobs?includeFinished&phases=succeeded,failed&namePrefix=hel")
                        .json(200)
                        .get("jobs"))
                .hasSize(1);
        JsonNode first = alice.get("/v1/jobs/hello/events?pageSize=1").json(200);
        assertThat(alice.get("/v1/jobs/hello/events?pageToken="
                                + first.get("nextPageToken").asText())
                        .json(200)
                        .get("events"))
                .isNotEmpty()
                .doesNotContain(first.at("/events/0"));
    }

    @Test
    void anIdempotencyKeyRepeatsTheFirstAnswer() {
        String job = "{'name': 'once', 'command': 'true'}";
        alice.post("/v1/jobs?validateOnly=true", job).json(200);
        assertThat(alice.post("/v1/jobs", job, "Idempotency-Key", "k1").json(201))
                .isEqualTo(
                        alice.post("/v1/jobs", job, "Idempotency-Key", "\"k1\"").json(201));
        assertThat(alice.post("/v1/jobs", job.replace("once", "twice"), "Idempotency-Key", "k1")
                        .problem(409))
                .contains("REQUEST_ID_REUSED");
        alice.post("/v1/requests:acknowledge", "{'requestIds': ['k1']}").json(200);
        assertThat(alice.get("/v1/requests/k1").json(200).get("state").asText()).isEqualTo("ACKNOWLEDGED");
    }

    @Test
    @Tag("smoke")
    void everyRouteNeedsCredentials() {
        Http anonymous = as("");
        JsonNode paths = anonymous.get("/v1/openapi.json").json(200).get("paths");
        assertThat(paths).hasSizeGreaterThan(20);
        paths.properties()
                .forEach(path -> path.getValue()
                        .fieldNames()
                        .forEachRemaining(method -> assertThat(anonymous
                                        .send(
                                                method.toUpperCase(Locale.ROOT),
                                                path.getKey().replaceAll("\\{\\w+}", "0"),
                                                new byte[0])
                                        .problem(401))
                                .contains("UNAUTHENTICATED")));
    }

    @Test
    void rolesTenantsAndAuditApply() throws Exception {
        assertThat(alice.post("/v1/nodes/n1:cordon", "").problem(403)).contains("role user");
        assertThat(alice.get("/v1/jobs?tenant=other").problem(403)).contains("the tenant of alice");
        assertThat(cluster.ssctl(cluster.bootstrapToken, "audit --refused").out())
                .containsPattern("alice +127.0.0.1 +CordonNode");
        assertThat(as("wrong").open("POST /v1/jobs", "Content-Length: 10", "Expect: 100-continue"))
                .satisfies(socket -> assertThat(Http.rest(socket)).startsWith("HTTP/1.1 401"));
        TlsFiles files = cluster.layout.pki().issue("CN=dave,O=viewer", TestPki.valid());
        assertThat(shell("curl -s --cert " + files.cert() + " --key " + files.key() + " " + alice.url + "/v1/whoami"))
                .contains("dave", "CERTIFICATE");
    }

    @Test
    void plansHoldsAndNodes() {
        long epoch = admin.get("/v1/nodes/n1").json(200).at("/status/epoch").asLong();
        String plan = "{'gangs': [{'name': '%s', 'placements': [{'node': 'n1', 'nodeEpoch': " + epoch
                + ", 'claim': {'memory': '600Mi'}}]}]}";
        String hold = admin.post("/v1/holds?ttl=5m", plan.formatted("a"))
                .headers()
                .firstValue("Location")
                .orElseThrow();
        assertThat(admin.post("/v1/plans", plan.formatted("b")).json(409).get("conflicts"))
                .isNotEmpty();
        assertThat(admin.send("DELETE", hold, new byte[0])
                        .json(200)
                        .at("/hold/state")
                        .asText())
                .isEqualTo("RELEASED");
        String id = admin.post("/v1/holds?ttl=5m", plan.formatted("b"))
                .json(201)
                .at("/hold/id")
                .asText();
        assertThat(admin.post("/v1/holds/" + id + ":confirm", "")
                        .json(200)
                        .at("/hold/state")
                        .asText())
                .isEqualTo("CONFIRMED");
        assertThat(admin.post("/v1/nodes/n1:drain", "{'reason': 'fan', 'deadline': '1h'}")
                        .json(200)
                        .toString())
                .contains("fan");
        assertThat(admin.get("/v1/nodes/n1").json(200).get("drainWaits").toString())
                .contains("name b");
        admin.post("/v1/nodes/n1:undrain", "").json(200);
        assertThat(admin.post("/v1/allocations:release", "{'name': 'b'}")
                        .json(200)
                        .get("released")
                        .asInt())
                .isOne();
    }

    @Test
    void eventsResumeOnAnotherServerWithNothingLost() {
        String id;
        try (Stream<String> lines = alice.lines("/v1/watch?kinds=jobs,nodes&initialList=true")) {
            id = lines.filter(line -> line.startsWith("id: "))
                    .findFirst()
                    .orElseThrow()
                    .substring(4);
        }
        List<String> names = List.of("missed-1", "missed-2", "missed-3");
        names.forEach(name -> submit("{'name': '" + name + "', 'scheduler': 'none', 'command': 'true'}"));
        try (Stream<String> lines = new Http(cluster.layout, cluster.leader(), token)
                .lines("/v1/watch?kinds=jobs,nodes&initialList=true", "Last-Event-ID", id)) {
            assertThat(lines.filter(line -> line.contains("missed-"))
                            .limit(3)
                            .map(line -> Http.parse(line.substring(6))
                                    .findValue("job")
                                    .get("name")
                                    .asText()))
                    .isEqualTo(names);
        }
    }

    @Test
    void revokingATokenEndsItsEventStreamWithTheReason() {
        try (Stream<String> lines = as(cluster.token("brief --role viewer")).lines("/v1/watch")) {
            cluster.ssctl(cluster.bootstrapToken, "token revoke brief");
            assertThat(lines.collect(Collectors.joining("\n"))).contains("event: problem", "is revoked");
        }
    }

    @Test
    void readersOfASilentTaskCountUntilTheyHangUp() throws IOException {
        String location = submit("{'name': 'silent', 'command': 'sleep 600'}");
        awaitValue(location, "/tasks/0/state", "RUNNING");
        Http reader = as(cluster.token("reader --role user --tenant vision"));
        String output = "/v1/jobs/silent/tasks/main/0/output";
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < SecuredCluster.STREAMS; i++) {
            sockets.add(reader.open("GET " + output + "?follow=true"));
        }
        for (Socket socket : sockets) {
            assertThat(Http.status(socket)).isEqualTo(200);
        }
        Http.Reply refused = reader.get(output);
        assertThat(refused.problem(429)).contains("streams of reader");
        assertThat(refused.headers().firstValue("Retry-After")).isPresent();
        for (Socket socket : sockets) {
            socket.close();
        }
        await().atMost(Http.PATIENCE).until(() -> reader.get(output).status() == 200);
        alice.post("/v1/jobs/silent:cancel", "{'reason': 'done'}").json(200);
        awaitValue(location, "/status/phase", "CANCELLED");
    }

    @Test
    void aDomainStandsForItsNodes() {
        assertThat(alice.post("/v1/nodes:drain", "{'nodes': ['rack=r7']}").problem(403))
                .contains("role user");
        assertThat(admin.post("/v1/nodes:drain", "{'nodes': ['rack=r8']}").problem(400))
                .contains("rack=r7");
        assertThat(admin.post("/v1/nodes:drain", "{'nodes': ['unknown']}").problem(404))
                .contains("unknown");
        JsonNode drained = admin.post("/v1/nodes:drain", "{'nodes': ['unknown', 'rack=r7'], 'reason': 'firmware'}")
                .json(200);
        assertThat(drained.at("/firstRefusal/message").asText()).contains("unknown");
        awaitValue("/v1/nodes/n1", "/status/cordon/reason", "firmware");
        assertThat(admin.post("/v1/nodes:undrain", "{'nodes': ['rack=r7']}")
                        .json(200)
                        .get("accepted")
                        .asInt())
                .isOne();

        admin.post(
                        "/v1/resources:apply",
                        "{'resources': [{'reservation': {'name': 'coolant', 'nodes': ['rack=r7'], 'duration': '1h'}}]}")
                .json(200);
        assertThat(cluster.ssctl(cluster.bootstrapToken, "reservation list").out())
                .contains("n1");
        assertThat(cluster.ssctl(cluster.bootstrapToken, "reservation delete coolant")
                        .out())
                .contains("deleted");
    }
}
