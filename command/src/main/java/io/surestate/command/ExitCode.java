package io.surestate.command;

/** Defines the exit codes of {@code ssctl}. */
public final class ExitCode {
    public static final int DONE = 0;
    /** The request was refused, or the awaited result did not occur. */
    public static final int REFUSED = 1;

    public static final int USAGE = 2;
    /** No server could serve the request. */
    public static final int UNAVAILABLE = 3;
    /** A change was sent and may or may not have taken effect; it may be repeated under its request id. */
    public static final int OUTCOME_UNKNOWN = 4;

    /** {@code ssctl diff --exit-code} found differences. */
    public static final int DIFFERENT = 5;

    /** The output pipe was closed. This equals the shell's code for SIGPIPE. */
    public static final int OUTPUT_CLOSED = 141;

    private ExitCode() {}
}
