package io.surestate.command;

import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Prints the client version ({@code ssctl version}); {@code ssctl status} shows the server version. */
@Command(
        description = "Show the version of ssctl.",
        footer = {"", "Example:", "  ssctl version"})
public final class Version implements Callable<Integer> {
    private final CliContext context;

    public Version(CliContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        context.out().println("ssctl " + current());
        return ExitCode.DONE;
    }

    /** Returns the version of this build. */
    public static String current() {
        return Optional.ofNullable(Version.class.getPackage().getImplementationVersion())
                .orElse("development");
    }
}
