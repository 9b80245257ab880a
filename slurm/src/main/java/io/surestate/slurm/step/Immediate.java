package io.surestate.slurm.step;

import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.slurm.batch.InputVariables;
import java.util.stream.Stream;

/** Ends a command whose {@code --immediate} has passed. */
public final class Immediate {
    private Immediate() {}

    /** Prints the error, and returns the exit code that {@code SLURM_EXIT_IMMEDIATE} or {@code SLURM_EXIT_ERROR} asks for, or 1. */
    public static int refuse(CliContext context, String command, String failure) {
        context.err()
                .println(command + ": error: " + failure + ": Requested nodes are busy, or the job cannot start yet");
        return Stream.of("SLURM_EXIT_IMMEDIATE", "SLURM_EXIT_ERROR")
                .flatMap(variable -> InputVariables.exitCode(context.environment(), variable).stream())
                .findFirst()
                .orElse(ExitCode.REFUSED);
    }
}
