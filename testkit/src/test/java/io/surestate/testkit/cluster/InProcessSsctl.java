package io.surestate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.cli.Ssctl;
import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Random;

/** Runs ssctl in the test's JVM. Command lines are split at spaces. */
public record InProcessSsctl(Path home, Map<String, String> environment) {
    public record Result(int exitCode, String out, String err) {}

    public Result run(String line) {
        return run(line, "");
    }

    public Result run(String line, String input) {
        return run(line, input, new ByteArrayOutputStream());
    }

    /** Another thread can read the standard output while the command runs. */
    public Result run(String line, String input, ByteArrayOutputStream out) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        CliContext context = new CliContext(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                environment,
                home,
                InstantSource.system(),
                Caller.SELF::sleep,
                Thread::new,
                false,
                () -> false,
                new Random());
        int exitCode = new Ssctl(context).run(line.split(" ", -1));
        return new Result(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** The output of a command that must succeed. */
    public String succeed(String line) {
        Result result = run(line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out();
    }
}
