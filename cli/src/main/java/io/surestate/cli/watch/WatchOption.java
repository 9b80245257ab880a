package io.surestate.cli.watch;

import picocli.CommandLine.Option;

/** The {@code --watch} option of list commands. */
public final class WatchOption {
    @Option(
            names = {"-w", "--watch"},
            description = "After listing, print a line for each change until interrupted.")
    private boolean watch;

    public boolean enabled() {
        return watch;
    }
}
