package io.surestate.testkit.cluster;

import io.surestate.cli.Ssctl;
import io.surestate.command.CliContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Random;

/**
 * What one call of {@code ssctl} gave. It runs in this process and never waits.
 *
 * @param code exit code
 */
public record CommandOutput(int code, String out, String err) {
    private static final Path NO_HOME = Path.of("/nonexistent");

    /** With {@code server} to ask, {@code host:port}. */
    public static CommandOutput of(String server, String... arguments) {
        return of(Map.of("SSCTL_SERVER", server), arguments);
    }

    /** With these variables, which name the server and the credentials. */
    public static CommandOutput of(Map<String, String> environment, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = new Ssctl(context(out, err, environment, NO_HOME)).run(arguments);
        return new CommandOutput(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    public static CliContext context(OutputStream out, OutputStream err, Map<String, String> environment, Path home) {
        return new CliContext(
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                environment,
                home,
                InstantSource.system(),
                length -> {},
                Thread::new,
                false,
                () -> false,
                new Random());
    }
}
