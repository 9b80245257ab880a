package io.surestate.testkit.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Headless Chromium with a page of 1,280 by 800 pixels, driven by WebDriver. It reaches only 127.0.0.1. */
public final class Browser implements AutoCloseable {
    public static final String MISSING =
            "chromium and chromedriver are not on PATH (Debian: apt-get install chromium chromium-driver)";
    public static final String TAB = "\uE004";
    public static final String ENTER = "\uE007";
    public static final String RIGHT = "\uE014";
    public static final String DOWN = "\uE015";

    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("surestate.browserTimeoutSeconds", 90));
    private static final Pattern STARTED = Pattern.compile("successfully on port (\\d+)\\.");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Process driver;
    private String url = "";

    /** Starts a browser whose profile and log are in the directory. */
    public Browser(Path directory) throws IOException {
        Path log = directory.resolve("chromedriver.log");
        driver = new ProcessBuilder("chromedriver", "--port=0")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            Matcher started =
                    await().atMost(PATIENCE).until(() -> STARTED.matcher(Files.readString(log)), Matcher::find);
            url = "http://127.0.0.1:" + started.group(1) + "/session";
            JsonNode session = post("", Map.of("capabilities", Map.of("alwaysMatch", capabilities(directory))));
            url += "/" + session.path("sessionId").asText();
            devTools(
                    "Emulation.setDeviceMetricsOverride",
                    Map.of("width", 1280, "height", 800, "deviceScaleFactor", 1, "mobile", false));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    public static boolean installed() {
        return onPath("chromium").isPresent() && onPath("chromedriver").isPresent();
    }

    private static Optional<Path> onPath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static Map<String, ?> capabilities(Path directory) {
        List<String> flags = new ArrayList<>(List.of(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--disable-dev-shm-usage",
                "--no-proxy-server",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                "--user-data-dir=" + directory.resolve("profile")));
        if (new UnixSystem().getUid() == 0) {
            // Chromium does not start as root otherwise.
            flags.add("--no-sandbox");
        }
        return Map.of(
                "acceptInsecureCerts",
                true,
                "timeouts",
                Map.of("script", PATIENCE.toMillis()),
                "goog:chromeOptions",
                Map.of("binary", onPath("chromium").orElseThrow().toString(), "args", flags));
    }

    public void open(String address) {
        post("/url", Map.of("url", address));
    }

    /** Runs the body of an async function in the page. */
    public JsonNode run(String script, Object... arguments) {
        return post("/execute/sync", Map.of("script", "return (async () => {" + script + "})()", "args", arguments));
    }

    /** The rendered text of the first match, with single spaces; empty without a match. */
    public String text(String selector) {
        return run("return document.querySelector(arguments[0])?.innerText ?? ''", selector)
                .asText()
                .replaceAll("\\s+", " ");
    }

    /** Returns the rendered texts of the cells in each row of the tables that match, with single spaces. */
    public List<List<String>> rows(String selector) {
        return run(
                        "return [...document.querySelectorAll(`${arguments[0]} tbody tr`)].map((row) => [...row.cells].map((cell) => cell.innerText))",
                        selector)
                .valueStream()
                .map(row -> row.valueStream()
                        .map(cell -> cell.asText().strip().replaceAll("\\s+", " "))
                        .toList())
                .toList();
    }

    /** Presses the button with this text within the elements that match. */
    public void pressButton(String selector, String text) {
        eventually(() -> run(
                "[...document.querySelectorAll(`${arguments[0]} button`)].find((each) => each.innerText === arguments[1]).click()",
                selector,
                text));
    }

    public void awaitText(String selector, String... parts) {
        eventually(() ->
                assertThat(text(selector)).as(() -> text("body") + errors()).contains(parts));
    }

    /** Retries, since the page may be loading or may just have replaced an element. */
    public void eventually(Runnable step) {
        await().atMost(PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .ignoreException(IllegalStateException.class)
                .untilAsserted(step::run);
    }

    public void click(String selector) {
        eventually(() -> post(element("css selector", selector) + "/click", Map.of()));
    }

    /** Presses Enter on the link with this text. */
    public void follow(String text) {
        eventually(() -> post(element("link text", text) + "/value", Map.of("text", ENTER)));
    }

    public void type(String selector, String keys) {
        eventually(() -> post(element("css selector", selector) + "/value", Map.of("text", keys)));
    }

    /** Presses keys wherever the focus is. */
    public void press(String keys) {
        List<Map<String, String>> actions = keys.chars()
                .mapToObj(Character::toString)
                .flatMap(key -> Stream.of("keyDown", "keyUp").map(type -> Map.of("type", type, "value", key)))
                .toList();
        post("/actions", Map.of("actions", List.of(Map.of("type", "key", "id", "keyboard", "actions", actions))));
    }

    /** Uncaught errors and policy violations since the last call. */
    public List<String> errors() {
        return post("/se/log", Map.of("type", "browser"))
                .valueStream()
                .filter(entry -> entry.path("level").asText().equals("SEVERE")
                        && !entry.path("source").asText().equals("network"))
                .map(entry -> entry.path("message").asText())
                .toList();
    }

    /** Saves the page in the directory that {@code SURESTATE_SCREENSHOTS} names, if it is set. */
    public void screenshot(String name) throws IOException {
        String directory = System.getenv("SURESTATE_SCREENSHOTS");
        if (directory != null) {
            byte[] png = Base64.getDecoder()
                    .decode(devTools("Page.captureScreenshot", Map.of())
                            .path("data")
                            .asText());
            Files.write(Files.createDirectories(Path.of(directory)).resolve(name + ".png"), png);
        }
    }

    public JsonNode devTools(String command, Map<String, ?> parameters) {
        return post("/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
    }

    private String element(String strategy, String query) {
        return "/element/"
                + post("/element", Map.of("using", strategy, "value", query))
                        .elements()
                        .next()
                        .asText();
    }

    private JsonNode post(String path, Map<String, ?> body) {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                    .timeout(PATIENCE.multipliedBy(2))
                    .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)))
                    .build();
            HttpResponse<String> response = http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                    .join();
            JsonNode value = JSON.readTree(response.body()).path("value");
            if (response.statusCode() != 200) {
                throw new IllegalStateException(value.path("message").asText());
            }
            return value;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        // Ending the session waits for Chromium, which would otherwise still write to its profile.
        try {
            if (url.contains("/session/")) {
                http.sendAsync(
                                HttpRequest.newBuilder(URI.create(url))
                                        .timeout(PATIENCE)
                                        .DELETE()
                                        .build(),
                                HttpResponse.BodyHandlers.discarding())
                        .join();
            }
        } finally {
            driver.descendants().forEach(ProcessHandle::destroyForcibly);
            driver.destroyForcibly();
        }
    }
}
