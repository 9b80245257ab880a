package io.surestate.cli;

import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.Version;
import java.io.BufferedOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * One run of {@code ssctl}, in the caller's process or on its behalf in another.
 *
 * @param environment as the launcher left it
 * @param interactive whether the user can be prompted
 */
public record Invocation(
        InputStream in,
        OutputStream out,
        OutputStream err,
        Map<String, String> environment,
        boolean interactive,
        BooleanSupplier errorIsTerminal,
        Caller caller) {
    private static final int BUFFER_BYTES = 8_192;
    private static final List<String> CHANGED_BY_LAUNCHER = List.of(
            "LC_ALL", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "LD_LIBRARY_PATH", "MALLOC_ARENA_MAX");

    /** Returns the exit code. */
    public int run(String... args) {
        StandardOutput standard = new StandardOutput(out);
        CliContext context = new CliContext(
                in,
                new PrintStream(new BufferedOutputStream(standard, BUFFER_BYTES), false, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                callerEnvironment(),
                caller.account().home(),
                InstantSource.system(),
                caller::sleep,
                caller::newThread,
                interactive,
                errorIsTerminal,
                new SecureRandom(),
                caller);
        // Scripts ask for the version often; that needs no command line library.
        boolean version = args.length == 1 && List.of("version", "--version").contains(args[0]);
        int code = version ? new Version(context).call() : new Ssctl(context).run(args);
        context.out().flush();
        standard.failure()
                .ifPresent(cause -> context.err().println("ssctl: output: not written: " + cause.getMessage()));
        return standard.failure().isPresent() && code == ExitCode.DONE ? ExitCode.REFUSED : code;
    }

    /** Undoes what the launcher changed for Java's sake. It saved each value, and an empty one for a variable that was not set. */
    private Map<String, String> callerEnvironment() {
        Map<String, String> restored = new HashMap<>(environment);
        for (String name : CHANGED_BY_LAUNCHER) {
            String saved = restored.remove("SURESTATE_CALLER_" + name);
            if (saved != null) {
                restored.compute(name, (same, changed) -> saved.isEmpty() ? null : saved);
            }
        }
        return restored;
    }
}
