package io.surestate.agent.step;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls the programs as srun does. The names and exit codes are spelt out, because they must not change. */
@Tag("slow")
class StepModesTest extends StepFixture {
    private static final String RANK_1_HANGS = "[ $RANK = 0 ] || exec tail -f /dev/null; ";

    @Test
    void aRepeatedAttachGetsTheExitCodeAndStartsNothing() throws IOException, InterruptedException {
        String plan = plan("cat; echo ran >>runs; exit 3", 1);

        Result first = result(attach(plan, "typed\n"));

        assertThat(first.exitCode()).isEqualTo(3);
        assertThat(first.output().lines())
                .containsExactlyInAnyOrder("0: typed", "srun: error: n1: task 0: Exited with exit code 3");
        assertThat(result(attach(plan, "typed\n"))).isEqualTo(new Result(3, ""));
        assertThat(task.resolve("runs")).hasContent("ran");
    }

    @Test
    void theJobsPerlUnicodeChangesNoBytes() throws IOException, InterruptedException {
        Process attach = attach(Map.of("PERL_UNICODE", "SDA"), plan("cat", 1), "grün\n");

        assertThat(result(attach)).isEqualTo(new Result(0, "0: grün"));
    }

    @Test
    void aStopThatArrivesFirstKeepsTheRanksFromStarting() throws IOException, InterruptedException {
        assertThat(result(step("", "stop", "s"))).isEqualTo(new Result(0, ""));

        assertThat(result(attach(plan("echo ran", 1), ""))).isEqualTo(new Result(137, ""));
    }

    @Test
    void aStopEndsTheRanks() throws IOException, InterruptedException {
        Process step = attach(plan("echo runs; exec tail -f /dev/null", 1), "");
        assertThat(step.inputReader(UTF_8).readLine()).isEqualTo("0: runs");

        step("", "stop", "s");

        assertThat(result(step)).isEqualTo(new Result(143, "srun: error: n1: task 0: Killed by signal 15"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            seconds 1          | exit 0 | 143 | DUE TO TIME LIMIT
            wait 1             | exit 0 | 143 | the step has reached its --wait
            kill-on-bad-exit 1 | exit 3 | 3   | task 0: Exited with exit code 3
            """)
    void aConditionOfThePlanEndsTheOtherRanks(String field, String first, int code, String message)
            throws IOException, InterruptedException {
        Result result = result(run(plan(RANK_1_HANGS + first, 2, field)));

        assertThat(result.exitCode()).isEqualTo(code);
        assertThat(result.output()).contains(message, "task 1: Killed by signal 15");
    }

    @Test
    void anAbortOfMpiEndsTheOtherRanks() throws IOException, InterruptedException {
        String abort = "exec bash -c 'echo cmd=abort exitcode=9 >&$PMI_FD; exec tail -f /dev/null'";

        Result result = result(run(plan(RANK_1_HANGS + abort, 2, "pmi-size 2", "pmi-application 0")));

        assertThat(result.exitCode()).isEqualTo(9);
        assertThat(result.output()).contains("task 0 aborted the step", "task 1: Killed by signal 15");
    }

    @Test
    void theEndOfSrunEndsTheRanksAndTheGracePeriodThoseThatIgnoreIt() throws IOException, InterruptedException {
        writePlan(plan("trap '' TERM; echo runs; exec tail -f /dev/null", 1));
        String srun = "sh -c '\"$0\" run s & wait' \"$0\" 2>&1 | cat";
        Process step =
                start(Map.of("SURESTATE_STOP_GRACE_MILLIS", "1"), "", "sh", "-c", srun, runtime + "/surestate-step");
        assertThat(step.inputReader(UTF_8).readLine()).isEqualTo("0: runs");

        step.children().filter(child -> child.children().findAny().isPresent()).forEach(ProcessHandle::destroyForcibly);

        assertThat(result(step).output()).contains("task 0: Killed by signal 9");
    }

    @Test
    void aStreamedInputReachesEveryRankOnce() throws IOException, InterruptedException {
        Process step = run(plan("cat", 2, "stream 1"));

        assertThat(result(step("a\n", "feed", "s.input", "0", "2")).exitCode()).isEqualTo(10);
        assertThat(result(step("a\n", "feed", "s.input", "0", "2")).exitCode()).isEqualTo(10);
        step("", "feed", "s.input", "1", "0").waitFor();

        assertThat(result(step).output().lines()).containsExactlyInAnyOrder("0: a", "1: a");
        assertThat(result(step("b\n", "feed", "s.input", "2", "2")).exitCode()).isEqualTo(11);
    }

    @Test
    void aPumpPrintsTheInputOfAScript() throws IOException, InterruptedException {
        Process pump = step("", "pump", "job");

        step("a\n", "feed", "job.input", "0", "2").waitFor();
        step("", "feed", "job.input", "1", "0").waitFor();

        assertThat(result(pump)).isEqualTo(new Result(0, "a"));
    }

    @Test
    void aTerminalStepBecomesThePreparedRank() throws IOException, InterruptedException {
        String plan = plan("read line; echo $line $$; exit 4", 1);
        assertThat(result(step(plan, "prepare", "s", Integer.toString(plan.length()))))
                .isEqualTo(new Result(0, ""));

        Process terminal = step("typed\n", "terminal", "s");

        assertThat(result(terminal)).isEqualTo(new Result(4, "typed " + terminal.pid()));
    }

    @Test
    void anUnknownModeIsRefused() throws IOException, InterruptedException {
        Result result = result(step("", "signal", "s"));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).contains("usage: surestate-step ask|attach|feed|");
    }

    @Test
    void aPlainStepLoadsNoModuleThatItDoesNotNeed() throws IOException, InterruptedException {
        writePlan(plan("true", 1));
        String listModules = "END { print qq($_\\n) for keys %INC } do shift";

        Result result = result(start(Map.of(), "", "perl", "-e", listModules, runtime + "/surestate-step", "run", "s"));

        assertThat(result.output().lines())
                .contains("Step/Supervisor.pm")
                .noneMatch(module -> module.matches("POSIX.pm|Socket.pm|Step/(Pmi|Input|Container|Mode/).*"));
    }
}
