package io.surestate.command;

import java.util.List;

/** Prints the warnings in a server's reply. */
public final class Warnings {
    private Warnings() {}

    public static void print(CliContext context, List<String> warnings) {
        warnings.forEach(warning -> context.err().println("warning: " + warning));
    }
}
