package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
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
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console's page of logs in Chromium, on three servers without authentication and a real agent. */
@Tag("http")
@Timeout(300)
class ConsoleLogsTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String ROWS = ".xterm-rows";
    private static final String HOME = "\uE011";
    private static final String END = "\uE010";
    private static final int CONTROL = 2;

    private static JvmCluster servers;
    private static ProcessCluster agents;
    private static Browser browser;
    private static Http api;
    private static String console;
    private static Path directory;

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        assumeTrue(Browser.installed(), Browser.MISSING);
        directory = temporary;
        ClusterLayout layout = ClusterLayout.of(directory, 3).with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(2)));
        servers = JvmCluster.start(layout);
        agents = ProcessCluster.of(layout);
        agents.startAgent("n1", "0", "8Gi");
        browser = new Browser(directory);
        api = new Http(layout, 0, "");
        console = new Http(layout, 2, "").url + "/ui/";
        awaitValue("/v1/status", "/nodesReady", "1");
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : Arrays.asList(browser, agents, servers)) {
            if (each != null) {
                each.close();
            }
        }
    }

    /** The errors include what the Content-Security-Policy has blocked. */
    @AfterEach
    void pageIsClean() {
        assertThat(browser.errors()).isEmpty();
        assertThat(browser.run("""
                const main = document.querySelector('main');
                return [main.scrollWidth - main.clientWidth, main.scrollHeight - main.clientHeight].join();
                """).asText()).isEqualTo("0,0");
    }

    private static void awaitValue(String path, String pointer, String value) {
        await().atMost(Http.PATIENCE)
                .untilAsserted(() ->
                        assertThat(api.get(path).json(200).at(pointer).asText()).isEqualTo(value));
    }

    /** Submits a script, in which {@code gate NAME} waits for {@link #openGate}. The fields end in a comma. */
    private static void submit(String name, String fields, String script) throws IOException {
        Path file = Files.writeString(
                directory.resolve(name + ".sh"),
                "cd " + directory + "\ngate() { until [ -e $1.gate ]; do sleep 0.1; done; }\n" + script);
        api.post("/v1/jobs", """
                {'name': '%s', %s 'resources': {'cpu': '10m', 'memory': '64Mi'}, 'command': 'sh %s'}
                """.formatted(name, fields, file)).json(201);
    }

    private static void openGate(String name) throws IOException {
        Files.createFile(directory.resolve(name + ".gate"));
    }

    private static void open(String job, String parameters) {
        browser.open("about:blank");
        browser.open(console + "#logs?job=" + job + "&tenant=default&group=main&index=0" + parameters);
    }

    private static void show(String name, String script) throws IOException {
        submit(name, "", script);
        open(name, "");
    }

    private static List<String> lines() {
        return browser.run("return [...document.querySelectorAll('.xterm-rows > div')].map((row) => row.textContent)")
                .valueStream()
                .map(row -> row.asText().replace('\u00a0', ' ').strip())
                .filter(row -> !row.isEmpty())
                .toList();
    }

    private static void awaitLines(String... expected) {
        browser.eventually(
                () -> assertThat(lines()).as(() -> browser.text("main")).containsExactly(expected));
    }

    /** Returns a property of the style with which a word is drawn. */
    private static String styleOf(String word, String property) {
        return browser.run("""
                const span = [...document.querySelectorAll('.xterm-rows span')].find((each) => each.textContent.trim() === arguments[0]);
                return span ? getComputedStyle(span)[arguments[1]] : '';
                """, word, property).asText();
    }

    private static void pressWithControl(char letter) {
        for (String type : List.of("rawKeyDown", "keyUp")) {
            browser.devTools(
                    "Input.dispatchKeyEvent",
                    Map.of(
                            "type",
                            type,
                            "modifiers",
                            CONTROL,
                            "key",
                            String.valueOf(letter),
                            "windowsVirtualKeyCode",
                            (int) Character.toUpperCase(letter)));
        }
    }

    /** Presses Ctrl-C, and returns what the page gives to the clipboard. */
    private static String copy() {
        browser.run("""
                window.copied = null;
                addEventListener('copy', (event) => (window.copied = event.clipboardData.getData('text/plain')), { once: true });
                """);
        pressWithControl('c');
        return browser.run("return copied").asText();
    }

    private static void doubleClickFirstWord() {
        JsonNode box = browser.run("return document.querySelector('.xterm-rows').getBoundingClientRect().toJSON()");
        for (String type : List.of("mousePressed", "mouseReleased")) {
            int x = box.path("left").asInt() + 10;
            int y = box.path("top").asInt() + 8;
            browser.devTools(
                    "Input.dispatchMouseEvent",
                    Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", 2));
        }
    }

    private static String focused() {
        return browser.run("return document.activeElement.ariaLabel ?? document.activeElement.tagName")
                .asText();
    }

    @Test
    void progressBarsRedrawAndColoursShowInBothThemes() throws IOException {
        show("bars", """
                printf 'plain \\033[31mred\\033[0m \\033[48;2;10;200;30mexact\\033[0m\\n'
                printf 'epoch 1/2\\nbatch  10%%\\rbatch  50%%'
                gate bars
                printf '\\rbatch 100%%\\033[A\\r\\033[2Kepoch 2/2\\n\\ndone\\n'
                """);
        awaitLines("plain red exact", "epoch 1/2", "batch  50%");
        openGate("bars");
        awaitLines("plain red exact", "epoch 2/2", "batch 100%", "done");
        browser.awaitText("#stream", "End of output");

        for (String theme : List.of("light", "dark")) {
            String text =
                    browser.run("return getComputedStyle(document.body).color").asText();
            browser.eventually(() -> {
                assertThat(styleOf("plain", "color")).isEqualTo(text);
                assertThat(styleOf("red", "color")).matches("rgb\\(2\\d\\d, (1?\\d?\\d), \\1\\)");
                assertThat(styleOf("exact", "backgroundColor")).isEqualTo("rgb(10, 200, 30)");
            });
            browser.screenshot("logs-" + theme);
            browser.click("#theme");
        }
    }

    @Test
    void followsAcrossAServerRestartAndKeepsTheSelection() throws IOException {
        show("talk", """
                printf 'chosen words \\377\\n\\342\\202'
                gate talk
                printf '\\254 later\\n'
                gate end
                """);
        awaitLines("chosen words \uFFFD");
        // Once the output exists, a new connection learns its position.
        browser.click("#reload");
        browser.awaitText("#stream", "Following");
        awaitLines("chosen words \uFFFD");
        doubleClickFirstWord();
        servers.stop(2);
        try {
            browser.awaitText("#stream", "Reconnecting");
            browser.awaitText("#outage", "may be out of date");
            browser.screenshot("logs-disconnected");
            openGate("talk");
        } finally {
            servers.restart(2);
        }
        awaitLines("chosen words \uFFFD", "€ later");
        browser.awaitText("#connection", "Live");
        assertThat(copy()).isEqualTo("chosen");
        openGate("end");
        browser.awaitText("#stream", "End of output");
    }

    @Test
    void aLogCannotTakeOverThePage() throws IOException {
        show("codes", """
                printf 'first %s\\n'
                printf '\\033]0;title\\007\\033]52;c;eA==\\007\\033]10;#00ff00\\007\\033[6n\\033[c'
                printf '\\033]8;;http://127.0.0.1/\\007link\\033]8;;\\007\\n'
                printf '\\033[?1049h\\033[?1003h\\033c\\033[2000000000S\\033[2000000000Llast\\n'
                """.formatted(MARKUP));

        awaitLines("first " + MARKUP, "link", "last");
        assertThat(browser.run("return document.title").asText()).isEqualTo("Logs · Surestate");
        assertThat(styleOf("link", "textDecorationLine")).isEqualTo("none");
        assertThat(styleOf("last", "color"))
                .isEqualTo(browser.run("return getComputedStyle(document.body).color")
                        .asText());
        doubleClickFirstWord();
        assertThat(copy()).isEqualTo("first");
    }

    @Test
    void aClearedScreenKeepsItsLinesAndTheKeyboardReachesThem() throws IOException {
        show("keys", "seq 200; printf '\\033[H\\033[2J\\033[3Jcleared\\n'");
        awaitLines("cleared");

        browser.type("#download", Browser.TAB);
        assertThat(focused()).isEqualTo("Task output");
        browser.press(HOME + Browser.DOWN);
        browser.eventually(() -> assertThat(lines()).startsWith("2", "3"));
        browser.press(END);
        awaitLines("cleared");
        pressWithControl('a');
        assertThat(copy().lines()).hasSizeGreaterThan(200).startsWith("1").containsSequence("200", "cleared");
        pressWithControl('f');
        assertThat(focused()).isEqualTo("Find in the log");
        browser.type("#download", Browser.TAB);
        browser.press(Browser.TAB);
        assertThat(focused()).isNotEqualTo("Task output");
    }

    @Test
    void bothOutputsAreShownUnlessOneIsChosen() throws IOException {
        submit("mixed", "", "echo result; echo boom >&2");
        awaitValue("/v1/jobs/mixed", "/status/phase", "SUCCEEDED");
        open("mixed", "");
        browser.awaitText(ROWS, "result", "boom");
        browser.click("option[value=stderr]");
        awaitLines("boom");
    }

    @Test
    void aLongLogIsSearchedWithinItsLimitAndDownloadedWhole() throws IOException {
        submit("long", "", "echo short; seq -f 'line %.0f.' 400000 >&2");
        awaitValue("/v1/jobs/long", "/status/phase", "SUCCEEDED");
        open("long", "&source=stdout");
        awaitLines("short");
        assertThat(browser.text("main")).doesNotContain("not shown");

        browser.click("option[value=stderr]");
        browser.awaitText(ROWS, "line 400000.");
        browser.awaitText("main", "the last 4 MiB of each output and keeps 50,000 lines");
        browser.type("#find", "LINE 35123" + Browser.ENTER);
        browser.awaitText(ROWS, "line 351230.");
        browser.screenshot("logs-search");
        browser.type("#find", "0.x" + Browser.ENTER);
        browser.awaitText("#found", "No loaded line has this text.");

        Path downloads = Files.createDirectory(directory.resolve("downloads"));
        browser.devTools(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", downloads.toString()));
        browser.click("#download");
        Path file = downloads.resolve("long-main-0-1-stderr.log");
        String whole = IntStream.rangeClosed(1, 400_000)
                .mapToObj(line -> "line " + line + ".\n")
                .collect(Collectors.joining());
        await().atMost(Http.PATIENCE)
                .until(() -> Files.exists(file) && Files.readString(file).equals(whole));
    }

    @Test
    void everyAttemptHasItsLog() throws IOException {
        submit("retried", "'retry': {'maxAttempts': 3, 'backoff': '100ms'},", """
                echo >> runs
                echo "run $(wc -l < runs)"
                gate retried
                [ "$(wc -l < runs)" = 3 ]
                """);
        open("retried", "");
        awaitLines("run 1");
        openGate("retried");
        browser.click("#attempt option[value='2']");
        awaitLines("run 2");
        assertThat(browser.run("return location.hash").asText()).contains("attempt=2");

        awaitValue("/v1/jobs/retried", "/status/phase", "SUCCEEDED");
        open("retried", "");
        awaitLines("run 3");
        open("retried", "&attempt=1");
        awaitLines("run 1");
        assertThat(browser.text("#attempt").strip()).isEqualTo("1 2 3");
        open("retried", "&attempt=4");
        browser.awaitText("main .error", "There is no log of this attempt.");
    }

    @Test
    void waitsForATaskThatHasNotStarted() throws IOException {
        api.post("/v1/nodes/n1:cordon", "{'reason': 'test'}").json(200);
        try {
            show("held", "echo started");
            browser.awaitText("main", "held, task main/0", "The task has not started yet.");
        } finally {
            api.post("/v1/nodes/n1:uncordon", "{}").json(200);
        }
        awaitLines("started");
        assertThat(browser.text("main")).doesNotContain("not started");
    }

    @Test
    void saysThatAJobDoesNotExist() {
        open("nothing", "");

        browser.awaitText("main .error", "There is no such job.");
    }

    @Test
    void onlyThePageOfLogsLoadsTheLibraryAndLeavingItRemovesItsStyles() throws IOException {
        String loaded = "return performance.getEntriesByType('resource').some(({ name }) => name.includes('xterm'))";
        submit("linked", "'labels': {'note': '" + MARKUP + "'},", "echo hello");
        awaitValue("/v1/jobs/linked", "/status/phase", "SUCCEEDED");
        browser.open("about:blank");
        browser.open(console + "#job?job=linked&tenant=default");
        browser.awaitText("main", "Logs", "note=" + MARKUP);
        assertThat(browser.run(loaded).asBoolean()).isFalse();

        browser.follow("Logs");
        awaitLines("hello");
        assertThat(browser.run(loaded).asBoolean()).isTrue();

        browser.follow("Jobs");
        browser.awaitText("h1", "Jobs");
        assertThat(browser.run("return document.adoptedStyleSheets.length").asInt())
                .isZero();
    }
}
