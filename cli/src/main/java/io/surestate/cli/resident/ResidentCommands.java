package io.surestate.cli.resident;

import java.util.Set;

/**
 * The commands that the resident process runs. A command may be listed if it prompts for nothing, starts no process,
 * and gets its files, threads and shutdown hooks only from its {@link io.surestate.cli.Caller}.
 */
final class ResidentCommands {
    private static final Set<String> READ_ONLY = Set.of(
            "ssctl get",
            "ssctl ps",
            "ssctl queue",
            "ssctl status",
            "ssctl whoami",
            "ssctl job list",
            "ssctl job get",
            "ssctl job events",
            "ssctl job explain",
            "ssctl node list",
            "ssctl node get",
            "ssctl slurm squeue",
            "ssctl slurm sinfo",
            "ssctl slurm sacct",
            "ssctl slurm sshare",
            "ssctl slurm sstat",
            "ssctl slurm seff");
    private static final Set<String> MUTATING =
            Set.of("ssctl slurm sbatch", "ssctl slurm scancel", "ssctl slurm scontrol");

    private ResidentCommands() {}

    static boolean includes(String command) {
        return isReadOnly(command) || MUTATING.contains(command) || staysAttached(command);
    }

    /** Whether the command runs for as long as a job does. */
    static boolean staysAttached(String command) {
        return command.equals("ssctl slurm srun");
    }

    static boolean isReadOnly(String command) {
        return READ_ONLY.contains(command);
    }
}
