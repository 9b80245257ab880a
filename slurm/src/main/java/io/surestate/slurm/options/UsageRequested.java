package io.surestate.slurm.options;

import java.util.List;

/** Ends the parsing of a command line that asks for {@code --usage} or {@code --help}. */
public final class UsageRequested extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean asksForHelp;

    UsageRequested(List<String> options, boolean asksForHelp) {
        super(String.join(" ", options), null, false, false);
        this.asksForHelp = asksForHelp;
    }

    /** Returns the command's options, in forms such as {@code -N|--nodes=VALUE}. */
    public List<String> options() {
        return List.of(String.valueOf(getMessage()).split(" ", -1));
    }

    public boolean asksForHelp() {
        return asksForHelp;
    }
}
