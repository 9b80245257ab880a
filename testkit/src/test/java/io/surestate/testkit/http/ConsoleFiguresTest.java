package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.api.JobNumbers;
import io.surestate.testkit.browser.Browser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the console's pages in Chromium with what {@code ssctl} says about the same cluster. */
@Tag("http")
@Timeout(600)
class ConsoleFiguresTest {
    private static EventfulSite site;
    private static Browser browser;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        assumeTrue(Browser.installed(), Browser.MISSING);
        site = new EventfulSite(directory);
        site.fill();
        browser = new Browser(directory);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : Arrays.asList(browser, site)) {
            if (each != null) {
                each.close();
            }
        }
    }

    @BeforeEach
    void open() {
        browser.open(site.api.url + "/ui");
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

    private static void show(String address) {
        browser.open(site.api.url + "/ui/#" + address);
    }

    private static List<String> column(String selector, int index) {
        return browser.rows(selector).stream()
                .filter(row -> row.size() > index)
                .map(row -> row.get(index))
                .toList();
    }

    private static List<String> jobNames(String options) {
        return site.ssctl(("job list -o name " + options).strip()).lines().toList();
    }

    private static void confirm(String action) {
        browser.pressButton("#actions", action);
        browser.click("#confirm");
    }

    @Test
    void theOverviewCountsAsTheStatusAndTheLedgerDoAlsoWithAQuarantinedDeviceInUse() throws IOException {
        browser.eventually(() -> {
            JsonNode status = site.json("status");
            int held =
                    site.api.get("/v1/allocations?states=bound&pageSize=500").json(200).findValues("devices").stream()
                            .mapToInt(JsonNode::size)
                            .sum();
            assertThat(browser.text(".tiles"))
                    .contains(
                            held + " of 360",
                            "Nodes ready " + status.get("nodesReady"),
                            "Jobs running " + status.get("jobsActive") + " " + status.get("jobsPending") + " waiting");
        });
        browser.awaitText("#alerts", "fake-00072 device 1: ", "fake-00073 device 2: ");
        browser.screenshot("eventful-overview");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            show=active                                   | ''
            show=running                                  | --phase running
            show=failed                                   | --all --phase failed
            name=nee                        | --all --prefix nee
            show=all&name=later-109                       | --all --prefix later-109
            show=failed&owner=bob,+anonymous                   | --all --phase failed --owner anonymous
            show=all&tenant=ml                            | --all --tenant ml
            show=all&place=fake-00072                     | --all --node fake-00072
            show=all&place=nvl-fake-00036                 | --all --node fake-[00036-00053]
            """)
    void aSearchFindsTheJobsOfSsctl(String filters, String options) {
        show("jobs?" + filters);
        browser.eventually(() ->
                assertThat(column("main", 1)).isNotEmpty().containsExactlyInAnyOrderElementsOf(jobNames(options)));
    }

    @Test
    void aLongListSaysThatItIsCutAndGoesOn() {
        show("jobs?show=cancelled");
        browser.awaitText(".total", "The first 100 jobs");
        assertThat(column("main", 1))
                .map(name -> name.split(" ", -1)[0])
                .isEqualTo(jobNames("--all --phase cancelled").subList(0, 50));
        browser.pressButton(".total", "Load 400 more");
        browser.awaitText(".total", "The first 500 jobs");

        browser.click("option[value=all]");
        browser.type(
                "#name",
                JobNumbers.of(site.json("get job needle --tenant ml").get("uid").asText()));
        browser.eventually(() -> assertThat(column("main", 1)).containsExactly("needle"));
    }

    @Test
    void aJobIsFoundByItsSlurmNameAndAPeriodMustEndAfterItsStart() {
        site.api
                .post(
                        "/v1/jobs?tenant=automl",
                        "{'name': 'my-bert-x1', 'command': ['x'], 'held': true, 'annotations': {'slurm/job-name': 'my_bert'}}")
                .json(201);
        site.ssctl("job cancel my-bert-x1 --tenant automl");
        show("jobs?name=my_bert");
        browser.eventually(() -> assertThat(column("main", 1)).containsExactly("my-bert-x1 my_bert"));
        show("jobs?from=2030-01-02T00:00&to=2030-01-01T00:00");
        browser.awaitText("main", "The period ends before it begins.");
    }

    @Test
    void aDialogRefusesWhatThePageNoLongerOffers() {
        site.api.post("/v1/nodes/fake-00087:drain", "").json(200);
        show("node?node=fake-00087");
        browser.pressButton("#actions", "Set deadline");
        site.ssctl("node undrain fake-00087");
        browser.awaitText("main", "fake-00087 Ready");
        browser.type("#deadline", "1h" + Browser.ENTER);
        browser.awaitText("dialog .error", "Somebody has changed this meanwhile.");
        assertThat(site.json("get node fake-00087").get("status").has("cordon")).isFalse();
    }

    @Test
    void anArrayWaitsWithAReasonAndNamesItsFailedElement() throws IOException {
        show("jobs?show=waiting");
        browser.eventually(
                () -> assertThat(column("main", 1)).containsExactly("requeued", "sweep", EventfulSite.LONG_NAME));
        browser.awaitText(
                "tbody",
                "_[2-9] sweep ml anonymous Pending",
                "A place among the elements that its array lets run",
                "Held",
                "tasks fit");
        browser.screenshot("eventful-waiting");

        show("job?job=broken&tenant=ml");
        browser.awaitText("main", "Failed or cancelled 4");
        browser.follow("4");
        browser.awaitText("main", "broken_4 Failed", "exit code 7");
    }

    @Test
    void theWaitingElementsOfAnArrayAreCancelledWithoutThoseThatRun() throws IOException {
        site.startArray("trials");
        show("job?job=trials&tenant=ml");
        browser.eventually(() -> assertThat(column("#elements", 1)).containsExactly("trials_0", "trials_1"));
        browser.screenshot("eventful-array");
        confirm("Cancel waiting elements");
        browser.awaitText("main", "2 active, 8 cancelled");
        assertThat(jobNames("--prefix trials_ --phase running")).containsExactly("trials_0", "trials_1");

        browser.pressButton("#actions", "Cancel array");
        browser.awaitText("dialog", "also those that run. It has 2 active elements.");
        browser.click("#confirm");
        site.api.awaitValue("/v1/jobs/trials?tenant=ml", "/status/phase", "CANCELLED");
    }

    @Test
    void eachRoleOfAJobHasItsOwnTasks() throws IOException {
        show("job?job=rl&tenant=ml");
        browser.awaitText("#roles", "learner 2 2 running", "actor 3 3 running", "The task restarts alone");
        browser.screenshot("eventful-roles");
        browser.follow("actor");
        browser.eventually(() -> assertThat(column("#tasks", 0)).containsExactly("actor/0", "actor/1", "actor/2"));
    }

    @Test
    void aTenantHasItsOwnJobsAndThoseOfTheTenantsBelowIt() throws IOException {
        browser.follow("Tenants");
        browser.eventually(() -> assertThat(browser.rows("main"))
                .map(row -> row.getFirst().split(" ", -1)[0] + " " + row.getLast())
                .isEqualTo(site.json("queue")
                        .get("tenants")
                        .valueStream()
                        .map(tenant -> tenant.get("name").asText() + " " + tenant.get("pendingJobs"))
                        .toList()));
        browser.follow("ml");
        browser.eventually(() -> assertThat(column("#jobs", 1)).isEqualTo(jobNames("--tenant ml")));
        browser.follow("research");
        browser.eventually(() -> assertThat(column("#jobs", 1))
                .containsExactlyInAnyOrderElementsOf(Stream.of("ml", "research")
                        .flatMap(tenant -> jobNames("--tenant " + tenant).stream())
                        .toList()));
        browser.screenshot("eventful-tenant");
    }

    @Test
    void theQueueHasTheOrderAndTheReasonsOfSsctl() {
        browser.follow("Queue");
        browser.eventually(() -> {
            JsonNode jobs = site.json("queue").get("jobs");
            assertThat(column("main > div.stack", 2)).isNotEmpty().isEqualTo(jobs.findValuesAsText("name"));
            assertThat(browser.text(".below")).isEqualTo(jobs.at("/0/reason").asText());
        });
    }

    /** The hours of running jobs grow, so the page must lie between two reports. Those of the requeued job do not change. */
    @Test
    void usageIsThatOfSsctl() throws IOException {
        Map<String, Double> before = deviceHours();
        browser.follow("Usage");
        browser.awaitText("#totals", "archive");
        List<List<String>> shown = browser.rows("#totals");
        Map<String, Double> after = deviceHours();

        assertThat(after.get("archive")).isGreaterThan(0.01).isEqualTo(before.get("archive"));
        assertThat(shown).map(List::getFirst).containsExactlyInAnyOrderElementsOf(after.keySet());
        assertThat(shown).map(row -> Double.valueOf(row.get(1))).isSortedAccordingTo((a, b) -> b.compareTo(a));
        assertThat(shown)
                .allSatisfy(row -> assertThat(Double.valueOf(row.get(1)))
                        .isBetween(before.get(row.getFirst()) - 0.005, after.get(row.getFirst()) + 0.005));
        browser.awaitText(".losses", "Work lost since the last checkpoint", "Down or in repair");
        browser.screenshot("eventful-usage");
    }

    private static Map<String, Double> deviceHours() {
        return site.json("usage --since 24h")
                .get("usage")
                .valueStream()
                .collect(Collectors.toMap(
                        row -> row.get("tenant").asText(),
                        row -> row.get("deviceHoursHeld").asDouble()));
    }

    @Test
    void theTablesOfRacksAndNodesHaveTheFiguresOfSsctl() {
        browser.follow("Fabric");
        browser.eventually(() -> assertThat(site.json("topology show --summary").get("domains"))
                .hasSize(6)
                .allSatisfy(rack -> assertThat(browser.text("#domains").replace(" due for service", ""))
                        .contains(Stream.of("shortName", "devices", "used", "reserved", "outOfService", "free")
                                .map(field -> rack.get(field).asText())
                                .collect(Collectors.joining(" ")))));
        show("nodes?filter=nvl-fake-00072");
        browser.eventually(() -> assertThat(browser.rows("main > .stack"))
                .hasSize(EventfulSite.TRAYS)
                .allSatisfy(row -> assertThat(row.get(3))
                        .isEqualTo(site.json("get node " + row.getFirst())
                                        .at("/usage/devicesAllocated")
                                        .asInt() + " of 4")));
    }

    @Test
    void aDeadRackKeepsTheNameOfTheJobThatItHit() throws IOException {
        browser.awaitText("#alerts", "Node lost", "gang runs again, after 1 restart");
        browser.follow("nvl-" + site.deadTray);
        browser.awaitText("#jobs", "No job that you may see holds any of its nodes now.");
        browser.eventually(() -> assertThat(browser.rows("#interrupted"))
                .singleElement()
                .satisfies(row -> assertThat(row).contains("gang", "Runs again, after 1 restart")));
        browser.screenshot("eventful-dead-rack");
    }

    @Test
    void aDrainSaysWhatItWaitsForAndTakesADeadline() throws IOException {
        show("domain?domain=nvl-fake-00054");
        browser.awaitText(
                "main",
                "18 of 18 nodes still in use; no deadline",
                "Waits for job stuck (tenant research): fits nowhere else: ",
                "the best being nvlink=nvl-fake-00072");
        browser.screenshot("eventful-drain");
        browser.pressButton("#actions", "Set deadline");
        browser.type("#deadline", "2d" + Browser.ENTER);
        browser.awaitText("main", "still in use; deadline in 1d23h", "Drain of 18 nodes: pump");
    }

    @Test
    void aMaintenanceThatAJobHoldsUpNeedsAttentionAndCanBePausedAndResumed() throws IOException {
        String message = site.json("maintenance status driver")
                .at("/status/batches/0/message")
                .asText();
        assertThat(message).contains("endless");
        browser.awaitText("#alerts", "Maintenance held up driver nvl-fake-00036: " + message);
        browser.follow("driver");
        browser.awaitText("main", "0 of 18 nodes", "1 of at most 1", "End Unknown");
        browser.awaitText("#batches", "18 Emptying", "endless " + message);
        browser.screenshot("eventful-maintenance");

        confirm("Pause");
        site.api.awaitValue("/v1/resources/maintenance/driver", "/maintenance/status/phase", "PAUSED");
        confirm("Resume");
        browser.awaitText("#batches", "18 Emptying", message);
        show("domain?domain=nvl-fake-00036");
        browser.awaitText("#windows", "Emptying for driver");
        assertThat(browser.text("#windows")).doesNotContain("Begins", "Cancel");
    }

    @Test
    void aFailedMaintenanceIsCriticalAndEndsWhereItIsShown() throws IOException {
        site.failRepairsOf("fake-00089");
        site.apply("{'maintenance': {'name': 'bios', 'nodes': ['fake-00089'], 'stableAfter': '100ms'}}");
        browser.awaitText("#alerts", "Critical Maintenance failed bios");
        browser.follow("bios");
        browser.awaitText("#failures", "fake-00089 Failed");
        browser.screenshot("eventful-failed-maintenance");

        browser.pressButton("#actions", "Skip nodes");
        browser.type("#nodes", "fake-00089" + Browser.ENTER);
        browser.awaitText("main", "Maintenance bios Completed");
        confirm("Delete maintenance");
        browser.eventually(
                () -> assertThat(browser.text("main")).contains("driver").doesNotContain("bios"));
        show("node?node=fake-00089");
        confirm("Uncordon");
        browser.awaitText("main", "fake-00089 Ready");
    }

    @Test
    void aServiceGivesItsLastFailureInFullAndLeadsToThatReplica() throws IOException {
        site.apply("""
                {'service': {'name': 'chat', 'tenant': 'serving', 'template': {'command': ['serve'], 'ports': ['http'],
                 'nodeSelector': ['name=fake-00107'], 'resources': {'cpu': 1}, 'env': {'FAKE_RUN_MILLIS': '1', 'FAKE_EXIT_CODE': '9'}}}}""");
        try {
            browser.awaitText("#alerts", "Replicas fail chat", "exit code 9");
            browser.follow("chat");
            browser.awaitText("main", "Service chat", "Ready 0 of 1", "exit code 9");
            browser.screenshot("eventful-service");
            browser.click("dd div a");
            browser.awaitText("main", "Failed", "Service chat, version 1", "exit code 9");
        } finally {
            site.ssctl("delete service serving/chat");
            await().atMost(Http.PATIENCE)
                    .until(() -> jobNames("--tenant serving").isEmpty());
        }
    }

    @Test
    void anOpenPageGoesOnAfterAChangeOfLeader() {
        int leader = await().atMost(Http.PATIENCE)
                .until(site.servers::leader, Optional::isPresent)
                .orElseThrow();
        Http follower = new Http(site.servers.layout(), (leader + 1) % 3, "");
        browser.open(follower.url + "/ui/#job?job=requeued&tenant=archive");
        browser.awaitText("#actions", "Release job");
        browser.run("window.kept = true");

        site.servers.stop(leader);
        try {
            site.ssctl("job update requeued --tenant archive --time 7h");
            browser.awaitText("main", "Time limit 7h", "Why it waits", "Expected start");
            browser.follow("Nodes");
            site.ssctl("node cordon fake-00088");
            browser.awaitText("main", "fake-00088 Cordoned");
            browser.follow("fake-00088");
            confirm("Uncordon");
            browser.awaitText("main", "fake-00088 Ready");
            browser.eventually(
                    () -> assertThat(browser.text("body")).contains("Live").doesNotContain("out of date"));
            assertThat(browser.run("return window.kept").asBoolean()).isTrue();
        } finally {
            site.servers.restart(leader);
            site.api.awaitValue("/v1/status", "/serversReachable", "3");
        }
    }
}
