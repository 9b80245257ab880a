package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.api.JobNumbers;
import io.surestate.testkit.browser.Browser;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the console in Chromium on four simulated NVL72 racks. The first is dead under a job, and the second has smaller faults. */
@Tag("http")
@Timeout(300)
class ConsoleRacksTest {
    private static final int TRAYS = 18;
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private static JvmCluster server;
    private static ProcessCluster agents;
    private static Browser browser;
    private static Http api;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        assumeTrue(Browser.installed(), Browser.MISSING);
        // The dead nodes keep their allocations for as long as the lease lasts.
        ClusterLayout layout =
                ClusterLayout.of(directory, 1).with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(10)));
        server = JvmCluster.start(layout);
        agents = ProcessCluster.of(layout);
        agents.startFakeNodes("racks", "4xnvl72");
        browser = new Browser(directory);
        api = new Http(layout, 0, "");
        api.awaitValue("/v1/status", "/nodesReady", "72");
        run("vision", "doomed", 0, TRAYS, "'gpu': 4, 'cpu': 8");
        run("speech", "whisper", TRAYS, 3, "'gpu': 4, 'cpu': 8, 'memory': '64Gi'");
        run("speech", "greedy", TRAYS + 3, 1, "'gpu': 1, 'cpu': 144");
        api.post("/v1/nodes:cordon", "{'nodes': ['fake-00018', 'fake-00030'], 'reason': '" + MARKUP + "'}")
                .json(200);
        api.post(
                        "/v1/resources:apply",
                        "{'resources': [{'reservation': {'name': 'team', 'tenants': ['vision'], 'nodes': ['fake-00034', 'fake-00035'], 'duration': '1h'}}]}")
                .json(200);
        Path files = agents.agentDirectory("racks");
        Files.writeString(files.resolve("fabric/fake-00031"), "failed\n");
        Files.writeString(files.resolve("fabric/fake-00032"), "gpu 1 fault\n");
        for (int tray = 0; tray < TRAYS; tray++) {
            Files.createFile(files.resolve("down").resolve(tray(tray)));
        }
        api.awaitValue("/v1/topology", "/total/outOfService", "81");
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
        assertThat(browser.run(
                                "const main = document.querySelector('main'); return main.scrollWidth - main.clientWidth")
                        .asInt())
                .isZero();
    }

    private static String tray(int number) {
        return "fake-%05d".formatted(number);
    }

    private static void run(String tenant, String name, int first, int trays, String resources) {
        String nodes = Stream.iterate(first, tray -> tray + 1)
                .limit(trays)
                .map(number -> "name=" + tray(number))
                .collect(Collectors.joining("|"));
        api.post("/v1/jobs?tenant=" + tenant, """
                {'name': '%s', 'count': %d, 'command': ['train'], 'timeLimit': '2h', 'env': {'FAKE_RUN_MILLIS': '3600000'},
                 'nodeSelector': ['%s'], 'resources': {%s}}""".formatted(name, trays, nodes, resources))
                .json(201);
        await().atMost(Http.PATIENCE)
                .until(() -> api.get("/v1/jobs/" + name + "?tenant=" + tenant)
                        .json(200)
                        .path("status")
                        .has("started"));
    }

    private static void show(String address) {
        browser.open(api.url + "/ui/#" + address);
    }

    private static String figures(JsonNode domain) {
        return Stream.of("devices", "used", "reserved", "outOfService", "free")
                .map(field -> domain.get(field).asText())
                .collect(Collectors.joining(" ", " ", " "));
    }

    @Test
    void aPoolNamesItsRack() {
        api.post(
                        "/v1/resources:apply",
                        "{'resources': [{'fabricpool': {'name': 'cxl', 'type': 'MEMORY', 'capacity': '1Ti', 'domain': {'nvlink': 'nvl-fake-00054'}}}]}")
                .json(200);

        show("pools");

        browser.awaitText("main", "nvlink nvl-fake-00054");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tenant", "job", "use", "health", "temperature"})
    void aDeadRackLooksDeadInEachColouring(String mode) throws IOException {
        show("fabric?node=fake-00007&colour=" + mode);
        browser.awaitText(".legend", "Out of service 81");
        browser.awaitText("#selection", "fake-00007", "Node suspected", "doomed");
        browser.eventually(() -> assertThat(browser.run("""
                const { themeColour } = await import('/ui/theme.js');
                const canvas = document.querySelector('canvas');
                const pixel = canvas.getContext('2d').getImageData(canvas.width / 2 + 8, canvas.height / 2 + 12, 1, 1).data;
                return `#${[...pixel.slice(0, 3)].map((part) => part.toString(16).padStart(2, '0')).join('')}` === themeColour('unavailable');
                """).asBoolean()).isTrue());
        assertThat(browser.text(".legend")).doesNotContain("vision", "doomed");
        browser.screenshot("dead-" + mode);
    }

    @Test
    void theLegendAndTheTableHaveTheFiguresOfTheServer() {
        show("fabric");
        browser.awaitText(".legend", "Used 16 speech 13 On a full node 3 Reserved 8 Out of service 81 Free 183");
        browser.awaitText("#marks", "Has a node down 1 domain");
        JsonNode topology = api.get("/v1/topology").json(200);
        browser.awaitText("#domains", "All nodes" + figures(topology.get("total")));
        for (JsonNode rack : topology.get("domains")) {
            browser.awaitText("#domains", rack.get("shortName").asText() + figures(rack));
        }
    }

    @Test
    void theAlertOfADeadRackLeadsToItsPage() throws IOException {
        browser.eventually(
                () -> assertThat(browser.text("#alerts"))
                        .containsPattern(
                                "Critical Node suspected nvl-fake-00000 18 of 18 nodes .*? doomed waits for its nodes \\d+[sm] "));
        browser.follow("nvl-fake-00000");
        browser.awaitText(
                "main", "Rack nvl-fake-00000", "18 nodes: 18 suspected", "72 out of service", "nvlink=00000000-");
        browser.awaitText("#faults", "Node suspected fake-[00000-00017]");
        browser.awaitText("#jobs", "doomed vision", "18 nodes down", "2h 72 fake-[00000-00017]");
        assertThat(browser.text("main")).doesNotContain("whisper", "team", "fake-00018");
        browser.screenshot("rack");
    }

    @Test
    void aRackPageShowsItsFaultsWindowsAndNodes() {
        show("domain?domain=nvl-fake-00018");
        browser.awaitText(
                "#faults",
                "Cordoned fake-[00018,00030] " + MARKUP,
                "nvlink-fabric fake-00031",
                "quarantined fake-00032");
        browser.awaitText("#windows", "team Active", "vision 2: fake-[00034-00035]");
        browser.awaitText("#nodes", "fake-00019 Ready nvl-fake-00018 4 of 4 8 of 144 64 GiB of 960 GiB");
    }

    @Test
    void anOperatorDrainsARackAndTakesThatBack() {
        show("domain?domain=nvl-fake-00036");
        browser.click("#actions .danger");
        browser.type("#reason", "firmware");
        browser.type("#deadline", "2h" + Browser.ENTER);
        browser.awaitText(
                "main",
                "18 nodes: 18 drained",
                "Drain of 18 nodes: firmware",
                "Complete: nothing runs on 18 drained nodes");
        assertThat(api.get("/v1/nodes/fake-00053")
                        .json(200)
                        .at("/status/cordon")
                        .has("deadline"))
                .isTrue();
        browser.click("#actions [value='nodes:undrain']");
        browser.click("#confirm");
        browser.awaitText("main", "18 nodes: 18 ready");
    }

    @Test
    void aReservedRackIsDueForServiceUntilItsReservationIsCancelled() {
        show("domain?domain=nvl-fake-00054");
        try {
            browser.click("#actions [value='resources:apply']");
            assertThat(browser.run(
                                    "const start = document.querySelector('#start'); start.value = '2020-01-01T08:00'; return start.checkValidity()")
                            .asBoolean())
                    .isFalse();
            browser.run("document.querySelector('#start').value = '2099-01-01T08:00'");
            browser.type("#duration", "4h");
            browser.type("#name", "team" + Browser.ENTER);
            browser.awaitText("dialog .error", "This name is taken. Choose another.");
            browser.type("#name", "-firmware" + Browser.ENTER);
            browser.awaitText(
                    "#windows", "team-firmware Begins in", "2099-01-01 08:00:00 ", " 4h 18: fake-[00054-00071]");
            for (String view : List.of("fabric", "nodes?filter=nvl-fake-00054", "node?node=fake-00060")) {
                show(view);
                browser.awaitText("main", "nvl-fake-00054 due for service");
            }
            show("domain?domain=nvl-fake-00054");
            browser.pressButton("#windows", "Cancel reservation");
            browser.click("#confirm");
            browser.awaitText("#windows", "No reservation has any of its nodes");
        } finally {
            api.post(
                            "/v1/resources:delete",
                            "{'resources': [{'kind': 'reservation', 'name': 'team-firmware'}], 'ignoreMissing': true}")
                    .json(200);
        }
    }

    @Test
    void theLegendOfHealthNamesEachEntryOnceAndTheSearchFindsARackAsSsctlPrintsIt() {
        show("fabric?colour=health");
        browser.awaitText(".legend", "Cordoned, in use 4", "Cordoned 4");
        browser.type("#find", "nvlink=nvl-fake-00054" + Browser.ENTER);
        assertThat(browser.run("return document.querySelector('#find').validationMessage")
                        .asText())
                .isEmpty();
    }

    @Test
    void theDevicesOfADeadNodeAreNotHealthy() {
        show("node?node=fake-00007");
        browser.awaitText("main", "0 NVIDIA GB200 Suspected", "Jobs that its failure has hit", "doomed");
        assertThat(browser.text("main")).doesNotContain("Healthy");
    }

    @Test
    void anOperatorUncordonsARackThatWasCordonedElsewhere() {
        api.post("/v1/nodes:cordon", "{'nodes': ['nvlink=nvl-fake-00036']}").json(200);
        show("domain?domain=nvl-fake-00036");
        browser.awaitText("main", "18 nodes: 18 cordoned");
        browser.pressButton("#actions", "Uncordon");
        browser.click("#confirm");
        browser.awaitText("main", "18 nodes: 18 ready");
    }

    @ParameterizedTest
    @ValueSource(strings = {"job", "node", "domain", "service", "maintenance", "budget"})
    void anObjectThatDoesNotExistHasOnlyThatSentence(String kind) {
        show(kind + "?" + kind + "=absent");
        browser.eventually(() -> assertThat(browser.text("main").strip())
                .matches("[\\w ]+ There is no " + kind + " “(default/)?absent”\\."));
    }

    @Test
    void theListOfJobsHasTheColumnsOfSqueue() {
        String uid =
                api.get("/v1/jobs/whisper?tenant=speech").json(200).get("uid").asText();
        show("jobs?place=nvl-fake-00018");
        browser.eventually(
                () -> assertThat(browser.text("tbody"))
                        .doesNotContain("doomed")
                        .containsPattern(
                                JobNumbers.of(uid)
                                        + " whisper speech anonymous Running \\d+[sm] 2h 3 12 3 \\w+ nvl-fake-00018 fake-\\[00018-00020]"));
    }

    @Test
    void theOverviewSumsUpTheReadyNodesWithoutListingThem() {
        browser.awaitText(".tiles", "13 of 216", "168 of 7,776", "Nodes ready 54 of 72", "drawing");
        assertThat(browser.run("return performance.getEntriesByType('resource').map((entry) => entry.name).join()")
                        .asText())
                .contains("/v1/node-totals")
                .doesNotContain("/v1/nodes", "/v1/telemetry");
    }

    @Test
    void briefReadsLeaveOutWhatThePictureDoesNotNeed() {
        JsonNode reading =
                api.get("/v1/telemetry?brief=true&node=fake-00019").json(200).at("/nodes/0");
        assertThat(api.get("/v1/history?brief=true&node=fake-00019")
                        .json(200)
                        .at("/changes/0/claim/cores")
                        .findValuesAsText("milli"))
                .containsExactly("8000");
        assertThat(reading.toString())
                .contains("useMilli", "temperatureCelsius")
                .doesNotContain("mean", "powerWatts");
        assertThat(browser.run("""
                const response = await fetch('/v1/watch?initialList=true&brief=true');
                let text = '';
                for await (const chunk of response.body.pipeThrough(new TextDecoderStream())) {
                  if ((text += chunk).includes('resumeToken')) return text;
                }
                """).asText())
                .contains("\"milli\":144000", "GB200", "whisper")
                .doesNotContain("\"links\"", "hardwareId", "{\"task\":");
    }

    @ParameterizedTest
    @ValueSource(ints = {56, 280})
    void manyRacksFillThePictureAndLeaveRoomForLabels(int racks) {
        JsonNode pixels = browser.run("""
                const { layOut } = await import('/ui/fabric-layout.js');
                const nodes = Array.from({ length: 18 * arguments[0] },
                  (_, i) => ({ name: `n${i}`, domain: `rack=r${Math.floor(i / 18)}`, devices: [0, 1, 2, 3] }));
                const viewport = { width: 940, height: arguments[0] > 100 ? 628 : 400 };
                const { width, height, blockLabel, blocks } = layOut(nodes, viewport);
                const scale = Math.min(viewport.width / width, viewport.height / height);
                return [width, blockLabel, blocks[0].width].map((length) => length * scale);
                """, racks);
        assertThat(pixels.get(0).asDouble()).isGreaterThan(900);
        assertThat(pixels.get(1).asDouble()).isGreaterThan(12);
        assertThat(pixels.get(2).asDouble()).isGreaterThan(50);
    }

    @Test
    void theTenLargestOwnersNeverShareAColour() {
        JsonNode colours = browser.run("""
                const { assignColours } = await import('/ui/theme.js');
                const assigned = new Map();
                assignColours(assigned, [...'abcdefghijkl']);
                const kept = assigned.get('c');
                assignColours(assigned, [...'lkxcdefghijab']);
                return [kept, ...[...'clkxdefghi'].map((key) => assigned.get(key))];
                """);
        List<String> largest =
                colours.valueStream().skip(1).map(JsonNode::asText).toList();
        assertThat(largest).doesNotHaveDuplicates().allMatch(colour -> colour.startsWith("#"));
        assertThat(largest.get(0)).isEqualTo(colours.get(0).asText());
    }

    @Test
    void hostListsAndRunTimesAreThoseOfSlurm() {
        assertThat(browser.run("""
                const { hostRanges } = await import('/ui/format.js');
                const { runMillis } = await import('/ui/job-columns.js');
                const at = (second) => new Date(1000 * second).toISOString();
                const ran = (status) => runMillis({ status: { started: at(10), ...status } }, 100_000);
                return [
                  hostRanges(['n10', 'n9', 'n8', 'n', 'n12', 'g08', 'g09', 'x1']),
                  ran({ phase: 'RUNNING', allocated: at(69), runStarted: at(70) }),
                  ran({ phase: 'PENDING' }),
                  ran({ phase: 'SUCCEEDED', allocated: at(9), finished: at(15) }),
                ].join(' ');
                """).asText()).isEqualTo("g[08-09],n,n[8-10,12],x1 30000  5000");
    }
}
