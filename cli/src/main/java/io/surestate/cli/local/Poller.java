package io.surestate.cli.local;

import io.surestate.api.v1.ErrorCategory;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Polls for a result until a timeout. Not thread-safe. */
public final class Poller {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final CliContext context;
    private final Runnable check;

    /** @param check runs before each poll and throws to abort the wait */
    public Poller(CliContext context, Runnable check) {
        this.context = context;
        this.check = check;
    }

    /**
     * Polls until there is a result; an unavailable server counts as no result.
     *
     * @param what describes the result in the timeout message
     */
    public <T> T found(String what, Duration limit, Supplier<Optional<T>> probe) {
        long begun = context.time().millis();
        boolean explained = false;
        while (true) {
            check.run();
            Optional<T> found = quietly(probe);
            if (found.isPresent()) {
                return found.get();
            }
            if (context.time().millis() - begun > limit.toMillis()
                    || Thread.currentThread().isInterrupted()) {
                throw CliException.refused("UNEXPECTED_RESULT: " + what + ": not within " + limit.toSeconds() + " s");
            }
            if (!explained && context.time().millis() - begun >= Session.UNEXPLAINED_MAX.toMillis()) {
                context.err().println("ssctl: waiting for: " + what);
                explained = true;
            }
            context.pause().sleep(POLL_INTERVAL);
        }
    }

    private static <T> Optional<T> quietly(Supplier<Optional<T>> probe) {
        try {
            return probe.get();
        } catch (SurestateException e) {
            if (e.category() == ErrorCategory.ERROR_CATEGORY_UNAVAILABLE) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
