package io.surestate.command;

import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Gives commands their streams, environment, clock and threads, so that tests can replace them. Immutable.
 *
 * @param out escapes control characters, as {@code err} does; see {@link TextStream}
 * @param home the home directory of the user's account
 * @param time measures elapsed time
 * @param threads creates daemon threads
 * @param interactive whether the user can be prompted
 * @param errorIsTerminal says whether standard error is a terminal, and is evaluated lazily
 */
public record CliContext(
        InputStream in,
        PrintStream out,
        PrintStream err,
        Map<String, String> environment,
        Path home,
        InstantSource time,
        Pause pause,
        ThreadFactory threads,
        boolean interactive,
        BooleanSupplier errorIsTerminal,
        RandomGenerator random,
        Caller caller) {
    public CliContext {
        out = new TextStream(out);
        err = new TextStream(err);
        environment = Map.copyOf(environment);
    }

    /** Creates the context of a command that runs in its caller's process. */
    public CliContext(
            InputStream in,
            PrintStream out,
            PrintStream err,
            Map<String, String> environment,
            Path home,
            InstantSource time,
            Pause pause,
            ThreadFactory threads,
            boolean interactive,
            BooleanSupplier errorIsTerminal,
            RandomGenerator random) {
        this(in, out, err, environment, home, time, pause, threads, interactive, errorIsTerminal, random, Caller.SELF);
    }

    /** Sleeps in a way that tests can skip. */
    public interface Pause {
        /** Returns after about {@code length}, or at once if the thread is interrupted, which stays marked. */
        void sleep(Duration length);
    }
}
