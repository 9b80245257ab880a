package io.surestate.agent.step;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which processes and how much output a step leaves when it ends. */
class StepEndTest extends StepFixture {
    /** This starts a daemon that holds the lock of a file, and notes each SIGTERM without ending. */
    private static final String DAEMON = """
    perl -e 'open L, ">held"; flock L, 2; $SIG{TERM} = sub { syswrite L, "TERM" }; fork and exit; sleep 1 while -e "held"';
    """;

    private static final String HIDDEN_DAEMON = "setsid -w env -i " + DAEMON;
    private static final String HANG = "echo runs; exec tail -f /dev/null";

    private boolean daemonRuns() throws IOException, InterruptedException {
        return start(Map.of(), "", "flock", "-n", "held", "true").waitFor() != 0;
    }

    private void assertDaemonEnded() throws IOException, InterruptedException {
        assertThat(daemonRuns()).isFalse();
        assertThat(task.resolve("held")).hasContent("TERM");
    }

    private void reap() throws IOException, InterruptedException {
        assertThat(result(step("", "reap", "s"))).isEqualTo(new Result(12, ""));
    }

    private static Process running(Process step) throws IOException {
        assertThat(step.inputReader(UTF_8).readLine()).endsWith("runs");
        return step;
    }

    @Tag("slow")
    @Test
    void aStoppedStepEndsWithItsDaemonsAndKeepsItsLastOutput() throws IOException, InterruptedException {
        Process step = running(attach(plan(HIDDEN_DAEMON + HANG, 1), ""));

        reap();

        assertDaemonEnded();
        assertThat(result(step)).isEqualTo(new Result(143, "srun: error: n1: task 0: Killed by signal 15"));
    }

    @Test
    @Tag("slurm")
    void aFatalExitEndsTheDaemons() throws IOException, InterruptedException {
        assertThat(run(plan(HIDDEN_DAEMON + "exit 3", 1, "kill-on-bad-exit 1")).waitFor())
                .isEqualTo(3);

        assertDaemonEnded();
    }

    @Tag("slow")
    @Test
    void theDaemonOfAStepThatEndedByItselfStaysUntilItsOwnStepIsReaped() throws IOException, InterruptedException {
        assertThat(run(plan(DAEMON, 1)).waitFor()).isZero();
        step("", "reap", "other").waitFor();
        start(Map.of("SURESTATE_TOKEN", "other"), "", runtime + "/surestate-step", "reap", "s")
                .waitFor();
        assertThat(daemonRuns()).isTrue();

        reap();

        assertDaemonEnded();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"run", "terminal"})
    void reapEndsARankWithoutSupervisorAndVariables(String mode) throws IOException, InterruptedException {
        writePlan(plan("exec env -i flock held sh -c '" + HANG + "'", 1));
        Process step = running(step("", mode, "s"));
        if (mode.equals("run")) {
            step.destroyForcibly().waitFor();
        }

        reap();

        assertThat(daemonRuns()).isFalse();
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"run", "terminal"})
    void noRankStartsAfterReap(String mode) throws IOException, InterruptedException {
        reap();
        reap();
        writePlan(plan("echo ran", 1));

        assertThat(result(step("", mode, "s"))).isEqualTo(new Result(143, ""));
    }

    @Tag("slow")
    @Test
    void reapTakesTheOutputOfAStepWhoseAttachIsGone() throws IOException, InterruptedException {
        String plan = plan("exec yes runs", 1);
        running(attach(plan, "")).destroyForcibly().waitFor();

        reap();

        assertThat(result(attach(plan, "")).exitCode()).isEqualTo(143);
    }

    @Test
    @Tag("slurm")
    void aStalledReaderKeepsNeitherTheRanksNorReapWaiting() throws IOException, InterruptedException {
        Process step = running(run(plan(HIDDEN_DAEMON + "exec yes runs", 1)));

        step("", "stop", "s");
        start(Map.of(), "", "flock", "held", "true").waitFor();
        assertDaemonEnded();

        reap();
        assertThat(step.waitFor()).isEqualTo(137);
    }

    @Tag("slow")
    @Test
    void aStepEndsWithItsReader() throws IOException, InterruptedException {
        Process step = running(run(plan("trap '' PIPE; exec flock held sh -c 'yes runs; tail -f /dev/null'", 1)));

        step.getInputStream().close();

        assertThat(step.waitFor()).isEqualTo(141);
        assertThat(daemonRuns()).isFalse();
    }

    @Tag("slow")
    @Test
    void allOutputInALargePipeArrives() throws IOException, InterruptedException {
        // 1031 is F_SETPIPE_SZ.
        Process step = run(plan("exec perl -e 'fcntl STDOUT, 1031, 1 << 20; syswrite STDOUT, qq(x\\n) x 500000'", 1));

        assertThat(result(step).output().lines().count()).isEqualTo(500_000);
    }

    @Tag("slow")
    @Test
    void anUnwritableOutputFileFailsTheStepAndLeavesNoRank() throws IOException, InterruptedException {
        Result result = result(attach(plan("exec tail -f /dev/null", 2) + "output absent/file\0", ""));

        assertThat(result).isEqualTo(new Result(1, "srun: n1: absent/file: No such file or directory"));
        assertThat(Files.readAllLines(task.resolve(".surestate-batch/step-s/pids")))
                .singleElement()
                .satisfies(rank ->
                        assertThat(Path.of("/proc", rank.split(" ", -1)[0])).doesNotExist());
    }
}
