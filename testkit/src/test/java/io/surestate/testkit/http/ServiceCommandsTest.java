package io.surestate.testkit.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.cli.Ssctl;
import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.CommandOutput;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Services through ssctl, HTTP and Python, with an agent whose replicas are web servers. */
@Tag("http")
@Timeout(300)
class ServiceCommandsTest {
    private static final String SERVE = "echo serving; exec python3 -m http.server $SURESTATE_PORT_HTTP";

    @TempDir
    static Path directory;

    private static JvmCluster server;
    private static ProcessCluster agents;
    private static InProcessSsctl ssctl;
    private static Http api;

    @BeforeAll
    static void start() {
        ClusterLayout layout = ClusterLayout.of(directory, 1).with(ClusterLayout.Timing.ofLease(Duration.ofMinutes(2)));
        server = JvmCluster.start(layout);
        agents = ProcessCluster.of(layout);
        agents.startAgent("n1", "0", "8Gi");
        ssctl = new InProcessSsctl(
                directory, Map.of("SSCTL_SERVER", layout.endpoint(0).toString()));
        api = new Http(layout, 0, "");
        await().atMost(Http.PATIENCE)
                .ignoreExceptions()
                .until(() -> api.get("/v1/nodes/n1").status() == 200);
    }

    @AfterAll
    static void stop() {
        agents.close();
        server.close();
    }

    private static String file(String name, String command) {
        return "service: {name: %s, stopDelay: 0s, rollout: {stableAfter: 500ms}, readiness: {period: 200ms}, template: {command: '%s', ports: [http]}}"
                .formatted(name, command);
    }

    private static String apply(String text) {
        InProcessSsctl.Result result = ssctl.run("apply -f -", text);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    /** Runs a command that does not end by itself. Closing interrupts it. */
    private static final class Running implements AutoCloseable {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final Thread thread;

        Running(String line) {
            CliContext quick = CommandOutput.context(out, out, ssctl.environment(), directory);
            CliContext context = new CliContext(
                    quick.in(),
                    quick.out(),
                    quick.err(),
                    ssctl.environment(),
                    directory,
                    quick.time(),
                    Caller.SELF::sleep,
                    Thread::new,
                    false,
                    () -> false,
                    new Random());
            thread = new Thread(() -> new Ssctl(context).run(line.split(" ", -1)));
            thread.start();
        }

        void awaitText(String text) {
            await().atMost(Http.PATIENCE)
                    .untilAsserted(() -> assertThat(out.toString(UTF_8)).contains(text));
        }

        @Override
        public void close() {
            thread.interrupt();
            await().atMost(Http.PATIENCE).until(() -> !thread.isAlive());
        }
    }

    @Test
    @Tag("services")
    @Tag("smoke")
    void aServiceIsScaledRestartedAndWatched() {
        apply(file("chat", SERVE).replace("name: chat", "name: chat, tenant: vision"));
        assertThat(ssctl.succeed("service rollout vision/chat")).endsWith("version 1 COMPLETE: 1 of 1 ready\n");
        assertThat(ssctl.succeed("--tenant vision get service chat"))
                .containsPattern("chat +1/1 +1 +COMPLETE")
                .containsPattern("chat-1 +1 +READY +n1 +\\S+:\\d+");
        assertThat(ssctl.succeed("--tenant vision job get chat-1")).containsPattern("Service: +chat, version 1");
        assertThat(ssctl.succeed("--tenant vision job get chat-1 -o yaml")).contains("cpu: 100m", "memory: 1Gi");
        assertThat(ssctl.run("service rollout vision/chat --undo").err()).contains("no version to go back to");
        assertThat(ssctl.run("service scale vision/chat --max 3").err()).contains("has no scaling");

        try (Running endpoints = new Running("service endpoints vision/chat --watch");
                Running logs = new Running("service logs vision/chat -f")) {
            endpoints.awaitText(ssctl.succeed("service endpoints vision/chat -o name"));
            logs.awaitText("[chat-1] serving\n");
            ssctl.succeed("service scale vision/chat --replicas 2");
            assertThat(ssctl.succeed("service rollout vision/chat")).endsWith("2 of 2 ready\n");
            endpoints.awaitText(ssctl.succeed("service endpoints vision/chat -o name"));
            logs.awaitText("[chat-2] serving\n");

            assertThat(ssctl.succeed("service rollout vision/chat --restart")).contains("version 2 COMPLETE: 2 of 2");
            assertThat(apply(ssctl.succeed("get service vision/chat -o yaml")))
                    .isEqualTo("service/vision/chat unchanged\n");
            assertThat(apply(file("chat", SERVE).replace("name: chat", "name: chat, tenant: vision, replicas: 2")))
                    .isEqualTo("service/vision/chat unchanged\n");
            assertThat(ssctl.succeed("service rollout vision/chat --undo --no-wait"))
                    .contains("version 3");
            assertThat(ssctl.succeed("get service vision/chat -o yaml")).doesNotContain("restarted");
            assertThat(ssctl.succeed("service logs vision/chat --replica chat-1"))
                    .isEqualTo("[chat-1] serving\n");
            ssctl.succeed("delete service vision/chat");
            endpoints.awaitText("\n-\n");
            logs.awaitText("NOT_FOUND");
        }
    }

    @Test
    void aFailedRolloutShowsItsOutputAndIsUndone() {
        apply(file("embed", SERVE));
        ssctl.succeed("service rollout embed");
        String broken = file("embed", "echo no such model; exit 3");
        assertThat(ssctl.run("diff -f -", broken).out())
                .contains("+ template.groups[0].command: sh,-c,echo no such model")
                .doesNotContain("status");
        apply(broken);

        InProcessSsctl.Result failed = ssctl.run("service rollout embed");
        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.err()).contains("FAILED: replica embed-");
        assertThat(ssctl.succeed("get service embed")).contains("Last failure: replica embed-");
        assertThat(ssctl.succeed("service logs embed")).matches("\\[embed-1] serving\n\\[embed-\\d+] no such model\n");
        assertThat(ssctl.succeed("service rollout embed --undo")).contains("version 1 COMPLETE: 1 of 1 ready");
        ssctl.succeed("delete service embed");
    }

    @Test
    void waitingForAFirstVersionThatKeepsFailingEnds() {
        apply(file("crash", "exit 7"));

        InProcessSsctl.Result failed = ssctl.run("service rollout crash --at-most 2m");

        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.err()).contains("FAILED: replica crash-", "keeps trying");
        ssctl.succeed("delete service crash");
    }

    @Test
    void endpointsAreServedForTraefikAndPrometheus() {
        api.post("/v1/resources:apply?tenant=speech", """
        {'resources': [{'service': {'name': 'tts', 'stopDelay': '0s', 'rollout': {'stableAfter': '0s'},
          'scaling': {'max': 2, 'metrics': ['queue'], 'target': 0.5, 'port': 'stats', 'path': '/stats'},
          'template': {'command': '%s', 'ports': ['http', 'stats']}}}]}""".formatted(SERVE)).json(200);
        ssctl.succeed("service rollout speech/tts");
        JsonNode service =
                api.get("/v1/resources/service/tts?tenant=speech").json(200).get("service");
        assertThat(service.at("/scaling/target").asDouble()).isEqualTo(0.5);
        URI replica =
                URI.create("http://" + service.at("/status/replicas/0/endpoint").asText());

        assertThat(api.get("/v1/endpoints/traefik?service=tts")
                        .json(200)
                        .at("/http/services/speech_tts/loadBalancer/servers/0/url")
                        .asText())
                .isEqualTo(replica.toString());
        assertThat(api.get("/v1/endpoints/traefik?tenant=other").body()).isEqualTo("{}\n");
        JsonNode target =
                api.get("/v1/endpoints/prometheus?tenant=speech").json(200).get(0);
        assertThat(target.at("/targets/0").asText()).isEqualTo(replica.getHost() + ":" + (replica.getPort() + 1));
        assertThat(target.at("/labels/__metrics_path__").asText()).isEqualTo("/stats");
        assertThat(api.get("/v1/endpoints?service=a/b/c").problem(400)).contains("service");

        assertThat(ssctl.run("service scale speech/tts --replicas 3").err()).contains("follows its load");
        ssctl.succeed("service scale speech/tts --min 2 --max 3");
        assertThat(ssctl.succeed("get service speech/tts -o yaml")).contains("min: 2", "max: 3", "target: 0.5");
        ssctl.succeed("delete service speech/tts");
    }
}
