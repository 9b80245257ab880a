package io.surestate.command;

import java.io.PrintStream;

/** Aborts a command silently because its output pipe is closed. */
public final class OutputClosedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OutputClosedException() {
        super("output closed");
    }

    /** Throws one if nobody reads this output any more. */
    public static void throwIfClosed(PrintStream out) {
        if (out.checkError()) {
            throw new OutputClosedException();
        }
    }
}
