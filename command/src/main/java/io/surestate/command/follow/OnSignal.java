package io.surestate.command.follow;

import io.surestate.command.CliContext;

/** Runs an action if a signal ends ssctl before this is closed. */
public final class OnSignal implements AutoCloseable {
    private final CliContext context;
    private final Thread hook;

    public OnSignal(CliContext context, Runnable action) {
        this.context = context;
        this.hook = context.threads().newThread(action);
        context.caller().addShutdownHook(hook);
    }

    @Override
    public void close() {
        context.caller().removeShutdownHook(hook);
    }
}
