package io.surestate.cli;

import java.util.Set;

/** A command with subcommands. */
interface ParentCommand {
    /** Returns the visible subcommand names, including those not built for this run. */
    Set<String> names();

    /** The message for a command line that ends here. */
    default String missingCommand() {
        return "COMMAND: missing (expected: " + String.join(", ", names()) + ")";
    }
}
