package io.surestate.slurm.options;

/** Ends the parsing of a command line that asks for {@code --usage}. Its message lists the command's options. */
public final class UsageRequested extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UsageRequested(String options) {
        super(options, null, false, false);
    }
}
