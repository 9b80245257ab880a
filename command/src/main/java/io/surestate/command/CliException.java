package io.surestate.command;

/** Aborts a command with an error message and an exit code. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitCode;
    private final String slurmPhrase;

    /**
     * Creates an error with which the command exits.
     *
     * @param message has the form {@code CODE: what is wrong}
     */
    public CliException(int exitCode, String message) {
        this(exitCode, message, "");
    }

    private CliException(int exitCode, String message, String slurmPhrase) {
        super(message);
        this.exitCode = exitCode;
        this.slurmPhrase = slurmPhrase;
    }

    /** Adds the words by which scripts recognize this error under Slurm, unless it has some. Only Slurm's commands print them. */
    public CliException inSlurm(String phrase) {
        return slurmPhrase.isEmpty() ? new CliException(exitCode, String.valueOf(getMessage()), phrase) : this;
    }

    /** Returns Slurm's words for this error, or an empty string if it has none. */
    public String slurmPhrase() {
        return slurmPhrase;
    }

    public int exitCode() {
        return exitCode;
    }

    /** Reports invalid arguments. */
    public static CliException usage(String message) {
        return new CliException(ExitCode.USAGE, "USAGE: " + message);
    }

    /** Reports a refused request. */
    public static CliException refused(String message) {
        return new CliException(ExitCode.REFUSED, message);
    }
}
