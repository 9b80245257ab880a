package io.surestate.testkit.http;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs three servers and six simulated NVL72 racks. One of the first two racks has died under a gang, the third waits for a
 * maintenance, the fourth for a drain, and the fifth has faulty GPUs. It has arrays, a tree of tenants, a job with roles,
 * a requeued job, and a failed one behind a long history.
 */
final class EventfulSite implements AutoCloseable {
    static final int TRAYS = 18;
    static final String LONG_NAME = "x".repeat(63);
    private static final int LATER_JOBS = 1_100;
    private static final int JOBS_PER_CANCEL = 100;
    private static final String FOR_AN_HOUR = "'env': {'FAKE_RUN_MILLIS': '3600000'}";
    private static final String FAILING = "'env': {'FAKE_RUN_MILLIS': '1', 'FAKE_EXIT_CODE': '7'}";

    final JvmCluster servers;
    final Http api;
    private final ProcessCluster agents;
    private final InProcessSsctl ssctl;
    /** This is the name of the dead rack's first tray. */
    String deadTray = "";

    EventfulSite(Path directory) {
        ClusterLayout layout =
                ClusterLayout.of(directory, 3).with(ClusterLayout.Timing.ofLease(Duration.ofSeconds(40)));
        servers = JvmCluster.start(layout);
        agents = ProcessCluster.of(layout);
        api = new Http(layout, 0, "");
        String endpoints = IntStream.range(0, 3)
                .mapToObj(server -> layout.endpoint(server).toString())
                .collect(Collectors.joining(","));
        ssctl = new InProcessSsctl(directory, Map.of("SSCTL_SERVER", endpoints));
    }

    void fill() throws IOException {
        agents.startFakeNodes("racks", "6xnvl72");
        api.awaitValue("/v1/status", "/nodesReady", "108");
        apply(
                "{'tenant': {'name': 'research'}}, {'tenant': {'name': 'ml', 'parent': 'research'}}, {'tenant': {'name': 'automl'}}");
        runAndHoldAJobOnTheFirstRacks();
        killTheRackOfAGang();
        writeHistory();
        run("automl", "endless", trays(2 * TRAYS, 1) + ", 'resources': {'gpu': 4}");
        apply("{'maintenance': {'name': 'driver', 'level': 'nvlink', 'nodes': ['nvlink=nvl-fake-00036']}}");
        run(
                "research",
                "stuck",
                trays(3 * TRAYS, 2 * TRAYS - 1)
                        + ", 'count': 18, 'savesState': {}, 'resources': {'gpu': 4}, 'topology': {'pack': 'nvlink', 'required': true}");
        api.post("/v1/nodes:drain", "{'nodes': ['nvlink=nvl-fake-00054'], 'reason': 'pump'}")
                .json(200);
        run("ml", "holder", trays(4 * TRAYS, 1) + ", 'resources': {'gpu': 4}, 'noRequeue': true");
        Files.writeString(agents.agentDirectory("racks").resolve("fabric/fake-00072"), "gpu 1 fault\n");
        Files.writeString(agents.agentDirectory("racks").resolve("fabric/fake-00073"), "gpu 2 fault\n");
        startArray("sweep");
        submit("ml", LONG_NAME, FOR_AN_HOUR + ", 'count': 100, 'resources': {'gpu': 4}, 'timeLimit': '1h'");
        String role = "{'name': '%s', 'count': %d, 'command': ['%1$s'], " + FOR_AN_HOUR
                + ", %s, 'resources': {'cpu': 1}, 'restart': '%s'}";
        String lastRack = trays(5 * TRAYS, TRAYS);
        api.post(
                        "/v1/jobs?tenant=ml",
                        "{'name': 'rl', 'groups': [%s, %s]}"
                                .formatted(
                                        role.formatted("learner", 2, lastRack, "gang"),
                                        role.formatted("actor", 3, lastRack, "task")))
                .json(201);
        api.awaitValue("/v1/nodes/fake-00073", "/status/quarantined/0/ordinal", "2");
        api.awaitValue("/v1/nodes/fake-00072", "/status/quarantined/0/ordinal", "1");
        api.awaitValue("/v1/jobs/gang?tenant=ml", "/status/attempt", "2");
        api.awaitValue("/v1/jobs/gang?tenant=ml", "/tasks/17/state", "RUNNING");
        api.awaitValue("/v1/status", "/nodesLost", "18");
    }

    /** The job has left the rack before that dies, so it is not among those that the rack hits. */
    private void runAndHoldAJobOnTheFirstRacks() {
        run("archive", "requeued", trays(0, 2 * TRAYS) + ", 'count': 36, 'resources': {'gpu': 4}");
        await().atMost(Http.PATIENCE)
                .until(() -> api.get("/v1/usage?tenant=archive")
                                .json(200)
                                .at("/sums/0/amounts/deviceMillisHeld")
                                .asLong()
                        > Duration.ofMinutes(6).toMillis());
        api.post("/v1/jobs/requeued:requeue?tenant=archive", "{'hold': true}").json(200);
        api.awaitValue("/v1/jobs/requeued?tenant=archive", "/status/phase", "PENDING");
    }

    private void killTheRackOfAGang() throws IOException {
        run("ml", "gang", trays(0, 2 * TRAYS) + ", 'count': 18, 'savesState': {}, 'resources': {'gpu': 4}");
        List<String> nodes = api.get("/v1/jobs/gang?tenant=ml").json(200).get("tasks").findValuesAsText("node").stream()
                .sorted()
                .toList();
        deadTray = nodes.getFirst();
        for (String node : nodes) {
            Files.createFile(agents.agentDirectory("racks").resolve("down").resolve(node));
        }
    }

    private void writeHistory() {
        String lastRack = trays(5 * TRAYS, TRAYS);
        submit("ml", "needle", FAILING + ", " + lastRack);
        submit("ml", "broken", FAILING + ", " + lastRack + ", 'array': {'indices': '4'}");
        api.awaitValue("/v1/jobs/needle?tenant=ml", "/status/phase", "FAILED");
        api.awaitValue("/v1/jobs/broken?tenant=ml", "/status/phase", "FAILED");

        for (int first = 0; first < LATER_JOBS; first += JOBS_PER_CANCEL) {
            List<String> names = IntStream.range(first, first + JOBS_PER_CANCEL)
                    .mapToObj(number -> "later-" + number)
                    .toList();
            names.parallelStream().forEach(name -> submit("automl", name, "'held': true"));
            api.post("/v1/jobs:cancel?tenant=automl", "{'jobs': ['" + String.join("', '", names) + "']}")
                    .json(200);
        }
    }

    /** Starts an array of ten elements, of which two run. */
    void startArray(String name) {
        submit(
                "ml",
                name,
                FOR_AN_HOUR + ", " + trays(5 * TRAYS, TRAYS)
                        + ", 'resources': {'gpu': 1}, 'array': {'indices': '0-9', 'maxRunning': 2}");
        api.awaitValue("/v1/jobs/" + name + "_1?tenant=ml", "/status/phase", "RUNNING");
    }

    void failRepairsOf(String node) throws IOException {
        Files.createFile(agents.agentDirectory("racks").resolve("repair-fails").resolve(node));
    }

    void apply(String resources) {
        api.post("/v1/resources:apply", "{'resources': [" + resources + "]}").json(200);
    }

    private static String trays(int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj("name=fake-%05d"::formatted)
                .collect(Collectors.joining("|", "'nodeSelector': ['", "']"));
    }

    private void submit(String tenant, String name, String keys) {
        api.post("/v1/jobs?tenant=" + tenant, "{'name': '%s', 'command': ['train'], %s}".formatted(name, keys))
                .json(201);
    }

    private void run(String tenant, String name, String keys) {
        submit(tenant, name, FOR_AN_HOUR + ", " + keys);
        await().atMost(Http.PATIENCE)
                .until(() -> api.get("/v1/jobs/" + name + "?tenant=" + tenant)
                        .json(200)
                        .path("status")
                        .has("started"));
    }

    String ssctl(String line) {
        return ssctl.succeed(line);
    }

    JsonNode json(String line) {
        return Http.parse(ssctl(line + " -o json"));
    }

    @Override
    public void close() {
        try (servers) {
            agents.close();
        }
    }
}
