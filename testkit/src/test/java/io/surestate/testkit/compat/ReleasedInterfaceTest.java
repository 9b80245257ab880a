package io.surestate.testkit.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.agent.AgentConfig;
import io.surestate.agent.AgentMain;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DeviceListing;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeDescription;
import io.surestate.api.v1.Plan;
import io.surestate.cli.Ssctl;
import io.surestate.cli.job.submit.JobSubmit;
import io.surestate.cli.login.LoginConfig;
import io.surestate.cli.login.LoginMain;
import io.surestate.client.ClusterClient;
import io.surestate.client.scheduler.Scheduler;
import io.surestate.log.v1.LogEntry;
import io.surestate.server.ServerMain;
import io.surestate.server.config.ServerConfig;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.SharedCluster;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Whatever users could call in a release they can call today. With {@code -Dreleased.write} the lists are written, for a release; they
 * only grow.
 */
@Tag("safety")
class ReleasedInterfaceTest {
    private static final String NODE = "node";
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final boolean WRITE = System.getProperty("released.write") != null;
    private static final ReleasedLists LISTS = ReleasedLists.ofRepository();

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, ReleasedInterfaceTest::startNode);

    @TempDir
    private Path directory;

    /** The node has devices of every maker whose libraries read variables, one of which measures its power. */
    private static void startNode(ProcessCluster cluster) {
        Path plugin = cluster.layout().directory().resolve("devices");
        try {
            Files.writeString(plugin, """
                    #!/bin/sh
                    echo 'devices:
                    - {ordinal: 0, kind: GPU, vendor: NVIDIA, hardwareId: a}
                    - {ordinal: 1, kind: GPU, vendor: AMD, hardwareId: b}
                    - {ordinal: 2, kind: NPU, vendor: Huawei, hardwareId: c}
                    telemetry: [{ordinal: 0, powerWatts: 100, powerLimitWatts: 700}]'
                    """);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
        assertThat(plugin.toFile().setExecutable(true)).isTrue();
        cluster.addAgentConfig(NODE, "discovery: {plugins: [\"" + plugin + "\"]}");
        cluster.startAgent(NODE, "0", "512Mi");
    }

    private static void keeps(String list, Offer offer) {
        NavigableSet<String> released = LISTS.read(list);
        if (WRITE) {
            LISTS.write(list, Comparison.next(released, offer));
        }
        assertThat(Comparison.problems(list, released, offer.callable(), LISTS.corrections()))
                .isEmpty();
    }

    private static void requiresNothingNew(String list, Offer offer) {
        NavigableSet<String> released = LISTS.read(list);
        if (WRITE) {
            LISTS.write(list, Comparison.nextRequirements(released, offer));
        }
        assertThat(Comparison.requirementProblems(list, released, offer.callable(), LISTS.corrections()))
                .isEmpty();
    }

    private static CommandSpec ssctl() {
        OutputStream nowhere = OutputStream.nullOutputStream();
        return new Ssctl(CommandOutput.context(nowhere, nowhere, Map.of(), Path.of("/nonexistent")))
                .whole()
                .getCommandSpec();
    }

    private static List<Class<?>> clientClasses() {
        return Stream.of(ClusterClient.class, Scheduler.class)
                .flatMap(member -> PackageClasses.beside(member).stream())
                .toList();
    }

    private static CommandSpec loginService() {
        return CommandSpec.forAnnotatedObject(LoginMain.class);
    }

    @Test
    void keepsMessagesAndServices() {
        keeps("grpc", ProtobufOffer.beside(Job.class));
    }

    @Test
    void keepsMessagesOfTheLog() {
        keeps("stored-messages", ProtobufOffer.beside(LogEntry.class));
    }

    @Test
    void servesEveryService() {
        ClusterClient client = CLUSTER.api().client();
        keeps("services", ServiceOffer.of(client.channel(CLUSTER.layout().endpoint(0))));
    }

    @Test
    void keepsTheJavaClient() {
        keeps("client", JavaOffer.of(clientClasses()));
    }

    @Test
    void keepsCommandsAndFlags() {
        Offer offer = new Offer();
        CommandOffer.add("ssctl", ssctl(), offer);
        CommandOffer.add("surestated", CommandSpec.forAnnotatedObject(ServerMain.class), offer);
        CommandOffer.add("surestate-agent", CommandSpec.forAnnotatedObject(AgentMain.class), offer);
        CommandOffer.add("surestate-login", loginService(), offer);
        CommandOffer.add("#SURESTATE", JobSubmit.scriptOptions(), offer);
        keeps("commands", offer);
    }

    @Test
    void keepsOptionsOfSlurmCommands() {
        keeps("slurm-options", SlurmOffer.all(LISTS.read("slurm-options")));
    }

    @Test
    void keepsTheHttpApi() throws IOException {
        keeps("http-api", new OpenApiOffer().all());
    }

    @Test
    void keepsThePythonPackage() throws Exception {
        keeps("python", PythonOffer.all());
        requiresNothingNew("python-requirements", PythonOffer.requirements());
    }

    @Test
    void asksCallersForNothingNew() throws IOException {
        Offer offer = JavaOffer.requirementsOf(clientClasses());
        CommandOffer.addRequirements("ssctl", ssctl(), offer);
        CommandOffer.addRequirements("surestated", CommandSpec.forAnnotatedObject(ServerMain.class), offer);
        CommandOffer.addRequirements("surestate-agent", CommandSpec.forAnnotatedObject(AgentMain.class), offer);
        CommandOffer.addRequirements("surestate-login", loginService(), offer);
        CommandOffer.addRequirements("#SURESTATE", JobSubmit.scriptOptions(), offer);
        new OpenApiOffer().addRequirements(offer);
        requiresNothingNew("requirements", offer);
    }

    @Test
    void keepsExitCodes() {
        keeps("exit-codes", ExitCodeOffer.all());
    }

    @Test
    void keepsWaysToNameServers() {
        keeps("server-settings", ServerSettingOffer.all(directory));
    }

    @Test
    void keepsKeysOfFiles() {
        Offer offer = new Offer();
        FileKeyOffer.addJobs(offer);
        FileKeyOffer.add("plan", Plan.getDescriptor(), offer);
        FileKeyOffer.add("nodes", NodeDescription.getDescriptor(), offer);
        FileKeyOffer.add("plug-in output", DeviceListing.getDescriptor(), offer);
        FileKeyOffer.add("object", ConfigResource.getDescriptor(), offer);
        keeps("manifest-keys", offer);
    }

    @Test
    void keepsKeysOfConfigurations() {
        Offer offer = new Offer();
        FileKeyOffer.addConfiguration("surestated.yaml", ServerConfig.class, """
                clusterId: c
                serverId: s
                servers: [{id: s, peer: "host:1", client: "host:2"}]
                dataDir: /data
                """, offer);
        FileKeyOffer.addConfiguration("surestate-agent.yaml", AgentConfig.class, """
                clusterId: c
                servers: ["host:2"]
                dataDir: /data
                """, offer);
        FileKeyOffer.addConfiguration("surestate-login.yaml", LoginConfig.class, """
                servers: ["host:2"]
                tls: {ca: /ca.pem, cert: /login.pem, key: /login.key}
                """, offer);
        keeps("config-keys", offer);
    }

    @Test
    void keepsRoutes() {
        keeps("http-routes", HttpOffer.all());
    }

    @Test
    void keepsMetrics() {
        String path = "/metrics/nodes";
        String server = "http://" + CLUSTER.layout().http().get(0);
        Offer offer = new Offer();
        MetricOffer.add("/metrics", HttpOffer.get(server + "/metrics").body(), offer);
        // Nodes report a moment after they registered.
        String nodes = await().atMost(SOON)
                .until(() -> HttpOffer.get(server + path).body(), page -> page.contains("power_ratio{node=\"" + NODE));
        MetricOffer.add(path, nodes, offer);
        keeps("metrics", offer);
    }

    /** Many metrics have samples only while a service, a budget or the like exists, which this cluster lacks. */
    @Test
    void keepsDeclaredMetrics() throws IOException {
        keeps("declared-metrics", MetricOffer.declared(Files.readString(Repository.file("docs/reference/metrics.md"))));
    }

    @Test
    void keepsFieldsOfJson() {
        Offer offer = new Offer();
        JsonOffer.add(directory, offer);
        keeps("json", offer);
    }

    @Test
    void listsTheJsonOfEveryCommandThatPrintsIt() {
        Offer offer = new Offer();
        CommandOffer.add("ssctl", ssctl(), offer);
        NavigableSet<String> commands = new TreeSet<>();
        String flag = " --output json";
        offer.callable().stream()
                .filter(item -> item.endsWith(flag))
                .forEach(item -> commands.add(item.substring("ssctl ".length(), item.length() - flag.length())));
        assertThat(JsonOffer.commands()).containsExactlyInAnyOrderElementsOf(commands);
    }

    @Test
    void keepsVariablesOfTasksAndFieldsOfQuestionsAboutThem() throws IOException {
        Path file = Files.writeString(directory.resolve("job.yaml"), """
                name: new
                groups: [{name: g, count: 1, resources: {cpu: 100m, memory: 16Mi}, command: ["true"]}]
                """);
        keeps("task-variables", TaskOffer.of(CLUSTER.api(), directory));
        Offer offer = new Offer();
        String server = CLUSTER.layout().endpoint(0).toString();
        JsonOffer.add("simulate --live", server, "--job " + file, offer);
        JsonOffer.add("simulate --live", server, "--without " + NODE, offer);
        keeps("json-live", offer);
    }

    @Test
    void keepsVariablesOfBatchScripts() {
        String server = CLUSTER.layout().endpoint(0).toString();
        keeps("batch-variables", TaskOffer.ofBatchScript(server, directory));
    }

    @Test
    void correctsOnlyWhatIsListed() {
        assertThat(LISTS.corrections()).extracting(Correction::list).isSubsetOf(LISTS.names());
    }
}
