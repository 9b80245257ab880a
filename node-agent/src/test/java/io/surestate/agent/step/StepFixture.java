package io.surestate.agent.step;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the installed programs in the directory of a task. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class StepFixture {
    @TempDir
    Path task;

    Path runtime;

    private final List<Process> started = new ArrayList<>();

    record Result(int exitCode, String output) {}

    @BeforeEach
    void install() throws IOException {
        runtime = StepRuntime.install(task.resolve("lib"));
        Files.writeString(Files.createDirectory(task.resolve(".surestate")).resolve("hostfile"), "n1 slots=1\n");
    }

    @AfterEach
    void end() {
        started.stream().flatMap(Process::descendants).forEach(ProcessHandle::destroyForcibly);
        started.forEach(Process::destroyForcibly);
    }

    Process start(Map<String, String> variables, String input, String... command) throws IOException {
        // The build may ignore or block the signals that the tests send.
        ProcessBuilder builder = new ProcessBuilder(
                        Stream.concat(Stream.of("env", "--default-signal"), Stream.of(command))
                                .toList())
                .directory(task.toFile())
                .redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of(
                        "SURESTATE_HOSTFILE",
                        task + "/.surestate/hostfile",
                        "SURESTATE_NODE",
                        "n1",
                        "SURESTATE_TOKEN",
                        task.toString(),
                        "SURESTATE_STOP_GRACE_MILLIS",
                        "1000"));
        builder.environment().putAll(variables);
        Process process = builder.start();
        started.add(process);
        OutputStream in = process.getOutputStream();
        in.write(input.getBytes(UTF_8));
        in.flush();
        return process;
    }

    Process step(String input, String... arguments) throws IOException {
        return start(
                Map.of(),
                input,
                Stream.concat(Stream.of(runtime + "/surestate-step"), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    static Result result(Process process) throws IOException, InterruptedException {
        String output = String.join("\n", process.inputReader(UTF_8).lines().toList());
        return new Result(process.waitFor(), output);
    }

    static String plan(String script, int ranks, String... fields) {
        List<String> all = new ArrayList<>(List.of("word sh", "word -c", "word " + script));
        all.addAll(List.of(fields));
        for (int rank = 0; rank < ranks; rank++) {
            all.addAll(List.of("rank " + rank, "variable RANK=" + rank, "label " + rank + ": "));
        }
        return String.join("\0", all) + "\0";
    }

    /** Calls attach as srun does, and prints the text of its chunks. */
    Process attach(String plan, String input) throws IOException {
        return attach(Map.of(), plan, input);
    }

    Process attach(Map<String, String> variables, String plan, String input) throws IOException {
        String srun = """
                use IPC::Open2;
                my $attach = open2(my $from, my $to, @ARGV);
                read STDIN, my $request, $ARGV[-2] + $ARGV[-1];
                syswrite $to, $request;
                read $from, my $marker, length "\\0surestate-output-chunks\\0";
                $| = 1;
                while (read $from, my $header, 17) {
                    my ($output, $errors) = unpack 'x9 N N', $header;
                    read $from, my $text, $output + $errors;
                    syswrite $to, 0;
                    print $text;
                }
                waitpid $attach, 0;
                exit $? >> 8;
                """;
        String fields = "output-chunks 0 65536\0" + plan;
        return start(
                variables,
                fields + input,
                "perl",
                "-C0",
                "-e",
                srun,
                runtime + "/surestate-step",
                "attach",
                "s",
                Integer.toString(fields.length()),
                Integer.toString(input.getBytes(UTF_8).length));
    }

    void writePlan(String plan) throws IOException {
        Files.writeString(
                Files.createDirectories(task.resolve(".surestate-batch/step-s")).resolve("plan"), plan);
    }

    Process run(String plan) throws IOException {
        writePlan(plan);
        return step("", "run", "s");
    }
}
