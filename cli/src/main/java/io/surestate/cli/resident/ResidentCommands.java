package io.surestate.cli.resident;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The commands that run on behalf of a client. A command may be listed if it gets its files, variables, threads and
 * shutdown hooks only from its {@link io.surestate.cli.Caller}, and tells it before it waits for a job.
 * {@code ssctl-resident.pl} has the same list.
 */
public final class ResidentCommands {
    /** Unless an option such as {@code --wait} makes them stay attached. */
    private static final Set<String> SHORT = Set.of(
            "cancel",
            "get",
            "ps",
            "queue",
            "run",
            "status",
            "usage",
            "whoami",
            "job cancel",
            "job events",
            "job explain",
            "job get",
            "job hold",
            "job list",
            "job release",
            "job requeue",
            "job run",
            "job signal",
            "job submit",
            "job top",
            "job update",
            "node get",
            "node list",
            "slurm sacct",
            "slurm sacctmgr",
            "slurm sbatch",
            "slurm scancel",
            "slurm scontrol",
            "slurm seff",
            "slurm sinfo",
            "slurm squeue",
            "slurm sshare",
            "slurm sstat");

    private static final Set<String> ATTACHED = Set.of("job wait", "slurm srun");

    private ResidentCommands() {}

    /** Without the leading {@code ssctl}. */
    public static Set<String> all() {
        return Stream.concat(SHORT.stream(), ATTACHED.stream()).collect(Collectors.toUnmodifiableSet());
    }

    static boolean isShort(String command) {
        return SHORT.contains(command);
    }

    /** Whether the command runs for as long as a job does. */
    static boolean staysAttached(String command) {
        return ATTACHED.contains(command);
    }
}
