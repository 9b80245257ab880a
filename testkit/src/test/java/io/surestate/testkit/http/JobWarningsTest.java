package io.surestate.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.surestate.api.JobClasses;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.testkit.browser.Browser;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows what a real server finds out about jobs on simulated nodes to the people who need to know. */
@Tag("http")
class JobWarningsTest {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String BAD = "fake-00002";
    private static final List<JsonNode> CALLS = new CopyOnWriteArrayList<>();

    private static HttpServer receiver;
    private static String hook;
    private static ClusterLayout layout;
    private static JvmCluster server;
    private static ProcessCluster agents;
    private static InProcessSsctl ssctl;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", call -> {
            CALLS.add(new ObjectMapper().readTree(call.getRequestBody()));
            call.sendResponseHeaders(204, -1);
            call.close();
        });
        receiver.start();
        hook = "http://127.0.0.1:" + receiver.getAddress().getPort();
        layout = ClusterLayout.of(directory, 1);
        Files.writeString(layout.webhooksFile(), "allow: ['" + hook + "']");
        server = JvmCluster.start(layout);
        agents = ProcessCluster.of(layout);
        agents.startFakeNodes("fake", "4x8");
        ssctl = new InProcessSsctl(
                directory, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()));
        try (Api api = Api.of(layout)) {
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 4);
            IntStream.range(0, 48).forEach(number -> api.submit(attempt(number)));
            await().atMost(SOON).until(() -> api.status().getMeta().getFinishedJobs() == 48);
        }
    }

    /** Each of four users runs three jobs on each node. They fail on one. */
    private static Job attempt(int number) {
        String node = "fake-0000" + number % 4;
        Job.Builder job = Api.shellJob("job-" + number, 1, "true").toBuilder();
        job.getSpecBuilder().getRetryBuilder().setMaxAttempts(1);
        job.getSpecBuilder()
                .addAnnotationsBuilder()
                .setKey(JobClasses.USER_ANNOTATION)
                .setValue("user-" + number / 12);
        TaskGroup.Builder group = job.getSpecBuilder().getGroupsBuilder(0).addNodeSelector("name=" + node);
        group.addEnvBuilder().setName("FAKE_RUN_MILLIS").setValue("10");
        group.addEnvBuilder().setName("FAKE_EXIT_CODE").setValue(node.equals(BAD) ? "1" : "0");
        return job.build();
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : Arrays.asList(agents, server)) {
            if (each != null) {
                each.close();
            }
        }
        receiver.stop(0);
    }

    @Test
    void theWarningOfAnIdlePolicyArrivesAtAWebhook() {
        ssctl.succeed("tenant create vision --idle-policy warn=1s");
        ssctl.succeed(
                "job run --tenant vision --name lazy --gpus 1 --env FAKE_DEVICE_USE=0 --env FAKE_RUN_MILLIS=3600000 --notify "
                        + hook + " --notify-on idle -- train");

        await().atMost(SOON).until(() -> !CALLS.isEmpty());

        assertThat(CALLS).singleElement().satisfies(call -> {
            assertThat(call.path("event").asText()).isEqualTo("IDLE");
            assertThat(call.path("text").asText()).isEqualTo("Job vision/lazy idle");
            assertThat(call.path("reason").asText()).startsWith("its devices have been idle for");
        });
    }

    @Test
    void theDoctorNamesTheNodeThatJobsFailOn() {
        String report = ssctl.run("doctor").out().replaceAll("\\s+", " ");

        assertThat(report)
                .containsPattern("12 of 12 attempts on " + BAD
                        + " failed, for 4 users; 0\\.\\d would have failed elsewhere \\(jobs \\d+, ")
                .contains("Test it: ssctl node test " + BAD)
                .containsOnlyOnce("node test");
    }

    @Test
    void theConsoleNamesTheNodeThatJobsFailOn(@TempDir Path profile) throws Exception {
        assumeTrue(Browser.installed(), Browser.MISSING);
        try (Browser browser = new Browser(profile)) {
            browser.open(new Http(layout, 0, "").url + "/ui");
            browser.awaitText("header", "Live");
            browser.follow("Nodes");

            browser.awaitText(".failing-nodes", "Nodes that jobs fail on");
            assertThat(browser.text(".failing-nodes tbody"))
                    .matches(BAD + " 12 12 0(\\.\\d{1,2})? 4 ssctl node test " + BAD);
            assertThat(browser.errors()).isEmpty();
        }
    }
}
