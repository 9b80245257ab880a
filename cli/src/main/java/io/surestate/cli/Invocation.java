package io.surestate.cli;

import java.io.BufferedOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * One run of {@code ssctl}, in the caller's process or in the resident process.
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

    /** Returns the exit code. */
    public int run(String... args) {
        StandardOutput standard = new StandardOutput(out);
        CliContext context = new CliContext(
                in,
                new PrintStream(new BufferedOutputStream(standard, BUFFER_BYTES), false, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                callerEnvironment(),
                Path.of(System.getProperty("user.home")),
                InstantSource.system(),
                caller::sleep,
                caller::newThread,
                interactive,
                errorIsTerminal,
                new SecureRandom(),
                caller);
        // Scripts ask for the version often; that needs no command line library.
        boolean version = args.length == 1 && args[0].equals("version");
        int code = version ? new Version(context).call() : new Ssctl(context).run(args);
        context.out().flush();
        standard.failure()
                .ifPresent(cause -> context.err().println("ssctl: output: not written: " + cause.getMessage()));
        return standard.failure().isPresent() && code == ExitCode.DONE ? ExitCode.REFUSED : code;
    }

    /** Undoes the launcher's change of an ASCII locale. */
    private Map<String, String> callerEnvironment() {
        Map<String, String> restored = new HashMap<>(environment);
        String locale = restored.remove("SURESTATE_CALLER_LC_ALL");
        if (locale != null) {
            restored.compute("LC_ALL", (name, changed) -> locale.isEmpty() ? null : locale);
        }
        return restored;
    }
}
