package io.surestate.agent.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.ReadinessProbe;
import io.surestate.api.v1.TaskProbe;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against a real HTTP server on the loopback interface. */
class NetworkProberTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final NetworkProber prober = new NetworkProber(threads);
    private final List<String> requested = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    NetworkProberTest() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void answer(int status, String body) {
        server.createContext("/", exchange -> {
            requested.add(exchange.getRequestURI().toString());
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(status, 0);
            try (OutputStream out = exchange.getResponseBody()) {
                out.write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    private TaskProbe probe(String path) {
        int port = server.getAddress().getPort();
        return TaskProbe.newBuilder()
                .setHost("127.0.0.1")
                .setPort(port)
                .setReadiness(ReadinessProbe.newBuilder().setPath(path).setTimeoutMillis(60_000))
                .setMetricsPort(port)
                .setMetricsPath("/metrics")
                .addMetrics("llm:waiting")
                .addMetrics("running")
                .build();
    }

    @Test
    void aRedirectPassesAndIsNotFollowed() {
        answer(302, "");
        prober.check(probe("/health?full=1")).join();

        assertThat(requested).containsExactly("/health?full=1");
    }

    @Test
    void anErrorNamesItsStatusAndNothingOfTheBody() {
        answer(503, "secret");

        assertThatThrownBy(prober.check(probe("/health"))::join).cause().hasMessage("GET /health: status 503");
    }

    @Test
    void aTcpProbeNeedsOnlyAListener() {
        TaskProbe probe = probe("");
        prober.check(probe).join();
        server.stop(0);

        assertThatThrownBy(prober.check(probe)::join).cause().hasMessageContaining("Connection refused");
    }

    @Test
    void theLoadIsTheSumOfAllSeriesOfItsMetrics() {
        answer(200, """
                # TYPE llm:waiting gauge\r
                llm:waiting{model="a} 7",note="\\"} 9\\\\"} 1.5 1700000000\r
                llm:waiting {model="b"} 2e0
                llm:waiting_total 1000
                  running\t4
                """);

        assertThat(prober.scrape(probe("")).join()).isEqualTo(7.5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            q{priority=""} | 5
            q{priority!=""} | 7
            q{ model = "a,b" , priority="1", } | 3
            q{model="c"} | 0
            idle | 0
            named | 24
            named{priority="1"} | 8
            """)
    void aSelectorChoosesSeriesAndADeclaredGaugeWithoutAnyIsZero(String selector, double load) {
        answer(200, """
                # TYPE idle gauge
                q{model="a,b",priority=""} 5
                q{model="a,b",priority="1"} 3
                q{priority="2",} 4
                named{"my label"="a", "a=}"="b", "priority"="1"} 8
                named{"my label"="a"} 16
                """);

        assertThat(prober.scrape(probe("").toBuilder()
                                .clearMetrics()
                                .addMetrics(selector)
                                .build())
                        .join())
                .isEqualTo(load);
    }

    private void redirectMetrics(String location) {
        answer(200, "llm:waiting 1\nrunning 2");
        server.createContext("/metrics", exchange -> {
            exchange.getResponseHeaders().add("Location", location);
            exchange.sendResponseHeaders(307, -1);
            exchange.close();
        });
    }

    @Test
    void aRedirectOfTheMetricsIsFollowedOnTheSamePort() {
        redirectMetrics("http://127.0.0.1:" + server.getAddress().getPort() + "/stats/");

        assertThat(prober.scrape(probe("")).join()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:1/, status 307",
        "//127.0.0.1:1/, status 307",
        "file:///x, status 307",
        "a b, status 307",
        "/metrics, more than one"
    })
    void noOtherRedirectIsFollowed(String location, String error) {
        redirectMetrics(location);

        assertThatThrownBy(prober.scrape(probe(""))::join).cause().hasMessageContaining(error);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            other 1 | no metric running
            running NaN | metric running is no number
            running +Inf | metric running is no number
            running -1 | metric running is no number
            running 1d | metric running is no number
            running{a="b 1 | metric running is no number
            """)
    void aPageWithoutAUsableValueGivesNoReading(String line, String error) {
        answer(200, "llm:waiting 1\n" + line);

        assertThatThrownBy(prober.scrape(probe(""))::join).cause().hasMessageContaining(error);
    }

    @Test
    void aPageThatIsTooLargeIsNotRead() {
        answer(200, "#".repeat(ServiceLimits.METRICS_BYTES_MAX + 1));

        assertThatThrownBy(prober.scrape(probe(""))::join).cause().hasMessageContaining("more than 4");
    }

    @Test
    void cancellingARequestClosesItsConnection() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> check = prober.check(
                    probe("/health").toBuilder().setPort(silent.getLocalPort()).build());
            try (Socket accepted = silent.accept()) {
                accepted.setSoTimeout(30_000);
                assertThat(accepted.getInputStream().read()).isEqualTo('G');
                check.cancel(true);

                assertThat(accepted.getInputStream().readAllBytes()).asString().contains("/health");
            }
        }
    }
}
