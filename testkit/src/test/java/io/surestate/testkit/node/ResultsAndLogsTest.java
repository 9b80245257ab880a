package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.FetchFilesRequest;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.cli.SsctlMain;
import io.surestate.testkit.cluster.DefaultSignals;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.SharedCluster;
import io.surestate.testkit.cluster.UserShell;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a user gets back from jobs, through ssctl, a server and an agent. */
@Tag("agent")
class ResultsAndLogsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    /** This prints 89 MB, of which the log keeps 32Mi. */
    private static final String NUMBERS = "seq 11111111";

    /** The function {@code host} starts a batch job that has printed a line, and sets {@code id}. */
    private static final String FUNCTIONS = """
            srun() { ssctl slurm srun -Q --mem=300M "$@"; }
            sbatch() { ssctl slurm sbatch --mem=300M "$@"; }
            host() {
              id=$(sbatch --parsable --wrap 'echo up; sleep 600')
              until grep -qs up slurm-$id.out && ssctl job exec $id -- true 2>/dev/null; do sleep 0.1; done
            }
            """;

    private static final AtomicReference<ProcessCluster> PROCESSES = new AtomicReference<>();

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, cluster -> {
        PROCESSES.set(cluster);
        cluster.addAgentConfig("n1", "retention: {streamSize: 32Mi}");
        cluster.startAgent("n1", "0", "1Gi");
    });

    @TempDir
    Path home;

    private InProcessSsctl ssctl() {
        return new InProcessSsctl(
                home, Map.of("SSCTL_SERVER", CLUSTER.layout().endpoint(0).toString()));
    }

    private void submit(String name, String keys, String script) throws IOException {
        ssctl().succeed("job submit -f "
                + Files.writeString(
                        home.resolve("job.yaml"), "name: " + name + "\n" + keys + "\ncommand: |\n  " + script));
    }

    /** A shell command that waits for a file. */
    private String until(String file) {
        return "until [ -e " + home.resolve(file) + " ]; do sleep 0.1; done; ";
    }

    private Process follow(String job) throws IOException {
        return DefaultSignals.process(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SsctlMain.class.getName(),
                        "--server=" + CLUSTER.layout().endpoint(0),
                        "logs",
                        "-f",
                        job)
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("followed").toFile())
                .start();
    }

    private void awaitFollowed(String text) {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(home.resolve("followed")).content().contains(text));
    }

    @Test
    void aTaskThatOutgrowsItsLearnedMemoryRunsAgainWithMore() throws IOException {
        // Holds that many megabytes until they have been sampled.
        Path hold = Files.writeString(home.resolve("hold.pl"), "vec($x, $ARGV[0] * 1e6, 8) = 1; sleep 12;");
        ssctl().succeed("job run --name small --memory auto -- perl " + hold + " 10");
        assertThat(ssctl().run("job wait small").err()).containsPattern("\nmemory +- +1Gi +\\S+Mi +\\d+Mi\n");
        InProcessSsctl.Result large = ssctl().run("job run --name large --wait --memory auto -- perl " + hold + " 300");
        assertThat(large.exitCode()).as(large.err()).isZero();
        assumeTrue(ssctl().succeed("job events large").contains("out of memory"), "this agent cannot limit memory");
        assertThat(ssctl().succeed("job get large"))
                .contains("2, retried larger 1 time")
                .doesNotContain("failed 1");
    }

    @Test
    void filesAreFetchedAfterTheJobWithoutFollowingLinks() throws IOException {
        submit("files", "count: 2", "mkdir out; echo $RANK >'out/a b'; ln -s " + home + " link; mkfifo pipe");
        ssctl().succeed("job wait files");
        assertThat(ssctl().run("job fetch files --to " + home).err()).contains("skipped", "main-0/link", "main-1/pipe");
        assertThat(home.resolve("main-1").toFile().list()).containsExactly("out");
        assertThat(home.resolve("main-1/out/a b")).hasContent("1");
        String fetch = "job fetch files/main/0 --to " + home + " ";
        ssctl().succeed(fetch + "out/");
        assertThat(home.resolve("out/a b")).hasContent("0");
        Map.of(
                        "out",
                        "--overwrite",
                        "link/job.yaml",
                        "symbolic link",
                        "../out",
                        "without ..",
                        home.toString(),
                        "relative",
                        "absent",
                        "no such file",
                        "--tenant other",
                        "NOT_FOUND")
                .forEach((arguments, refusal) ->
                        assertThat(ssctl().run(fetch + arguments).err()).contains(refusal));
    }

    @Test
    void aFileLargerThanTheAgentsHeapArrivesAfterReadersHungUp() throws IOException {
        submit("large", "", "truncate -s 150M model");
        ssctl().succeed("job wait large");
        FetchFilesRequest request =
                FetchFilesRequest.newBuilder().setJob("large").setGroup("main").build();
        for (int i = 0; i <= AgentLimits.FETCHES_PER_NODE_MAX; i++) {
            try (var answers = CLUSTER.api().client().stream(JobsGrpc.getFetchFilesMethod(), request, PATIENCE)) {
                assertThat(answers.hasNext()).isTrue();
            }
        }
        ssctl().succeed("job fetch large model --to " + home);
        assertThat(home.resolve("model")).hasSize(150 << 20);
    }

    @Test
    void everyAttemptOfTaskZeroIsFollowedAndReadLater() throws Exception {
        submit(
                "crash",
                "retry: {maxAttempts: 3, backoff: 1ms}",
                "echo err$SURESTATE_ATTEMPT >&2; " + until("go") + "echo out$SURESTATE_ATTEMPT; exit 1");
        Process follower = follow("crash");
        try {
            awaitFollowed("err1");
            Files.createFile(home.resolve("go"));
            awaitFollowed("out3");
        } finally {
            follower.destroyForcibly();
        }
        assertThat(home.resolve("followed")).content().containsSubsequence("err1", "out1", "out2", "out3");
        assertThat(new UserShell(CLUSTER.layout())
                        .run("ssctl logs crash --attempt 1")
                        .output())
                .endsWith("err1\nout1\n");
        assertThat(ssctl().succeed("job logs crash --attempt 2")).isEqualTo("out2\n");
        assertThat(ssctl().succeed("job logs crash --attempt 2 --stderr")).isEqualTo("err2\n");
        assertThat(ssctl().run("job logs crash --attempt 2 --stdout").err()).doesNotContain("err2");
    }

    @Test
    void followingOutlastsAnAgentRestartAndAnInterruptLeavesTheJobRunning() throws Exception {
        submit("steady", "", "echo before; " + until("go") + "echo later; sleep 600");
        Process follower = follow("steady");
        try {
            awaitFollowed("before");
            ProcessCluster cluster = Objects.requireNonNull(PROCESSES.get());
            cluster.killAgent("n1");
            Files.createFile(home.resolve("go"));
            cluster.startAgent("n1", "0", "1Gi");
            awaitFollowed("later");
            follower.destroy();
            awaitFollowed("ssctl cancel steady");
        } finally {
            follower.destroyForcibly();
        }
        assertThat(home.resolve("followed")).content().containsOnlyOnce("before");
        assertThat(ssctl().succeed("ps")).contains("steady");
        assertThat(ssctl().run("job wait steady --at-most 6s").err()).containsPattern("steady (is RUNNING|waits for)");
        ssctl().succeed("cancel steady");
    }

    @Test
    void theLogOfAnArrayHasAllItsElements() throws IOException {
        submit("sweep", "array: {indices: '3,5'}", "echo element $SURESTATE_ARRAY_INDEX");
        ssctl().succeed("job wait sweep");
        assertThat(ssctl().run("logs sweep").out()).isEqualTo("element 3\nelement 5\n");
    }

    @Test
    void theLogSaysWhenItsStartWasDeleted() {
        ssctl().succeed("run --name loud --cpu 1 --memory 64Mi --wait -- head -c 33M /dev/zero");
        InProcessSsctl.Result logs = ssctl().run("logs loud");
        assertThat(logs.err()).contains("the first 16Mi of standard output were deleted");
        assertThat(logs.out().length()).isEqualTo(17 << 20);
        assertThat(logs.exitCode()).isEqualTo(1);
        String url = "http://" + CLUSTER.layout().http().get(0);
        String curl =
                "curl -sf -o /dev/null -w '%{http_code} %{size_download}' " + url + "/v1/jobs/loud/tasks/main/0/output";
        assertThat(shell(curl).output()).startsWith("404 ");
        assertThat(shell(curl + "?offset=0").output()).isEqualTo("200 " + (17 << 20));
        String python = "PYTHONPATH=" + Repository.file("client/src/main/python")
                + " python3 -B -c \"import surestate; list(surestate.Client('" + url + "').logs('loud'))\"";
        assertThat(shell(python).output()).contains("SurestateError", (16 << 20) + " bytes of the output are missing");
    }

    private UserShell.Result shell(String command) {
        try {
            return new UserShell(CLUSTER.layout()).run(command);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a command that prints the exit code of the first and the checksum of its output, whose reader pauses after one byte. */
    private String throughPause(String command) {
        return "{ " + command + "; echo exit $? >&2; } | { dd bs=1 count=1 status=none; touch " + home.resolve("paused")
                + "; " + until("go") + "cat; } | cksum";
    }

    private CompletableFuture<UserShell.Result> startPaused(String command) {
        CompletableFuture<UserShell.Result> result =
                CompletableFuture.supplyAsync(() -> shell(throughPause(command)), work -> new Thread(work).start());
        await().atMost(PATIENCE).until(() -> Files.exists(home.resolve("paused")));
        return result;
    }

    @Test
    @Tag("smoke")
    void srunPrintsMoreThanTheLogKeepsThroughAPauseAndAnAgentRestart() throws IOException {
        CompletableFuture<UserShell.Result> srun =
                startPaused("ssctl slurm srun -Q --mem=300M " + NUMBERS + " </dev/null");
        ProcessCluster cluster = Objects.requireNonNull(PROCESSES.get());
        cluster.killAgent("n1");
        cluster.startAgent("n1", "0", "1Gi");
        Files.createFile(home.resolve("go"));
        assertThat(srun.join().output())
                .endsWith("exit 0\n" + shell(NUMBERS + " | cksum").output());
    }

    @Test
    void aFollowedRunWaitsForItsReader() throws IOException {
        CompletableFuture<UserShell.Result> run = startPaused("ssctl run --memory 64Mi --follow -- " + NUMBERS);
        Files.createFile(home.resolve("go"));
        assertThat(run.join().output())
                .endsWith("exit 0\n" + shell(NUMBERS + " | cksum").output());
    }

    @Test
    void aFollowedRunGoesOnWhenItsReaderLeaves() {
        shell("ssctl run --name left --memory 64Mi --follow -- " + NUMBERS + " | head -n 1");
        // A task would wait longer than this for a reader that left without a word.
        ssctl().succeed("job wait left --at-most 2m");
    }

    @Test
    void srunFailsRatherThanAppendTheOutputOfAnotherAttempt() throws IOException {
        CompletableFuture<UserShell.Result> srun = startPaused(
                "ssctl slurm srun -Q --mem=300M sh -c 'echo start; [ $SURESTATE_ATTEMPT = 2 ] || sleep 600' </dev/null");
        ssctl().succeed("job requeue " + CLUSTER.api().jobs().get(0).getUid());
        Files.createFile(home.resolve("go"));
        assertThat(srun.join().output()).contains("its output is incomplete", "exit 1\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "srun echo text >/dev/full",
                "srun sh -c 'echo text >&2' 2>/dev/full",
                "srun -o /dev/full echo text",
                "srun --pty echo text >/dev/full",
                "ssctl slurm salloc --mem=300M echo text >/dev/full",
                "sbatch -W -o /dev/full --wrap 'echo text'",
                "sbatch -W --wrap 'srun echo text >/dev/full'",
                "sbatch -W --wrap 'srun -o /dev/full echo text'",
                "host; srun --jobid=$id --overlap echo text >/dev/full",
                "host; ssctl job exec $id -- echo text >/dev/full",
                "host; ssctl job logs $id >/dev/full",
                "ssctl job logs -f $(sbatch -W --parsable --wrap 'echo text') >/dev/full",
                "ssctl run --memory 64Mi --follow -- echo text >/dev/full",
                "ssctl run --name big --wait --memory 64Mi -- truncate -s 9M file; ulimit -f 2000; ssctl job fetch --overwrite big"
            })
    void anOutputThatCannotBeWrittenFailsTheCommand(String command) {
        String script = FUNCTIONS + "{ " + command
                + "; } </dev/null; code=$?; [ -z \"$id\" ] || ssctl cancel $id; echo exit $code";
        String withRoom = script.replace("/dev/full", "/dev/null").replace("ulimit -f 2000;", "");
        assertThat(shell(withRoom).output()).endsWith("exit 0\n");
        assertThat(shell(script).output()).containsPattern("exit (1|141)\n$");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host; NUMBERS | ssctl job exec -i $id -- cat",
                "host; NUMBERS | srun --jobid=$id --overlap cat",
                "NUMBERS | ssctl slurm salloc -Q --mem=300M srun cat"
            })
    void aCommandInAJobPassesEveryByteThroughAPause(String command) throws IOException {
        CompletableFuture<UserShell.Result> run = startPaused(FUNCTIONS + command.replace("NUMBERS", NUMBERS));
        Files.createFile(home.resolve("go"));
        assertThat(run.join().output())
                .endsWith("exit 0\n" + shell(NUMBERS + " | cksum").output());
    }

    @Test
    void anInputThatCannotBeReadFailsTheCommand() throws IOException {
        submit("host", "resources: {memory: 64Mi}", "sleep 600");
        await().atMost(PATIENCE)
                .until(() -> ssctl().run("job exec host -- true").exitCode() == 0);
        assertThat(shell("ssctl job exec -i host -- cat </; echo exit $?").output())
                .contains("input: cannot be read", "exit 1\n");
        // The batch job needs the node's only core.
        ssctl().succeed("job cancel host");
        assertThat(shell(
                                "ssctl slurm sbatch -W --mem=300M -o step.out --wrap 'srun -O -n2 cat </'; echo exit $?; cat step.out")
                        .output())
                .contains("input cannot be read", "exit 1\n");
    }
}
