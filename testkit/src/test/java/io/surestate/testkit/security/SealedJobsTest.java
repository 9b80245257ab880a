package io.surestate.testkit.security;

import static io.surestate.testkit.cluster.PlantedValues.filesWith;
import static io.surestate.testkit.cluster.PlantedValues.unique;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.surestate.api.Checksums;
import io.surestate.api.Tokens;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.WatchFilter;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.cli.setup.SecretKeyFile;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.http.Http;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Plants values in the variables and scripts of jobs on a secured server and agent, and looks for them wherever they must not be. */
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SealedJobsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int SNAPSHOT_ENTRIES = 100;
    private static final String RUN = "job run --cpu 100m --memory 64Mi ";
    private static final List<String> OTHERS =
            List.of("user --tenant vision", "member --tenant vision", "viewer", "scheduler", "operator");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path root;

    private final List<String> webhookBodies = new CopyOnWriteArrayList<>();
    private final Map<String, String> tokens = new HashMap<>();
    private HttpServer receiver;
    private ClusterLayout layout;
    private ProcessCluster cluster;
    private InProcessSsctl admin;
    private InProcessSsctl alice;

    @BeforeAll
    void start() throws IOException {
        receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", call -> {
            webhookBodies.add(new String(call.getRequestBody().readAllBytes(), UTF_8));
            call.sendResponseHeaders(204, -1);
        });
        receiver.start();
        String bootstrap = Tokens.generate();
        layout = ClusterLayout.of(root.resolve("cluster"), 1)
                .withLongLease()
                .withShortLog(SNAPSHOT_ENTRIES)
                .secured(AuthConfig.withBootstrapToken(bootstrap));
        Path hook = Files.writeString(
                root.resolve("hook"),
                "#!/bin/sh\n{ cat; env; } >>" + root.resolve("hook.log") + "\necho '{\"allow\": true}'\n");
        Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwx------"));
        Files.writeString(layout.sectionFile("submitHook"), "{timeLimit: 10s, program: " + hook + "}");
        Files.writeString(layout.webhooksFile(), "allow: ['" + webhook() + "']");
        cluster = ProcessCluster.start(layout);
        cluster.addAgentConfig(
                "n1",
                "drivers: {accounts: {alice: '%s'}, isolateJobs: false}".formatted(System.getProperty("user.name")));
        cluster.startAgent("n1", "0", "1Gi");
        admin = as(bootstrap, Map.of());
        await().atMost(PATIENCE).until(() -> admin.run("status").out().contains("1 ready"));
        tokens.put("alice", token("alice --role member --tenant vision"));
        alice = as(tokens.get("alice"), Map.of());
        OTHERS.forEach(role -> tokens.put(role, token(role.split(" ", -1)[0] + " --role " + role)));
        // A dashboard that is named after a person is not that person.
        tokens.put("namesake", token("alice --role viewer"));
    }

    @AfterAll
    void end() {
        cluster.close();
        receiver.stop(0);
    }

    private String webhook() {
        return "http://127.0.0.1:" + receiver.getAddress().getPort() + "/";
    }

    private String token(String arguments) {
        return admin.succeed("token create " + arguments).strip();
    }

    private InProcessSsctl as(String token, Map<String, String> variables) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("SSCTL_SERVER", layout.endpoint(0).toString());
        environment.put("SSCTL_CA", layout.pki().ca().toString());
        environment.put("SSCTL_TOKEN", token);
        environment.put("PATH", System.getenv("PATH"));
        return new InProcessSsctl(root, environment);
    }

    private Api api(String who) {
        return new Api(layout.endpoints(), layout.pki().token(tokens.get(who)));
    }

    private static String sha256(String text) {
        return HexFormat.of().formatHex(Checksums.sha256().digest(text.getBytes(UTF_8)));
    }

    private static String service(String name, String value) {
        return """
                service:
                  name: %s
                  replicas: 1
                  template:
                    ports: [http]
                    resources: {cpu: 100m, memory: 64Mi}
                    env: {Z: z, PLANTED: %s}
                    command: printf %%s $PLANTED | sha256sum; exec sleep 600
                """.formatted(name, value);
    }

    private static String succeed(InProcessSsctl who, String line, String input) {
        InProcessSsctl.Result result = who.run(line, input);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out();
    }

    private void awaitLog(String job, String value) {
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(alice.run("job logs " + job).toString()).contains(sha256(value)));
    }

    @Test
    @Tag("smoke")
    void aPlantedValueReachesOnlyItsOwnerAdminsAndItsTasks() throws Exception {
        String value = unique();
        String hookKey = unique();
        long before;
        try (Api api = api("viewer")) {
            before = api.nodes().getRevision();
        }
        String batch = succeed(
                        as(
                                tokens.get("alice"),
                                Map.of("DB_CREDENTIALS", value, "SORT_KEY", "name", "TMPDIR", "/absent/tmp")),
                        "slurm sbatch --parsable -J batch --mem 64M -D " + root + " -o batch.out --export=ALL,NAMED="
                                + value,
                        "#!/bin/sh\n# " + value
                                + "\nfor v in $DB_CREDENTIALS $NAMED; do printf %s $v | sha256sum; done\n"
                                + "echo $SORT_KEY $TMPDIR\n")
                .strip();
        succeed(alice, "job submit -f -", """
                name: sweep
                array: {indices: 0-1}
                notify: [{url: '%s'}]
                resources: {cpu: 100m, memory: 64Mi}
                env: {PLANTED: %s}
                command: [sh, -c, 'printf %%s $0 | sha256sum; echo $PLANTED >&2; exit 1', %2$s]
                """.formatted(webhook() + hookKey, value));
        succeed(alice, "job submit -f -", """
                name: waits
                held: true
                image: /absent
                command: [python3, train-%1$s.py]
                initContainers: [{name: fetch, command: [fetch, '%1$s'], env: {PLANTED: '%1$s'}}]
                """.formatted(value));
        succeed(alice, "apply -f -", service("chat", value));

        alice.succeed("job wait " + batch);
        assertThat(root.resolve("batch.out")).content().endsWith((sha256(value) + "  -\n").repeat(2) + "name /tmp\n");
        awaitLog("sweep_1", value);
        awaitLog("chat-1", value);
        await().atMost(PATIENCE).until(() -> !webhookBodies.isEmpty());

        List<String> whole = List.of(
                "job get " + batch + " -o json",
                "slurm scontrol write batch_script " + batch + " -",
                "job get sweep -o yaml",
                "job get sweep_1 -o json",
                "job get waits -o json",
                "job get chat-1 -o json",
                "job list --all -o json",
                "get service chat -o yaml",
                "export");
        for (String line : whole) {
            assertThat(alice.succeed(line)).as(line).contains(value);
            assertThat(admin.succeed("--tenant vision " + line)).as(line).contains(value);
        }
        for (String who : tokens.keySet()) {
            assertThat(replies(who, before).contains(value)).as(who).isEqualTo(who.equals("alice"));
            for (String line : who.equals("alice") ? List.<String>of() : whole) {
                String shown = as(tokens.get(who), Map.of())
                        .run("--tenant vision " + line)
                        .toString();
                // The role user may read a colleague's output, and that task has printed the value.
                assertThat(who.startsWith("user") && line.contains("sweep_1") ? "" : shown)
                        .as("%s: %s", who, line)
                        .doesNotContain(value);
            }
        }
        assertThat(alice.succeed("job get sweep -o json")).contains(hookKey);
        assertThat(as(tokens.get("viewer"), Map.of()).succeed("job get sweep -o json"))
                .contains("notify")
                .doesNotContain(hookKey);
        assertThat(alice.succeed("job get waits")).contains("recognized: runs train-");
        assertThat(filesWith("train-", layout.config(0).dataDir())).isEmpty();
        assertThat(as(tokens.get("viewer"), Map.of()).succeed("job get waits -o yaml"))
                .contains("withheld: true");

        for (int i = 0; i < SNAPSHOT_ENTRIES; i++) {
            admin.succeed("tenant create filler-" + i);
        }
        Path data = layout.config(0).dataDir();
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> !filesWith("fetch", data.resolve("raft/snapshots")).isEmpty());
        admin.succeed("backup " + root.resolve("backup"));
        admin.run("doctor --bundle " + root.resolve("bundle"));
        for (Path place : List.of(data, root.resolve("backup"), root.resolve("hook.log"))) {
            assertThat(filesWith("sweep", place))
                    .as("what is not secret in %s", place)
                    .isNotEmpty();
            assertThat(filesWith(value, place)).isEmpty();
        }
        assertThat(List.of(
                        cluster.logs(),
                        get("viewer", "/metrics"),
                        webhookBodies.toString(),
                        admin.succeed("job events sweep_1 -o json"),
                        admin.succeed("slurm scontrol show job " + batch),
                        admin.succeed("audit --limit 1000 -o json")))
                .allSatisfy(text -> assertThat(text).isNotEmpty().doesNotContain(value));
        alice.succeed("delete service chat");
    }

    private String get(String who, String path) {
        Http.Reply reply = new Http(layout, 0, tokens.get(who)).get(path);
        assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        return reply.body();
    }

    /** Returns what lists, the HTTP API and a watch since the revision show of jobs and services. */
    private String replies(String who, long revision) {
        StringBuilder all = new StringBuilder();
        try (Api api = api(who)) {
            ListJobsRequest.Builder list = ListJobsRequest.newBuilder().setIncludeFinished(true);
            all.append(api.client().call(JobsGrpc.getListJobsMethod(), list.build(), PATIENCE));
            String summaries = api.client()
                    .call(
                            JobsGrpc.getListJobsMethod(),
                            list.setSummary(true).addVariables("PLANTED").build(),
                            PATIENCE)
                    .toString();
            assertThat(summaries.contains("PLANTED")).as(who).isEqualTo(who.equals("alice"));
            WatchRequest watch = WatchRequest.newBuilder()
                    .setFromRevision(revision)
                    .setFilter(WatchFilter.newBuilder().setJobs(true).addResourceKinds("service"))
                    .build();
            try (var changes = api.client().stream(WatchGrpc.getWatchChangesMethod(), watch, PATIENCE)) {
                StringBuilder watched = new StringBuilder();
                while (watched.indexOf("chat-1") < 0) {
                    watched.append(changes.next());
                }
                all.append(watched);
            }
        }
        all.append(get(who, "/v1/jobs"));
        assertThat(all).as(who).contains("waits").doesNotContain("ciphertext");
        return all.toString();
    }

    @Test
    void whatWasWithheldCannotBeSubmittedButAColleagueCanScaleAndRestart() {
        String value = unique();
        InProcessSsctl colleague = as(tokens.get(OTHERS.getFirst()), Map.of());
        succeed(alice, "apply -f -", service("shared", value));
        alice.succeed(RUN + "--name copied --hold -- echo " + value);
        String seen = colleague.succeed("get service shared -o yaml");

        assertThat(colleague
                        .run("job submit --name copy -f -", colleague.succeed("job get copied -o yaml"))
                        .err())
                .contains("withheld");
        assertThat(colleague
                        .run("apply -f -", seen.replace("cpu: 100m", "cpu: 200m"))
                        .err())
                .contains("withheld");
        try (Api api = api("alice")) {
            Job.Builder forged = Api.shellJob("forged", 1, "true").toBuilder();
            forged.getSpecBuilder().getGroupsBuilder(0).getSealedBuilder().setEncryptionKeyId("0");
            assertThatThrownBy(() -> api.inTenant("vision").submit(forged.build()))
                    .hasMessageContaining("withheld");
        }

        for (String guess : List.of(value, "wrong")) {
            assertThat(succeed(
                            as(tokens.get("namesake"), Map.of()),
                            "--tenant vision diff -f -",
                            service("shared", guess)))
                    .startsWith("service/vision/shared");
        }

        colleague.succeed("service scale shared --replicas 2");
        awaitLog("shared-2", value);
        colleague.succeed("service rollout shared --restart --no-wait");
        assertThat(alice.succeed("get service shared -o yaml")).contains("principal: alice", value);
        assertThat(colleague.succeed("get service shared -o yaml")).doesNotContain(value);
        alice.succeed("delete service shared");
    }

    @Test
    void jobsAndServicesOutliveTwoRotations() throws IOException {
        String value = unique();
        String submit = RUN + "--name rotated --hold --request-id once --env PLANTED=" + value
                + " -- sh -c printf\t%s\t$PLANTED|sha256sum";
        alice.succeed(submit);
        succeed(alice, "apply -f -", service("steady", value));

        String first = Files.readString(layout.secretKeyFile());
        Files.writeString(layout.secretKeyFile(), Files.readString(SecretKeyFile.create(root.resolve("other"))));
        assertThat(admin.run("secret reencrypt").err()).contains("cannot decrypt");
        Files.writeString(layout.secretKeyFile(), "damaged");
        await().atMost(PATIENCE).until(() -> admin.run("doctor").out().contains("line 1 is no key"));
        Files.writeString(layout.secretKeyFile(), first);

        for (int round = 0; round < 2; round++) {
            String fresh = Files.readString(SecretKeyFile.create(root.resolve("key-" + round)));
            Files.writeString(layout.secretKeyFile(), fresh + Files.readString(layout.secretKeyFile()));
            admin.succeed("secret reencrypt");
            if (round == 0) {
                alice.succeed(submit);
            }
            Files.writeString(layout.secretKeyFile(), fresh);
        }
        cluster.stopServer(0);
        cluster.restartServer(0);

        await().atMost(PATIENCE).until(() -> alice.run("job release rotated").exitCode() == 0);
        awaitLog("rotated", value);
        assertThat(succeed(alice, "apply -f -", service("steady", value))).contains("unchanged");
        alice.succeed("service scale steady --replicas 2");
        awaitLog("steady-2", value);
        assertThat(admin.succeed("secret list")).doesNotContain("cluster");
        alice.succeed("delete service steady");
    }
}
