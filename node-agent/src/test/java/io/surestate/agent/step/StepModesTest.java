package io.surestate.agent.step;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls the programs as the srun of 0.4.0 does. The names and exit codes are spelt out, because they must not change. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StepModesTest {
    private static final String RANK_1_HANGS = "[ $RANK = 0 ] || exec tail -f /dev/null; ";

    @TempDir
    Path task;

    private final List<Process> started = new ArrayList<>();

    private record Result(int exitCode, String output) {}

    @BeforeEach
    void install() throws IOException {
        StepRuntime.install(task.resolve("lib"));
        Files.writeString(Files.createDirectory(task.resolve(".surestate")).resolve("hostfile"), "n1 slots=1\n");
    }

    @AfterEach
    void end() {
        started.stream().flatMap(Process::descendants).forEach(ProcessHandle::destroyForcibly);
        started.forEach(Process::destroyForcibly);
    }

    private Process start(Map<String, String> variables, String input, String... command) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(task.toFile()).redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of("SURESTATE_HOSTFILE", task + "/.surestate/hostfile", "SURESTATE_NODE", "n1"));
        builder.environment().putAll(variables);
        Process process = builder.start();
        started.add(process);
        OutputStream in = process.getOutputStream();
        in.write(input.getBytes(UTF_8));
        in.flush();
        return process;
    }

    private Process step(String input, String... arguments) throws IOException {
        return start(
                Map.of(),
                input,
                Stream.concat(Stream.of(task + "/lib/surestate-step"), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private static Result result(Process process) throws IOException, InterruptedException {
        String output = String.join("\n", process.inputReader(UTF_8).lines().toList());
        return new Result(process.waitFor(), output);
    }

    private static String plan(String script, int ranks, String... fields) {
        List<String> all = new ArrayList<>(List.of("word sh", "word -c", "word " + script));
        all.addAll(List.of(fields));
        for (int rank = 0; rank < ranks; rank++) {
            all.addAll(List.of("rank " + rank, "variable RANK=" + rank, "label " + rank + ": "));
        }
        return String.join("\0", all) + "\0";
    }

    private Process attach(String plan, String input) throws IOException {
        return step(plan + input, "attach", "s", Integer.toString(plan.length()), Integer.toString(input.length()));
    }

    private void writePlan(String plan) throws IOException {
        Files.writeString(
                Files.createDirectories(task.resolve(".surestate-batch/step-s")).resolve("plan"), plan);
    }

    private Process run(String plan) throws IOException {
        writePlan(plan);
        return step("", "run", "s");
    }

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
        String plan = plan("cat", 1);
        String input = "grün\n";

        Process attach = start(
                Map.of("PERL_UNICODE", "SDA"),
                plan + input + "more",
                task + "/lib/surestate-step",
                "attach",
                "s",
                Integer.toString(plan.length()),
                Integer.toString(input.getBytes(UTF_8).length));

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
                start(Map.of("SURESTATE_STOP_GRACE_MILLIS", "1"), "", "sh", "-c", srun, task + "/lib/surestate-step");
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
        assertThat(result.output()).contains("usage: surestate-step attach|feed|");
    }

    @Test
    void aPlainStepLoadsNoModuleThatItDoesNotNeed() throws IOException, InterruptedException {
        writePlan(plan("true", 1));
        String listModules = "END { print qq($_\\n) for keys %INC } do shift";

        Result result =
                result(start(Map.of(), "", "perl", "-e", listModules, task + "/lib/surestate-step", "run", "s"));

        assertThat(result.output().lines())
                .contains("Step/Mode/Run.pm")
                .noneMatch(module -> module.matches("POSIX.pm|Socket.pm|Step/(Pmi|Input|Container|Mode/(?!Run)).*"));
    }

    @Test
    void aScriptKeepsItsBytesIfPerlDecodesArguments() throws IOException, InterruptedException {
        String batch = "exec \"$0\" tasks=1 -- \"$(printf '#!/bin/sh\\necho \\303\\251')\"";

        Result result =
                result(start(Map.of("PERL_UNICODE", "SDA"), "", "sh", "-c", batch, task + "/lib/surestate-batch"));

        assertThat(result).isEqualTo(new Result(0, "\u00e9"));
    }
}
