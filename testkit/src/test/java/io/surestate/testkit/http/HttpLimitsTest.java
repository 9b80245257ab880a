package io.surestate.testkit.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bad input for the HTTP API of one server process with a small heap and no authentication. */
@Tag("http")
@Timeout(300)
class HttpLimitsTest {
    private static ProcessCluster cluster;
    private static Http http;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = ProcessCluster.start(ClusterLayout.of(directory, 1));
        http = new Http(cluster.layout(), 0, "");
        await().atMost(Http.PATIENCE)
                .ignoreExceptions()
                .until(() -> http.get("/v1/status").body().contains("clusterId"));
    }

    @AfterEach
    void theServerIsUnharmed() {
        await().atMost(Http.PATIENCE)
                .ignoreExceptions()
                .until(() -> http.get("/v1/jobs").status() == 200);
        assertThat(cluster.logs()).doesNotContain("Exception", "ERROR");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void refusesLargeBodiesAndHeaders() throws IOException {
        assertThat(Http.rest(http.open("POST /v1/jobs", "Content-Length: 100000000")))
                .contains(" 413 ", "at most 1048576 bytes");
        Socket chunked = http.open("POST /v1/jobs", "Transfer-Encoding: chunked");
        chunked.getOutputStream().write(("5f5e100\r\n" + " ".repeat((1 << 20) + 1)).getBytes(UTF_8));
        assertThat(Http.rest(chunked)).contains(" 413 ");
        assertThat(http.get("/v1/jobs", "X-Filler", "x".repeat(33_000)).problem(431))
                .contains("32768");
    }

    @Test
    void cutsBodiesAndHeadersSentAByteASecond() throws IOException {
        ScheduledExecutorService drip = Executors.newSingleThreadScheduledExecutor();
        try (Socket body = http.open("POST /v1/jobs", "Content-Length: 1000");
                Socket headers = http.raw("GET /v1/jobs HTTP/1.1\r\nX-Slow: ")) {
            List<Future<?>> senders = new ArrayList<>();
            for (Socket socket : List.of(body, headers)) {
                senders.add(drip.scheduleAtFixedRate(
                        () -> {
                            try {
                                socket.getOutputStream().write('x');
                            } catch (IOException cut) {
                                throw new UncheckedIOException(cut);
                            }
                        },
                        500,
                        1_000,
                        TimeUnit.MILLISECONDS));
            }
            assertThat(Http.status(body)).isEqualTo(408);
            await().atMost(Http.PATIENCE).until(() -> senders.stream().allMatch(Future::isDone));
        } finally {
            drip.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/jobs/a%2Fb",
                "/v1/jobs/../nodes",
                "/v1/jobs/%2e%2e/nodes",
                "/v1/../metrics",
                "/v1/jobs/%ff",
                "/v1/jobs/%00",
                "/v1//jobs",
                "/v1/jobs;x",
                "/v1/jobs?namePrefix=%ff",
                "/v1/jobs?pageSize=9007199254740993",
                "/v1/jobs?nope=1",
                "/v1/jobs?tenant=a&tenant=b",
                "/v1/jobs?phases=DONE",
                "/v1/watch?kinds=pods",
                "/v1/history?node=a&jobUid=b"
            })
    void refusesOddPathsAndQueries(String target) throws IOException {
        assertThat(Http.rest(http.open("GET " + target)))
                .contains(" 400 ", "application/problem+json", "INVALID_ARGUMENT");
    }

    @Test
    void refusalsNameTheCause() {
        assertThat(http.send("POST", "/v1/jobs", new byte[] {'{', (byte) 0xff, '}'})
                        .problem(400))
                .contains("not UTF-8");
        assertThat(http.post("/v1/jobs", "{'name': 'a', 'command': 'x', 'count': 9007199254740993}")
                        .problem(400))
                .contains("count: 9007199254740993");
        assertThat(http.post("/v1/jobs", "{'name': 'a', 'command': 'x', 'resources': {'gpu': 99999999999}}")
                        .problem(400))
                .contains("resources.gpu: 99999999999 (expected: no more devices than a node has)");
        assertThat(http.get("/v1/watch?fromRevision=9007199254740993").problem(400))
                .contains("9007199254740993");
        Http.Reply markup = http.post("/v1/jobs", "{'name': '<script>\\u001b[2J', 'command': 'x'}");
        assertThat(markup.problem(400)).contains("name: ");
        assertThat(markup.body()).doesNotContain("\033");
        assertThat(http.post(
                                "/v1/jobs",
                                "{'name': 'a', 'command': 'x', 'labels': {'k': '%s'}}".formatted("v".repeat(254)))
                        .problem(400))
                .contains("labels.k");
        assertThat(http.send("PUT", "/v1/jobs", new byte[0]).problem(405)).contains("POST, GET");
        assertThat(http.get("/v1/pods").problem(404)).contains("openapi.json");
    }

    @Test
    void webPagesAndProxiesCannotUseAnOpenServer() throws IOException {
        assertThat(http.post("/v1/jobs", "{}", "Origin", "https://example.org").problem(403))
                .contains("Origin");
        assertThat(http.get("/v1/jobs", "X-Forwarded-For", "192.0.2.1").problem(403))
                .contains("only on localhost");
        assertThat(Http.rest(http.raw("GET /v1/jobs HTTP/1.0\r\nHost: rebound.example.org\r\n\r\n")))
                .contains(" 403 ");
        http.get("/v1/jobs", "Origin", http.url).json(200);
    }

    @Test
    void servesOthersBesideAThousandIdleStreamsUpToTheConnectionLimit() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < 1_000) {
                sockets.add(http.open("GET /v1/watch"));
                assertThat(Http.status(sockets.get(sockets.size() - 1))).isEqualTo(200);
            }
            http.post("/v1/jobs?allowFuture", "{'name': 'beside', 'command': 'true'}")
                    .json(201);
            while (sockets.size() < 4_150) {
                sockets.add(http.raw(""));
            }
            await().atMost(Http.PATIENCE)
                    .untilAsserted(
                            () -> assertThat(http.get("/v1/jobs").problem(503)).contains("at most 4096"));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void aReaderThatStopsIsCutWithItsResumeToken() throws IOException {
        Socket stalled = http.open("GET /v1/watch?kinds=jobs");
        assertThat(Http.status(stalled)).isEqualTo(200);
        for (int i = 0; i < 150; i++) {
            http.post(
                            "/v1/jobs?allowFuture",
                            "{'name': 'large', 'command': 'true', 'env': {'A': '" + "x".repeat(200_000) + "'}}")
                    .json(201);
            http.post("/v1/jobs/large:cancel", "").json(200);
        }
        // With a problem event or, if this took longer than a write may stall, by closing the connection.
        String events = Http.rest(stalled);
        List<String> ids = Pattern.compile("(?m)^id: (\\S+)")
                .matcher(events)
                .results()
                .map(match -> match.group(1))
                .toList();
        assertThat(ids).hasSizeBetween(2, 150);
        if (events.endsWith("\r\n0\r\n\r\n")) {
            assertThat(events.substring(events.indexOf("event: problem")))
                    .contains("RESOURCE_EXHAUSTED", "\"resumeToken\":\"" + ids.get(ids.size() - 1));
        }
        assertThat(http.get("/v1/watch", "Last-Event-ID", ids.get(0)).problem(410))
                .contains("COMPACTED");
    }
}
