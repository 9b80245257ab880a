package io.surestate.command;

/** Aborts a command silently because its output pipe is closed. */
public final class OutputClosedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OutputClosedException() {
        super("output closed");
    }
}
