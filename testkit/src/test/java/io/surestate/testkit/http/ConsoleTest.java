package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.browser.Browser;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console's views in Chromium, on three servers without authentication, a real agent and simulated nodes. */
@Tag("http")
@Timeout(300)
class ConsoleTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private static JvmCluster servers;
    private static ProcessCluster agents;
    private static Browser browser;
    private static Http api;
    private static String console;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        assumeTrue(Browser.installed(), Browser.MISSING);
        ClusterLayout layout = ClusterLayout.of(directory, 3).with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(2)));
        servers = JvmCluster.start(layout);
        agents = ProcessCluster.of(layout);
        agents.startAgent("n1", "0", "8Gi");
        browser = new Browser(directory);
        api = new Http(layout, 0, "");
        console = new Http(layout, 2, "").url + "/ui";
        awaitValue("/v1/status", "/nodesReady", "1");
        api.post("/v1/jobs", "{'name': 'talk', 'command': 'sleep 600'}").json(201);
        awaitValue("/v1/jobs/talk", "/status/phase", "RUNNING");
        agents.startFakeNodes("gpus", "80x8");
        awaitValue("/v1/status", "/nodesReady", "81");
        submit("archive", "earlier", 80, "RUNNING");
        api.post("/v1/jobs/earlier:cancel?tenant=archive", "").json(200);
        awaitValue("/v1/jobs/earlier?tenant=archive", "/status/phase", "CANCELLED");
        api.post("/v1/nodes/fake-00079:cordon", "{'reason': '" + MARKUP + "'}").json(200);
        submit("vision", "resnet", 12, "RUNNING");
        submit("speech", "whisper", 30, "RUNNING");
        submit("vision", "large", 70, "PENDING");
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : Arrays.asList(browser, agents, servers)) {
            if (each != null) {
                each.close();
            }
        }
    }

    @BeforeEach
    void open() {
        browser.open(console);
        browser.open(console + "/#fabric");
        browser.awaitText("header", "Live", "Authentication is off");
        browser.awaitText("h1", "Fabric");
    }

    @AfterEach
    void pageIsClean() {
        assertThat(browser.errors()).isEmpty();
        assertThat(browser.run(
                                "const main = document.querySelector('main'); return main.scrollWidth - main.clientWidth")
                        .asInt())
                .isZero();
    }

    private static void awaitValue(String path, String pointer, String value) {
        await().atMost(Http.PATIENCE)
                .untilAsserted(() ->
                        assertThat(api.get(path).json(200).at(pointer).asText()).isEqualTo(value));
    }

    private static void submit(String tenant, String name, int nodes, String phase) {
        api.post("/v1/jobs?tenant=" + tenant, """
                {'name': '%s', 'groups': [{'name': 'main', 'count': %d, 'command': ['train'], 'env': {'FAKE_RUN_MILLIS': '3600000'},
                 'resources': {'cpu': '1500m', 'devices': [{'kind': 'GPU', 'count': 8}]}}]}
                """.formatted(name, nodes)).json(201);
        String path = "/v1/jobs/" + name + "?tenant=" + tenant;
        awaitValue(path, "/status/phase", phase);
        await().atMost(Http.PATIENCE)
                .until(() -> phase.equals("PENDING")
                        || api.get(path).json(200).path("status").has("started"));
    }

    private static void assertCanvasMatchesLegend() {
        browser.eventually(() -> assertThat(browser.run("""
                const canvas = document.querySelector('canvas');
                const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
                const drawn = [...new Set(new Uint32Array(data.buffer))]
                    .map((pixel) => `rgb(${new Uint8Array(Uint32Array.of(pixel).buffer, 0, 3).join(', ')})`);
                return [...document.querySelectorAll('.swatch')]
                    .map((swatch) => swatch.style.background).filter((colour) => !drawn.includes(colour));
                """)).isEmpty());
    }

    @Test
    void aLegendEntryFindsItsNodes() {
        browser.click("option[value=health]");
        browser.type(".legend li:last-child button", Browser.ENTER);
        browser.awaitText("#selection", "fake-00079", "Cordoned");
    }

    @Test
    void coloursTheFabricInEachModeAndTheme() throws IOException {
        for (Map.Entry<String, String> mode : Map.of(
                        "tenant",
                        "speech 240 vision 96",
                        "job",
                        "whisper 240 resnet 96",
                        "use",
                        "25 to 49 % busy",
                        "health",
                        "Cordoned 8",
                        "temperature",
                        "50 to 59")
                .entrySet()) {
            browser.click("option[value=" + mode.getKey() + "]");
            browser.awaitText(".legend", mode.getValue());
            for (String theme : List.of("light", "dark")) {
                assertThat(browser.run("return getComputedStyle(document.body).colorScheme")
                                .asText())
                        .isEqualTo(theme);
                assertCanvasMatchesLegend();
                browser.screenshot("fabric-" + mode.getKey() + "-" + theme);
                browser.click("#theme");
            }
        }
    }

    @Test
    void reachesTheHistoryOfADeviceByKeyboard() throws IOException {
        browser.press(Browser.TAB + Browser.TAB + "00079" + Browser.ENTER);
        browser.awaitText("#selection", "fake-00079, device 0", "Cordoned", MARKUP);
        browser.press(Browser.RIGHT + Browser.DOWN + "-");
        browser.awaitText("#selection", "device 5");
        browser.screenshot("selection");
        browser.press(Browser.ENTER);
        browser.awaitText("main", "History of fake-00079, device 5", "Released earlier", "Bound earlier");
        browser.screenshot("history");
        browser.run("document.querySelector('main .toolbar a').click()");
        browser.awaitText("#selection", "fake-00079, device 5");
    }

    @Test
    void selectsTheDeviceUnderThePointer() {
        browser.type("#find", "00020" + Browser.ENTER);
        browser.eventually(() -> {
            browser.click("canvas");
            assertThat(browser.text("#selection")).containsPattern("fake-00020, device [1256]");
        });
    }

    @Test
    void showsWhyAJobWaitsAndWhereAGangRuns() throws IOException {
        browser.follow("Jobs");
        browser.awaitText("tbody", "large vision anonymous Pending 70 560");
        browser.eventually(() -> assertThat(browser.run("return document.querySelector('.reason')?.title")
                        .asText())
                .isNotEmpty()
                .isEqualTo(api.get("/v1/queue?limit=1")
                        .json(200)
                        .at("/jobs/0/reason")
                        .asText()));
        browser.screenshot("jobs");
        browser.follow("resnet");
        browser.awaitText("main", "12 tasks, 96 devices, 18 cores");
        browser.follow("Show on fabric");
        browser.awaitText("main", "96 devices on 12 nodes", "resnet 96", "Other jobs 240 + 1 node");
        browser.screenshot("gang");
        browser.open(console + "/#jobs?show=finished");
        browser.awaitText("tbody", "earlier archive anonymous Cancelled");
    }

    @Test
    void showsTheLastOutputOfAFailedJobAsText() {
        String node = api.get("/v1/jobs/talk").json(200).at("/tasks/0/node").asText();
        api.post(
                        "/v1/jobs",
                        "{'name': 'crash', 'nodeSelector': ['name=%s'], 'resources': {'memory': '16Mi'}, 'env': {'TEXT': '%s'}, 'command': 'printenv TEXT; false'}"
                                .formatted(node, MARKUP))
                .json(201);
        awaitValue("/v1/jobs/crash", "/status/phase", "FAILED");
        browser.open(console + "/#jobs?show=finished");
        browser.follow("crash");
        browser.awaitText("#failures", "Last output of main/0", MARKUP);
    }

    @Test
    void resumesTheWatchAndListsAgainAfter410() {
        browser.follow("Nodes");
        browser.run("""
                const real = fetch;
                window.watches = [];
                window.fetch = async (url, options) => {
                  if (!url.includes('/watch')) return real(url, options);
                  if (window.offline) throw new TypeError('offline');
                  const resumes = 'Last-Event-ID' in options.headers;
                  watches.push(resumes ? 'resume' : 'list');
                  return resumes && window.compacted ? Response.json({}, { status: 410 }) : real(url, options);
                };
                """);
        whileOffline(() -> api.post("/v1/nodes/fake-00078:cordon", "").json(200));
        browser.awaitText("tbody", "fake-00078 Cordoned");
        assertThat(browser.run("window.compacted = true; return watches.join()").asText())
                .contains("resume")
                .doesNotContain("list");
        whileOffline(() -> api.post("/v1/nodes/fake-00078:uncordon", "").json(200));
        browser.eventually(() -> assertThat(browser.text("tbody"))
                .contains("fake-00079 Cordoned")
                .doesNotContain("fake-00078 Cordoned"));
        assertThat(browser.run("return watches.join()").asText()).endsWith("resume,list");
    }

    private static void whileOffline(Runnable change) {
        browser.run("window.offline = true; window.stop()");
        browser.awaitText("#connection", "Reconnecting");
        change.run();
        browser.run("window.offline = false");
    }

    @Test
    void showsAStoppedServer() throws IOException {
        browser.follow("Servers");
        servers.stop(1);
        try {
            browser.awaitText("tbody", "Leader", "Follower", "Unreachable");
            browser.awaitText("dl", "ready");
            browser.screenshot("servers");
        } finally {
            servers.restart(1);
        }
    }

    @Test
    void markupInTheAddressStaysText() {
        browser.run("location.hash = 'history?' + new URLSearchParams({ node: arguments[0] })", MARKUP);
        browser.awaitText("h1", MARKUP);
    }
}
