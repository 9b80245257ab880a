package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.JobNumbers;
import io.surestate.testkit.browser.Browser;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console's overview, queue, tenants, nodes and pools, and its actions, in Chromium on 16 simulated nodes. */
@Tag("http")
@Timeout(300)
class ConsoleOperationsTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private static JvmCluster server;
    private static ProcessCluster agents;
    private static Browser browser;
    private static Http api;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        assumeTrue(Browser.installed(), Browser.MISSING);
        ClusterLayout layout = ClusterLayout.of(directory, 1).with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(2)));
        server = JvmCluster.start(layout);
        agents = ProcessCluster.of(layout);
        agents.startFakeNodes("gpus", "16x8");
        browser = new Browser(directory);
        api = new Http(layout, 0, "");
        api.awaitValue("/v1/status", "/nodesReady", "16");
        api.post("/v1/resources:apply", """
                {'resources': [
                 {'tenant': {'name': 'vision', 'weight': 3, 'guaranteed': {'devices': {'gpu': 64}}, 'max': {'devices': {'gpu': 120}}}},
                 {'budget': {'name': 'hall', 'limit': '120kW', 'reserved': '4kW'}},
                 {'pool': {'name': 'spare', 'nodes': ['fake-00014', 'fake-00015']}},
                 {'fabricpool': {'name': 'scratch', 'type': 'STORAGE', 'capacity': '2Ti'}}]}""").json(200);
        api.post("/v1/nodes/fake-00015:cordon", "{'reason': '" + MARKUP + "'}").json(200);
        submit("vision", "resnet", 10, "RUNNING");
        submit("speech", "whisper", 2, "RUNNING");
        submit("speech", "large", 9, "PENDING");
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : Arrays.asList(browser, agents, server)) {
            if (each != null) {
                each.close();
            }
        }
    }

    @BeforeEach
    void open() {
        browser.open(api.url + "/ui");
        browser.awaitText("header", "Live");
    }

    @AfterEach
    void pageIsClean() {
        assertThat(browser.errors()).isEmpty();
        assertThat(browser.run("return ['header', 'main'].map((name) => document.querySelector(name))"
                                + ".some((part) => part.scrollWidth > part.clientWidth)")
                        .asBoolean())
                .isFalse();
    }

    private static void submit(String tenant, String name, int nodes, String phase) {
        api.post("/v1/jobs?tenant=" + tenant, """
                {'name': '%s', 'count': %d, 'command': ['train'], 'timeLimit': '2h', 'env': {'FAKE_RUN_MILLIS': '3600000'},
                 'resources': {'cpu': 16, 'memory': '64Gi', 'gpu': 8}}""".formatted(name, nodes)).json(201);
        api.awaitValue("/v1/jobs/" + name + "?tenant=" + tenant, "/status/phase", phase);
    }

    /** Presses the button of an action and confirms it. */
    private static void act(String verb, String reason) {
        browser.click("#actions button[value$=':" + verb + "']");
        if (!reason.isEmpty()) {
            browser.type("#reason", reason);
        }
        browser.click("#confirm");
        browser.eventually(() -> assertThat(browser.text("dialog")).isEmpty());
    }

    @Test
    void theOverviewShowsCapacityAlertsAndTheQueue() throws IOException {
        browser.awaitText(".tiles", "Devices allocated 75 % 96 of 128", "Nodes ready 16", "Jobs running 2 1 waiting");
        browser.awaitText("#alerts", "Warning Cordoned fake-rack-0 fake-00015 " + MARKUP);
        browser.awaitText(".columns", "large speech 72", "vision");
        browser.screenshot("overview");
    }

    @Test
    void reservedDevicesAreNotFreeAndLeadToTheirReservation() throws IOException {
        api.post(
                        "/v1/resources:apply",
                        "{'resources': [{'reservation': {'name': 'firmware', 'nodes': ['fake-00012', 'fake-00013', 'fake-00014'], 'start': '%s', 'duration': '1h'}}]}"
                                .formatted(Instant.now().truncatedTo(ChronoUnit.SECONDS)))
                .json(200);
        try {
            browser.follow("Fabric");
            browser.awaitText("#domains", "fake-rack-0 due for service 128 96 24 8 0 None firmware");
            browser.awaitText(".legend", "Reserved 24", "Out of service 8");
            assertThat(browser.text(".legend")).doesNotContain("Free");
            browser.screenshot("domains");
            browser.follow("firmware");
            browser.awaitText("main", "firmware Active", "3: fake-[00012-00014]");
        } finally {
            api.post("/v1/resources:delete", "{'resources': [{'kind': 'reservation', 'name': 'firmware'}]}")
                    .json(200);
        }
    }

    @Test
    void aJobShowsItsDomainsAndItsSlurmNumber() {
        String uid =
                api.get("/v1/jobs/resnet?tenant=vision").json(200).get("uid").asText();
        browser.follow("Jobs");
        browser.follow("resnet");
        browser.awaitText(
                "main", "Slurm job id " + JobNumbers.of(uid) + " ", "Domains fake-rack-0 (10 nodes) Split No");
    }

    @Test
    void theQueueLeadsToTheExplanation() throws IOException {
        browser.follow("Queue");
        browser.eventually(() -> assertThat(browser.text("tbody"))
                .containsPattern("1 \\d+ large speech anonymous 0 9 72 2h \\w+ in \\d"));
        browser.eventually(() -> assertThat(browser.text(".below"))
                .isEqualTo(api.get("/v1/queue?limit=1")
                        .json(200)
                        .at("/jobs/0/reason")
                        .asText()));
        browser.screenshot("queue");
        browser.follow("Explain");
        browser.awaitText(
                "main", "Why it waits", "(binding)", "Position 1 in the queue", "9 pending", "No task has been placed");
        browser.screenshot("explanation");
    }

    @Test
    void aNominatedJobIsInTheQueueWithItsReason() {
        api.post("/v1/jobs", """
                {'name': 'crashing', 'command': ['train'], 'savesState': {}, 'env': {'FAKE_RUN_MILLIS': '1', 'FAKE_EXIT_CODE': '1'},
                 'retry': {'maxAttempts': 100, 'backoff': '10s', 'backoffMax': '10s'}}""").json(201);
        try {
            browser.follow("Queue");
            browser.awaitText("main", "2 jobs", "crashing", "the end of its backoff; it keeps its nodes");
        } finally {
            api.post("/v1/jobs/crashing:cancel", "{}").json(200);
            api.awaitValue("/v1/jobs/crashing", "/status/phase", "CANCELLED");
        }
    }

    @Test
    void aJobThatNoRegionTakesIsInTheQueueWithItsReason() {
        api.post("/v1/resources:apply", "{'resources': [{'region': {'name': 'east', 'local': true}}]}")
                .json(200);
        api.post("/v1/jobs", "{'name': 'stray', 'command': ['true'], 'regions': ['any'], 'resources': {'gpu': 16}}")
                .json(201);
        try {
            browser.follow("Queue");
            browser.awaitText("tbody", "stray", "a region that takes it");
            browser.follow("Jobs");
            browser.awaitText("tbody", "stray", "a region that takes it");
        } finally {
            api.post("/v1/jobs/stray:cancel", "{}").json(200);
            api.post("/v1/resources:delete", "{'resources': [{'kind': 'region', 'name': 'east'}]}")
                    .json(200);
        }
    }

    @Test
    void aServiceLeadsToTheJobsOfItsReplicasAndItsMessagesStayText() {
        api.post("/v1/resources:apply", """
        {'resources': [{'service': {'name': 'chat', 'stopDelay': '0s',
          'template': {'command': ['serve'], 'ports': ['http'], 'env': {'FAKE_RUN_MILLIS': '3600000'}}}}]}""").json(200);
        try {
            browser.follow("Services");
            browser.awaitText("main", "chat default 1 of 1 Fixed 1 Complete");
            browser.follow("chat");
            browser.awaitText("main", "Service chat", "chat-1 1 Ready fake-");
            browser.follow("chat-1");
            browser.awaitText("main", "chat, version 1");
            api.post("/v1/jobs/chat-1:cancel", "{}").json(200);
            browser.follow("chat");
            browser.awaitText("main", "chat-2 1 Ready fake-");
            assertMessagesOfServicesStayText();
        } finally {
            api.post("/v1/resources:delete", "{'resources': [{'kind': 'service', 'name': 'chat'}]}")
                    .json(200);
        }
        await().atMost(Http.PATIENCE)
                .until(() -> api.get("/v1/jobs?namePrefix=chat")
                        .json(200)
                        .get("jobs")
                        .isEmpty());
    }

    /** These messages can quote a user's program. Simulated nodes run none, so the page gets the markup added to the server's answer. */
    private static void assertMessagesOfServicesStayText() {
        browser.run("""
                const markup = arguments[0];
                const real = fetch;
                window.fetch = async (url, options) => {
                  const response = await real(url, options);
                  if (!String(url).includes('resources/service')) return response;
                  const body = await response.json();
                  const { status } = body.service;
                  status.message = `waits ${markup}`;
                  status.lastFailure = `failed ${markup}`;
                  for (const replica of status.replicas ?? []) replica.message = `probed ${markup}`;
                  return new Response(JSON.stringify(body), { status: response.status, headers: response.headers });
                };""", MARKUP);
        browser.awaitText("main", "waits " + MARKUP, "failed " + MARKUP, "probed " + MARKUP);
        assertThat(browser.run("return document.querySelectorAll('main img').length")
                        .asInt())
                .isZero();
    }

    @Test
    void showsQuotasPoolsAndPower() throws IOException {
        browser.follow("Tenants");
        browser.awaitText("tbody", "vision 3", "75 %", "80 GPU 64 guaranteed, 120 at most", "640 GiB");
        browser.screenshot("tenants");
        browser.follow("Pools");
        browser.awaitText("main", "spare None", "hall All nodes 16 87.2 kW of 120 kW", "0 B of 2 TiB");
        browser.screenshot("pools");
    }

    @Test
    void anExceededBudgetLeadsToItsNodesAndJobs() throws IOException {
        String used = api.get("/v1/jobs/whisper?tenant=speech")
                .json(200)
                .at("/tasks/0/node")
                .asText();
        api.post("/v1/resources:apply", """
                {'resources': [{'budget': {'name': 'rack', 'limit': '100W', 'nodeSelector': ['name=fake-00014']}},
                               {'budget': {'name': 'row', 'limit': '120kW', 'nodeSelector': ['name=%s']}}]}""".formatted(used)).json(200);
        api.post("/v1/jobs", """
                {'name': 'starved', 'command': ['train'], 'nodeSelector': ['name=fake-00014'], 'timeLimit': '1m',
                 'resources': {'cpu': 1, 'memory': '1Gi', 'gpu': 1}}""").json(201);
        try {
            browser.awaitText("#alerts", "Power budget exceeded rack");
            browser.follow("rack");
            browser.awaitText(
                    "main", "Budget rack", "Exceeded by", "starved default budget rack: ", "fake-00014 Ready");
            assertThat(browser.text("main")).doesNotContain("fake-00013", "whisper");
            browser.awaitText("main", "large speech budget rack: exceeded");
            browser.screenshot("budget");
            browser.follow("Jobs");
            browser.awaitText("tbody", "budget rack: 700 W", "budget rack: exceeded; ", "of 9 tasks fit");
            browser.follow("Pools");
            browser.follow("row");
            browser.awaitText("main", "whisper speech 1 1", used, "No queued job waits for it");
            assertThat(browser.text("main")).doesNotContain("resnet");
            api.get("/v1/nodes?budget=absent").json(404);
        } finally {
            browser.open(api.url + "/ui");
            api.post("/v1/jobs/starved:cancel", "{}").json(200);
            api.post(
                            "/v1/resources:delete",
                            "{'resources': [{'kind': 'budget', 'name': 'rack'}, {'kind': 'budget', 'name': 'row'}]}")
                    .json(200);
        }
    }

    @Test
    void showsWhatAJobUsesBesideItsRequest() throws IOException {
        browser.follow("Jobs");
        browser.follow("whisper");
        browser.awaitText("#tasks", "16 of 16 32 GiB of 64 GiB");
        browser.screenshot("job-usage");
    }

    @Test
    void sortsByNumbersInBothDirectionsAndKeepsTheOrderOnTheWayBack() {
        browser.follow("Jobs");
        browser.click("th:nth-child(9) button");
        browser.eventually(() -> assertThat(browser.text("tbody")).containsSubsequence("whisper", "large", "resnet"));
        browser.click("th:nth-child(9) button");
        browser.eventually(() -> assertThat(browser.text("tbody")).containsSubsequence("resnet", "large", "whisper"));
        browser.follow("whisper");
        browser.awaitText("h1", "whisper");
        browser.run("history.back()");
        browser.eventually(() -> assertThat(browser.text("tbody")).containsSubsequence("resnet", "large", "whisper"));
    }

    @Test
    void chartsANodeAndCordonsAndDrainsIt() throws IOException {
        browser.follow("Nodes");
        browser.awaitText("tbody tr:first-child", "fake-00015 Cordoned");
        browser.awaitText("main", "16 nodes: 1 cordoned, 15 ready");
        browser.screenshot("nodes");
        String node = api.get("/v1/jobs/resnet?tenant=vision")
                .json(200)
                .at("/tasks/0/node")
                .asText();
        browser.follow(node);
        browser.awaitText("main", "8 of 8 devices", "resnet", "Highest temperature 70 °C", "Busiest network interface");
        act("cordon", MARKUP);
        browser.awaitText("section", "Cordoned " + MARKUP);
        assertThat(browser.run("return document.querySelectorAll('.charts canvas').length")
                        .asInt())
                .isEqualTo(7);
        browser.screenshot("node");
        act("uncordon", "");
        api.awaitValue("/v1/nodes/" + node, "/status/cordon/reason", "");

        browser.open(api.url + "/ui/#node?node=fake-00015");
        browser.awaitText("h1", "fake-00015");
        act("drain", "fan");
        api.awaitValue("/v1/nodes/fake-00015", "/status/cordon/drain", "true");
        act("undrain", "");
        api.awaitValue("/v1/nodes/fake-00015", "/status/cordon/reason", MARKUP);
        act("uncordon", "");
        browser.awaitText("section", "The node is healthy");
        api.post("/v1/nodes/fake-00015:cordon", "{'reason': '" + MARKUP + "'}").json(200);
    }

    @Test
    void submitsHoldsReleasesAndCancelsAJob() throws IOException {
        browser.follow("Jobs");
        browser.follow("Submit a job");
        Map.of("name", "mine", "command", "echo \"$HOME\" 'a b'", "count", "8", "gpu", "8", "memory", "lots")
                .forEach((field, value) -> browser.type("#" + field, value));
        browser.click("#submit");
        browser.awaitText("form .error", "Memory cannot be “lots”. Surestate expects ");
        browser.screenshot("submit");
        browser.run("document.querySelector('#memory').value = ''");
        browser.type("#memory", "1Gi" + Browser.ENTER);
        browser.awaitText("main", "Pending", "8 tasks, 64 devices", "8 GiB of memory");
        api.awaitValue("/v1/jobs/mine", "/groups/0/command/2", "echo \"$HOME\" 'a b'");

        act("update", "");
        api.awaitValue("/v1/jobs/mine", "/held", "true");
        browser.awaitText("#actions", "Release");
        act("update", "");
        api.awaitValue("/v1/jobs/mine", "/held", "");
        browser.click("#actions .danger");
        browser.screenshot("confirm");
        browser.click("dialog button[type=button]");
        api.awaitValue("/v1/jobs/mine", "/status/phase", "PENDING");
        act("cancel", "wrong data");
        browser.awaitText("main", "Cancelled", "wrong data");
        act("requeue", "");
        api.awaitValue("/v1/jobs/mine", "/status/phase", "PENDING");
        act("cancel", "");
        api.awaitValue("/v1/jobs/mine", "/status/phase", "CANCELLED");
    }

    @Test
    void aSubmissionWhoseAnswerWasLostIsNotMadeTwice() {
        browser.open(api.url + "/ui/#submit?from=file");
        browser.type("#file", "{name: once, command: [train], env: {FAKE_RUN_MILLIS: '1'}}");
        browser.run("""
                const real = fetch;
                window.fetch = async (url, options) => {
                  const response = await real(url, options);
                  if (options.method !== 'POST') return response;
                  window.fetch = real;
                  throw new TypeError('lost');
                };""");
        browser.click("#submit");
        browser.awaitText("form .error", "does not answer");
        api.awaitValue("/v1/jobs/once", "/status/phase", "SUCCEEDED");
        browser.click("#submit");
        browser.awaitText("h1", "once");
        assertThat(api.get("/v1/jobs?includeFinished=true&namePrefix=once")
                        .json(200)
                        .path("jobs"))
                .hasSize(1);
    }
}
