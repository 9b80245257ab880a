package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.FailureOutput;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobEventsRequest;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.PlantedValues;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** What the owner of a job, and others, can read of its output after its node has left the cluster. */
@Tag("agent")
class FailureOutputTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** The script does not contain this text, so that only its output can. */
    private static final String CAUSE = "UNCORRECTABLE ECC ERROR";

    private static final String FAIL = "printf '\\033]0;\\auncorrectable ecc error' | tr a-z A-Z >&2;"
            + " echo \" in $SURESTATE_ATTEMPT\" >&2; seq 100000; exit 1";

    private static Path root;
    private static ProcessCluster cluster;
    private static Api api;
    private static InProcessSsctl alice;

    @BeforeAll
    static void runJobsAndRemoveTheirNode(@TempDir(factory = TempDirFactory.Standard.class) Path directory)
            throws IOException {
        root = directory;
        ClusterLayout layout = ClusterLayout.of(root, 1).secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        Files.createDirectory(root.resolve("checkpoints"));
        cluster = ProcessCluster.withEmbeddedServers(layout);
        api = Api.of(layout);
        alice = as("CN=alice,OU=default,O=user");
        startAgent("n1");
        await().atMost(PATIENCE).ignoreExceptions().until(() -> api.readyNodes() == 1);
        submit("crash", "retry: {maxAttempts: 2, backoff: 1ms}", FAIL);
        String files = "workingDir: " + root + "\noutput: '%x-%j-%N.out'\nerror: '%x.err'";
        submit("shared", files, "seq 100000; echo problem >&2");
        submit("deleted", files, "echo text");
        submit("private", "output: own.out", "echo text");
        submit("loud", "", "head -c 33M /dev/zero; exit 1");
        submit(
                "gang",
                "count: 2",
                "echo rank $RANK; [ $RANK = 0 ] && touch " + root + "/up && exec sleep 600; until [ -e " + root
                        + "/up ]; do sleep 0.1; done; exit 1");
        submit("fine", "count: 2", "echo text");
        submit("silent", "count: 2", "true");
        List.of("crash", "shared", "deleted", "private", "loud", "gang", "fine", "silent")
                .forEach(job -> alice.run("job wait " + job));
        // Only the end of a failed task waits for its copy.
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> copied(name -> name.matches("ended|succeeded")).size() == 7);
        submit(
                "running",
                "count: 2",
                "echo first; echo warning >&2; until [ -e " + root
                        + "/go ]; do sleep 0.1; done; printf second; sleep 600");
        awaitCopiesOf("first\n");
        Files.createFile(root.resolve("go"));
        awaitCopiesOf("first\nsecond");
        Files.delete(root.resolve("deleted.err"));
        cluster.killNode("n1");
        startAgent("n2");
        await().atMost(PATIENCE).until(() -> alice.run("job logs silent").err().contains("is lost"));
        await().atMost(PATIENCE).until(() -> api.readyNodes() == 1);
    }

    private static List<Path> copied(Predicate<String> name) throws IOException {
        try (var files = Files.walk(root.resolve("checkpoints/tenants/.logs/n1"))) {
            return files.filter(file -> name.test(file.getFileName().toString()))
                    .toList();
        }
    }

    private static void awaitCopiesOf(String output) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> copied("stdout.000000000"::equals).stream()
                                .map(FailureOutputTest::content)
                                .filter(output::equals)
                                .count()
                        == 2);
    }

    @AfterAll
    static void stop() {
        api.close();
        cluster.close();
    }

    private static void startAgent(String name) {
        cluster.addAgentConfig(
                name,
                "drivers: {accounts: {alice: '%s'}, isolateJobs: false}".formatted(System.getProperty("user.name")));
        cluster.addAgentConfig(name, "retention: {streamSize: 32Mi}");
        cluster.startAgent(name, "0", "1Gi");
    }

    private static InProcessSsctl as(String subject) {
        TlsFiles files = cluster.layout().pki().issue(subject, TestPki.valid());
        return new InProcessSsctl(
                root,
                Map.of(
                        "SSCTL_SERVER", cluster.layout().endpoint(0).toString(),
                        "SSCTL_CA", files.ca().toString(),
                        "SSCTL_CERT", files.cert().toString(),
                        "SSCTL_KEY", files.key().toString()));
    }

    private static void submit(String name, String keys, String script) throws IOException {
        String job = "name: " + name + "\nresources: {memory: 64Mi}\n" + keys + "\ncommand: |\n  " + script;
        alice.succeed("job submit -f " + Files.writeString(root.resolve("job.yaml"), job));
    }

    @Test
    void eachAttemptKeepsItsErrorDespiteAFloodOfOtherOutput() {
        assertThat(alice.succeed("get job crash"))
                .containsSubsequence("main/0 on n1, attempt 1:", CAUSE, " in 1", "attempt 2:", CAUSE, " in 2")
                .contains("  | 100000\n")
                .doesNotContain("\033", "\007");
        assertThat(alice.succeed("get job crash -o json")).contains("failureOutputs", CAUSE);
        GetJobRequest request = GetJobRequest.newBuilder()
                .setJob("crash")
                .setIncludeFailureOutputs(true)
                .build();
        assertThat(api.client()
                        .call(JobsGrpc.getGetJobMethod(), request, PATIENCE)
                        .getFailureOutputsList())
                .extracting(FailureOutput::getText)
                .hasSize(2)
                .allMatch(text -> text.length() <= AgentLimits.OUTPUT_TAIL_BYTES_MAX);
    }

    @Test
    void itIsAsPrivateAsTheLogs() throws IOException {
        InProcessSsctl viewer = as("CN=victor,OU=default,O=viewer");
        assertThat(viewer.run("job logs crash").err()).contains("PERMISSION_DENIED");
        assertThat(viewer.succeed("get job crash -o json")).doesNotContain("failureOutputs");
        assertThat(viewer.run("job logs shared").err()).contains("PERMISSION_DENIED");
        ListJobEventsRequest events =
                ListJobEventsRequest.newBuilder().setJob("crash").build();
        assertThat(api.client()
                        .call(JobsGrpc.getListJobEventsMethod(), events, PATIENCE)
                        .toString())
                .contains("TASK_FAILED")
                .doesNotContain("output_tail");
        Path log = cluster.layout().config(0).dataDir().resolve("raft");
        assertThat(PlantedValues.filesWith("crash", log)).as("its name").isNotEmpty();
        assertThat(PlantedValues.filesWith(CAUSE, log)).as("its output").isEmpty();
    }

    private static String content(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    @Test
    void anotherNodeServesTheOutputFilesWhole() {
        InProcessSsctl.Result logs = alice.run("job logs shared");
        assertThat(logs.exitCode()).as(logs.err()).isZero();
        assertThat(logs.out()).startsWith("1\n2\n").endsWith("\n100000\n").hasLineCount(100_000);
        assertThat(logs.err()).contains("-n1.out", "problem\n");
        assertThat(alice.succeed("job logs -f shared --stderr")).isEqualTo("problem\n");
    }

    @Test
    void anotherNodeServesTheLogsOfEndedTasksWithoutAnOutputFile() {
        InProcessSsctl.Result first = alice.run("job logs crash --attempt 1");
        assertThat(first.exitCode()).as(first.err()).isZero();
        assertThat(first.out()).startsWith("1\n2\n").hasLineCount(100_000);
        assertThat(first.err()).endsWith(CAUSE + " in 1\n");
        assertThat(alice.succeed("job logs crash --stderr")).endsWith(CAUSE + " in 2\n");
        assertThat(alice.succeed("job logs gang")).isEqualTo("[main/0] rank 0\n[main/1] rank 1\n");
        assertThat(alice.succeed("job logs fine")).isEqualTo("[main/0] text\n[main/1] text\n");
    }

    @Test
    void theLogsOfTasksWhoseNodeDiedUnderThemAreShownAndCountAsIncomplete() {
        InProcessSsctl.Result logs = alice.run("job logs running --attempt 1");
        assertThat(logs.out()).isEqualTo("[main/0] first\n[main/0] second\n[main/1] first\n[main/1] second\n");
        assertThat(logs.err())
                .containsSubsequence("[main/0] warning", "may be missing", "[main/1] warning", "may be missing");
        assertThat(logs.exitCode()).isOne();
    }

    @Test
    void theCopyOfALogShowsItsGap() {
        InProcessSsctl.Result logs = alice.run("job logs loud");
        assertThat(logs.err()).contains("the first 16Mi of standard output were deleted");
        assertThat(logs.out().length()).isEqualTo(17 << 20);
        assertThat(logs.exitCode()).isOne();
    }

    @Test
    void aFileThatCannotBeReadIsNamedAndFailsTheCommand() {
        Map.of("deleted", "deleted.err", "private", "own.out", "silent", "task main/1 are on node n1")
                .forEach((job, named) -> {
                    InProcessSsctl.Result logs = alice.run("job logs " + job);
                    assertThat(logs.exitCode()).as(logs.err()).isNotZero();
                    assertThat(logs.err()).contains(named);
                });
    }
}
