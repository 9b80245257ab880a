package io.surestate.cli.job.follow;

import io.surestate.cli.CliContext;

/** Runs an action if a signal ends ssctl before this is closed. */
public final class OnSignal implements AutoCloseable {
    private final Thread hook;

    public OnSignal(CliContext context, Runnable action) {
        hook = context.threads().newThread(action);
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The action is running.
        }
    }
}
