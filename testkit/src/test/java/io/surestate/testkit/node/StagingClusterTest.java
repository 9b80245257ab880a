package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.surestate.api.Checksums;
import io.surestate.api.Tokens;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.server.replication.disk.Directories;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.JvmCluster;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.testkit.example.Repository;
import io.surestate.tls.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Uploads, inputs and webhooks on three secured servers and two agents that share no task directories. */
@Tag("agent")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StagingClusterTest {
    private static final String RUN = "job run --cpu 10m --memory 64Mi ";

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    private static Path root;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private HttpServer receiver;
    private ClusterLayout layout;
    private JvmCluster servers;
    private ProcessCluster agents;
    private InProcessSsctl alice;
    private String hook;

    @BeforeAll
    void start() throws IOException {
        receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", call -> {
            calls.add(new ObjectMapper()
                    .readTree(call.getRequestBody())
                    .path("text")
                    .asText());
            call.sendResponseHeaders(204, -1);
            call.close();
        });
        receiver.start();
        hook = "http://127.0.0.1:" + receiver.getAddress().getPort() + "/hooks";
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        layout = ClusterLayout.of(root, 3).withLongLease().secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        Files.writeString(layout.webhooksFile(), "allow: ['" + hook + "']");
        servers = JvmCluster.start(layout);
        agents = ProcessCluster.of(layout);
        String self = System.getProperty("user.name");
        String drivers = self.equals("root")
                ? "drivers: {accounts: {alice: nobody, bob: nobody}}"
                : "drivers: {isolateJobs: false, accounts: {alice: %s, bob: %<s}}".formatted(self);
        for (String node : List.of("n1", "n2")) {
            agents.addAgentConfig(node, drivers);
            agents.startAgent(node, "0", "1Gi");
        }
        try (Api api = Api.of(layout)) {
            await().atMost(Duration.ofMinutes(3)).ignoreExceptions().until(() -> api.readyNodes() == 2);
        }
        alice = as("alice");
    }

    @AfterAll
    void stop() {
        agents.close();
        servers.close();
        receiver.stop(0);
    }

    private InProcessSsctl as(String principal) {
        TlsFiles files = layout.pki().issue("CN=" + principal + ",OU=research,O=user", TestPki.valid());
        return new InProcessSsctl(
                root,
                Map.of(
                        "SSCTL_SERVER",
                                layout.endpoints().stream()
                                        .map(Object::toString)
                                        .collect(Collectors.joining(",")),
                        "SSCTL_CA", files.ca().toString(),
                        "SSCTL_CERT", files.cert().toString(),
                        "SSCTL_KEY", files.key().toString()));
    }

    private static Path project(String name, String script) throws IOException {
        Path directory = Files.createDirectory(root.resolve(name));
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve("run"), "#!/bin/sh -e\n" + script),
                PosixFilePermissions.fromString("rwx------"));
        return directory;
    }

    @Test
    void anUploadOutlastsTheLossOfOneServersCopyAndIsNotInTheLog() throws IOException {
        Path project = project("large", "sha256sum 'data dir/weights'; echo more >> link; readlink link; ls -A");
        byte[] weights = new byte[3 << 20];
        new Random(1).nextBytes(weights);
        Files.write(Files.createDirectory(project.resolve("data dir")).resolve("weights"), weights);
        Files.createSymbolicLink(project.resolve("link"), Path.of("data dir/weights"));
        Files.createDirectory(project.resolve(".git"));
        alice.succeed(RUN + "--name large --hold --count 2 --upload " + project + " -- ./run");
        for (int server = 0; server < 3; server++) {
            Path data = layout.config(server).dataDir();
            await().until(() -> bytesBelow(data.resolve("uploads")) > weights.length);
        }
        String job = alice.succeed("job get large -o yaml");
        assertThat(job).contains("upload: \"sha256:").hasSizeLessThan(5_000);
        Directories.delete(layout.config(0).dataDir().resolve("uploads"));
        Directories.delete(layout.config(1).dataDir().resolve("uploads"));

        alice.succeed("job release large");
        alice.succeed("job wait large");

        assertThat(alice.succeed("job logs large/main/1"))
                .contains(HexFormat.of().formatHex(Checksums.sha256().digest(weights)), "data dir/weights")
                .doesNotContain(".git");
        InProcessSsctl bob = as("bob");
        assertThat(bob.run("job submit -f - --name borrowed --wait", job.replace("held: true", "held: false"))
                        .exitCode())
                .isPositive();
        assertThat(bob.succeed("job get borrowed")).contains("upload not staged", "one of bob");
    }

    private static long bytesBelow(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(Files.createDirectories(directory))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    @Test
    void aFinalStepGetsTheResultsOfAnArray() throws IOException {
        Path example = Repository.file("conf/examples/split-gather");
        alice.succeed(RUN + "--name count --array 0-3 --node-selector name=n1 --upload " + example
                + " -- sh count-primes.sh");

        assertThat(alice.succeed(RUN + "--follow --node-selector name=n2 --input count:primes.txt --upload " + example
                        + " -- sh sum.sh"))
                .contains("1229 primes");

        InProcessSsctl.Result missing = alice.run(RUN + "--wait --input count_1:absent -- true");
        assertThat(missing.exitCode()).isPositive();
        assertThat(missing.out() + missing.err()).contains("input count_1 not staged: path: \"absent\"");
        assertThat(as("bob").run(RUN + "--input count -- true").err()).contains("belongs to alice");
        assertThat(alice.run(RUN + "--input nosuch -- true").err()).contains("NOT_FOUND");
        assertThat(alice.run(RUN + "--input count:../x -- true").err()).contains("without ..");
        assertThat(alice.run(RUN + "--input count --chdir /tmp -- true").err()).contains("workingDir");
    }

    @Test
    void inputsAreNotWrittenThroughALinkOfTheUpload() throws IOException {
        Path project = project("linked", "echo 1 > result");
        Path outside = Files.createDirectory(root.resolve("outside"));
        Files.createSymbolicLink(project.resolve("inputs"), outside);
        alice.succeed(RUN + "--name first --wait --upload " + project + " -- ./run");

        InProcessSsctl.Result second = alice.run(RUN + "--wait --input first:result --upload " + project + " -- true");

        assertThat(second.out() + second.err()).contains("not a file or link of the upload");
        assertThat(outside).isEmptyDirectory();
    }

    @Test
    void aJobFileNamesADirectoryBesideItAndIsFollowed() throws IOException {
        Path project = project("filed", "ls");
        Path file = Files.writeString(project.resolve("job.yaml"), """
                name: filed
                upload: .
                labels: {sweep: one}
                groups:
                  - {name: a, command: [./run], resources: {cpu: 10m, memory: 32Mi}}
                  - {name: b, command: [ls], upload: sub, resources: {cpu: 10m, memory: 32Mi}}
                """);
        assertThat(alice.run("job submit -f " + file).err()).contains("filed/sub", "a directory");
        Files.createFile(Files.createDirectory(project.resolve("sub")).resolve("own"));

        assertThat(alice.succeed("job submit --follow --exclude job.yaml -f " + file)
                        .lines())
                .containsExactlyInAnyOrder("[a/0] run", "[a/0] sub", "[b/0] own");

        assertThat(alice.run("apply -f " + file).err()).contains("ssctl job submit -f");
        alice.succeed(RUN + "--name sibling --label sweep=one --wait -- true");
        assertThat(alice.succeed("usage --by label:sweep,user -o csv").lines())
                .anyMatch(line -> line.startsWith("label:sweep,user,deviceHoursHeld"))
                .filteredOn(line -> line.startsWith("\"one\",\"alice\","))
                .hasSize(1);
        assertThat(alice.run("usage --by label:sweep,month").err()).contains("--by", "label:KEY");
    }

    @Test
    void aServiceKeepsItsUploadsWithoutReplicasAndThroughALeaderChange() throws IOException {
        Path project = project("served", "echo first; exec python3 -m http.server $SURESTATE_PORT_HTTP");
        Path file = Files.writeString(root.resolve("service.yaml"), """
                service:
                  name: served
                  stopDelay: 0s
                  rollout: {stableAfter: 0s}
                  template: {upload: served, command: [./run], ports: [http], resources: {cpu: 10m, memory: 64Mi}}
                """);
        alice.succeed("apply -f " + file);
        alice.succeed("service rollout served");
        assertThat(alice.succeed("diff -f " + file)).doesNotContain("upload");
        Files.writeString(
                project.resolve("run"), Files.readString(project.resolve("run")).replace("first", "second"));
        alice.succeed("apply -f " + file);
        alice.succeed("service rollout served");
        alice.succeed("service scale served --replicas 0");
        await().atMost(PATIENCE).until(() -> !alice.succeed("job list").contains("served"));
        assertThat(as("bob").run("service rollout served --undo").err()).contains("template.upload: sent by alice");

        alice.succeed(RUN + "--wait --upload " + project("unused", "true") + " -- ./run");
        awaitDeletionOfUnusedUploads();
        int leader = servers.leader().orElseThrow();
        servers.stop(leader);
        try {
            await().atMost(PATIENCE).until(() -> servers.leader().isPresent());
            alice.succeed("service scale served --replicas 1");
            await().atMost(PATIENCE)
                    .until(() -> alice.run("service logs served").out().contains("second"));
            alice.succeed("service rollout served --undo");
            await().atMost(PATIENCE)
                    .until(() -> alice.run("service logs served").out().contains("first"));
            assertThat(alice.succeed("usage --by service -o csv")).contains("\n\"served\",\"research\",");
            alice.succeed("delete service served");
        } finally {
            servers.restart(leader);
        }
    }

    /** Makes all uploads old, and waits until each server has deleted some of them. */
    private void awaitDeletionOfUnusedUploads() throws IOException {
        List<List<Path>> ofServers = new ArrayList<>();
        for (int server = 0; server < 3; server++) {
            try (Stream<Path> uploads =
                    Files.list(layout.config(server).dataDir().resolve("uploads/research"))) {
                ofServers.add(uploads.toList());
            }
            for (Path upload : ofServers.getLast()) {
                Files.setLastModifiedTime(upload, FileTime.fromMillis(0));
            }
        }
        await().atMost(PATIENCE)
                .until(() ->
                        ofServers.stream().allMatch(uploads -> uploads.stream().anyMatch(Files::notExists)));
    }

    @Test
    void anInteractiveJobHasTheResultOfItsCommand() throws IOException {
        String options = "--upload " + project("typed", "read line; echo got $line; tty; exit $line") + " -- ./run";

        InProcessSsctl.Result failed = alice.run(RUN + "--name typed -it " + options, "3\n");

        assertThat(failed.out()).contains("got 3", "/dev/pts/");
        assertThat(failed.exitCode()).isEqualTo(3);
        assertThat(alice.succeed("job get typed -o yaml")).contains("FAILED").doesNotContain("attempt: 2");
        assertThat(alice.run(RUN + "--name piped -i -- cat", "text"))
                .isEqualTo(new InProcessSsctl.Result(0, "text", ""));
        alice.succeed("job wait piped");
        assertThat(alice.run(RUN + "-it --count 2 -- sh").err()).contains("several tasks");
    }

    @Test
    void logsBeginAtTheLastLinesAndShowWhenEachWasWritten() throws IOException {
        Path project = project("timed", """
                seq 100000; echo early >&2
                began=$(date +%s); echo $began
                while [ $(date +%s) -lt $((began + 2)) ]; do sleep .1; done
                printf %s $(date +%s)
                """);
        alice.succeed(RUN + "--name timed --wait --upload " + project + " -- ./run");

        assertThat(alice.succeed("logs timed --tail 50002").lines())
                .hasSize(50_002)
                .startsWith("50001");
        assertThat(alice.succeed("logs timed --tail 0 -f")).isEmpty();
        InProcessSsctl.Result last = alice.run("logs timed --tail 2 --timestamps");
        assertThat(last.err()).matches("\\S+Z early\n");
        List<String[]> lines =
                last.out().lines().map(line -> line.split(" ", -1)).toList();
        assertThat(lines)
                .hasSize(2)
                .allSatisfy(line -> assertThat(Instant.parse(line[0]).getEpochSecond())
                        .isGreaterThanOrEqualTo(Long.parseLong(line[1]) - 1));
        assertThat(Instant.parse(lines.get(0)[0])).isBefore(Instant.parse(lines.get(1)[0]));
        assertThat(alice.succeed("logs timed --stderr --timestamps")).isEqualTo(last.err());
        assertThat(alice.run("logs timed --tail -1").err()).contains("--tail");
    }

    @Test
    void followingShowsATaskThatJoinsWhileAnotherRunsOn() throws Exception {
        Path project = project("grown", "echo run $SURESTATE_ATTEMPT; exec sleep 1000");
        alice.succeed(RUN + "--name grown --count 2 --min-count 1 --hold --upload " + project + " -- ./run");
        alice.succeed("job resize grown --count 1");
        alice.succeed("job release grown");
        ByteArrayOutputStream shown = new ByteArrayOutputStream();
        Thread follower = Thread.ofPlatform().start(() -> alice.run("logs -f grown", "", shown));
        await().atMost(PATIENCE)
                .until(() -> shown.toString(StandardCharsets.UTF_8).contains("[main/0] run"));

        alice.succeed("job resize grown --count 2");

        await().atMost(PATIENCE)
                .until(() -> shown.toString(StandardCharsets.UTF_8).contains("[main/1] run"));
        alice.succeed("job cancel grown");
        assertThat(follower.join(PATIENCE)).isTrue();
    }

    @Test
    void insideAJobSsctlActsAsThatJob() throws IOException {
        alice.succeed(
                RUN + "--name inside --upload " + project("inside", "env; echo end; exec sleep 1000") + " -- ./run");
        await().atMost(PATIENCE).until(() -> alice.run("logs inside").out().endsWith("end\n"));
        Map<String, String> variables = alice.succeed("logs inside")
                .lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        InProcessSsctl inside = new InProcessSsctl(root, variables);

        assertThat(inside.succeed("job get -o yaml " + variables.get("SURESTATE_JOB_UID")))
                .contains("RUNNING");
        assertThat(inside.run(RUN + "-- true").err()).contains("PERMISSION_DENIED");
        alice.succeed("job cancel inside");
    }

    @Test
    void callsAllowedWebhooksOncePerJobOrArray() {
        alice.run(RUN + "--wait --name broken --notify " + hook + "/a --notify-on start,fail -- false");
        alice.succeed(RUN + "--wait --name fine --notify " + hook + " --notify-on fail -- true");
        alice.succeed(RUN + "--wait --name many --array 1-3 --notify " + hook + " -- true");

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(Set.copyOf(calls))
                        .containsExactlyInAnyOrder(
                                "Job research/broken started",
                                "Job research/broken failed",
                                "Job research/many succeeded"));
        assertThat(alice.run(RUN + "--notify " + hook + "2 -- true").err()).contains("webhooks.allow");
    }
}
