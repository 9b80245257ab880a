package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.browser.Browser;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.FirstEntries;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.WallClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs jobs across the midnight that ends a month in Berlin, by the clock of a server's process, and reads them in Chromium there. */
@Tag("http")
@Timeout(600)
class ConsoleCalendarTest {
    private static final String ZONE = "Europe/Berlin";
    private static final Instant MIDNIGHT =
            LocalDateTime.parse("2099-02-01T00:00").atZone(ZoneId.of(ZONE)).toInstant();

    private Http api;
    private WallClock clock;
    private InProcessSsctl ssctl;

    @Test
    void usageAndSearchesDivideTheHistoryAtLocalMidnight(@TempDir Path directory) throws IOException {
        assumeTrue(Browser.installed(), Browser.MISSING);
        ClusterLayout layout = ClusterLayout.of(directory, 1).with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(2)));
        api = new Http(layout, 0, "");
        clock = new WallClock(WallClock.compile(directory), directory.resolve("clock"));
        ssctl = new InProcessSsctl(
                directory, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()));
        try (ProcessCluster cluster = ProcessCluster.of(layout);
                Browser browser = new Browser(directory)) {
            setClock(MIDNIGHT.minus(Duration.ofHours(3)));
            cluster.useEnvironment(layout.config(0).serverId(), clock.environment());
            cluster.bootstrapServer(0);
            FirstEntries.await(layout, () -> {});
            cluster.startFakeNodes("gpus", "40x8");
            api.awaitValue("/v1/status", "/nodesReady", "40");
            Duration ahead = runJobs();
            openIn(browser, ahead);

            assertUsage(browser, "last", "2099-01", "january", "night");
            assertUsage(browser, "this", "2099-02", "february", "night");
            browser.eventually(() -> assertThat(browser.rows(".months"))
                    .map(row -> row.get(0) + " " + row.get(1))
                    .containsExactlyInAnyOrder(
                            "2099-01 january", "2099-01 night", "2099-02 night", "2099-02 february"));
            assertThat(api.get("/v1/usage?by=DAY&tenant=night&timeZone=" + ZONE + "&startMillis="
                                    + MIDNIGHT.minus(Duration.ofDays(2)).toEpochMilli())
                            .json(200)
                            .findValuesAsText("start"))
                    .map(Instant::parse)
                    .containsExactly(MIDNIGHT.minus(Duration.ofDays(1)), MIDNIGHT);
            browser.click("option[value='24h']");
            browser.awaitText("#totals", "january", "february");
            browser.screenshot("midnight");

            assertJobs(browser, "from=2099-02-01T00:00", "february", "night");
            assertJobs(browser, "to=2099-02-01T00:00", "night", "january");
            browser.follow("night");
            browser.awaitText("main", "Submitted 2099-01-31 ", "Finished 2099-02-01 00:");
            assertThat(browser.errors()).isEmpty();
        }
    }

    /** Returns how far the server's clock is ahead afterwards. */
    private Duration setClock(Instant time) {
        Duration ahead = Duration.between(Instant.now(), time).truncatedTo(ChronoUnit.SECONDS);
        clock.shift(ahead);
        return ahead;
    }

    /** Runs a job before midnight, one across it, and one after it. Returns how far the server's clock is ahead. */
    private Duration runJobs() {
        start("night");
        start("january");
        finish("january");
        Duration ahead = setClock(MIDNIGHT.minusSeconds(1));
        await().atMost(Http.PATIENCE).until(() -> Instant.now().plus(ahead).isAfter(MIDNIGHT.plusSeconds(1)));
        start("february");
        finish("february");
        finish("night");
        return ahead;
    }

    private void start(String name) {
        api.post(
                        "/v1/jobs?tenant=" + name,
                        "{'name': '%s', 'count': 20, 'command': ['train'], 'resources': {'gpu': 8}, 'env': {'FAKE_RUN_MILLIS': '3600000'}}"
                                .formatted(name))
                .json(201);
        await().atMost(Http.PATIENCE).until(() -> deviceHours("--since 1d").getOrDefault(name, 0.0) > 0.1);
    }

    private void finish(String name) {
        api.post("/v1/jobs/" + name + ":cancel?tenant=" + name, "").json(200);
        api.awaitValue("/v1/jobs/" + name + "?tenant=" + name, "/status/phase", "CANCELLED");
    }

    private Map<String, Double> deviceHours(String period) {
        return Http.parse(ssctl.succeed("usage -o json --time-zone " + ZONE + " " + period))
                .path("usage")
                .valueStream()
                .collect(Collectors.toMap(
                        row -> row.get("tenant").asText(),
                        row -> row.get("deviceHoursHeld").asDouble()));
    }

    private void openIn(Browser browser, Duration ahead) {
        browser.devTools("Emulation.setTimezoneOverride", Map.of("timezoneId", ZONE));
        browser.devTools("Page.addScriptToEvaluateOnNewDocument", Map.of("source", """
                const MachineDate = Date;
                Date = class extends MachineDate {
                  constructor(...given) { super(...(given.length ? given : [Date.now()])); }
                  static now() { return MachineDate.now() + %d; }
                };""".formatted(ahead.toMillis())));
        browser.open(api.url + "/ui/#usage");
    }

    private void assertUsage(Browser browser, String range, String month, String... tenants) {
        Map<String, Double> reported = deviceHours("--month " + month);
        assertThat(reported).containsOnlyKeys(tenants);
        browser.click("option[value=" + range + "]");
        browser.eventually(() -> {
            assertThat(browser.rows("#totals")).map(List::getFirst).containsExactlyInAnyOrder(tenants);
            assertThat(browser.rows("#totals"))
                    .allSatisfy(row -> assertThat(Double.valueOf(row.get(1)))
                            .isPositive()
                            .isCloseTo(reported.get(row.getFirst()), within(0.0051)));
        });
    }

    private void assertJobs(Browser browser, String period, String... names) {
        browser.open(api.url + "/ui/#jobs?show=finished&" + period);
        browser.eventually(() -> assertThat(browser.rows("main"))
                .filteredOn(row -> row.size() > 1)
                .map(row -> row.get(1))
                .containsExactlyInAnyOrder(names));
    }
}
