package io.surestate.cli.job.submit;

import picocli.CommandLine.Option;

/** Holds the options that say how {@code job run} and {@code job submit} submit a job, and that do not describe it. */
final class SubmitOptions {
    @Option(
            names = "--allow-future",
            description =
                    "Accept the job even if no registered hardware can run it; it stays pending until such hardware registers.")
    private boolean allowFuture;

    @Option(
            names = "--dry-run",
            description = "Check the job, print it and explain when it would start, without submitting it.")
    private boolean dryRun;

    @Option(names = "--wait", description = "Wait for the job to finish; exit 0 only if it succeeded.")
    private boolean waits;

    @Option(
            names = "--follow",
            description = "Stream output until the job ends; exit 0 only if it succeeded and its output is whole.")
    private boolean follows;

    boolean follows() {
        return follows;
    }

    boolean allowFuture() {
        return allowFuture;
    }

    boolean dryRun() {
        return dryRun;
    }

    boolean waits() {
        return waits;
    }
}
