package io.surestate.agent.launch;

import io.surestate.agent.host.Scripts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Installs the programs that sbatch jobs run in their tasks. */
public final class BatchScripts {
    private static final String DISPATCHER = "surestate-slurm";
    private static final List<String> COMMANDS = List.of(
            "sacct",
            "sacctmgr",
            "salloc",
            "sbatch",
            "scancel",
            "scontrol",
            "seff",
            "sinfo",
            "squeue",
            "srun",
            "sshare",
            "sstat");

    private BatchScripts() {}

    /** Slurm's commands go into the subdirectory {@code slurm}, which only sbatch jobs have on their PATH. */
    public static void install(Path directory) throws IOException {
        // Each comes after those that it loads, as running jobs may start one at any time.
        for (String script : List.of(
                "surestate-common.pl",
                "surestate-pmi.pl",
                "surestate-openmpi.pl",
                "surestate-rootfs.pl",
                "surestate-confine.pl",
                "surestate-container.pl",
                "surestate-container",
                "surestate-batch",
                "surestate-step",
                "surestate-interactive",
                "surestate-srun.pl",
                DISPATCHER)) {
            Scripts.makeExecutable(Scripts.install(BatchScripts.class, script, directory));
        }
        // Containers of steps mount something on these, each in a mount namespace of its own.
        for (String mountPoint : List.of("mounts", "mounts/agent", "mounts/container")) {
            Scripts.makeExecutable(Files.createDirectories(directory.resolve(mountPoint)));
        }
        Path links = Files.createDirectories(directory.resolve("slurm"));
        Scripts.makeExecutable(links);
        for (String command : COMMANDS) {
            if (!Files.isSymbolicLink(links.resolve(command))) {
                Files.createSymbolicLink(links.resolve(command), Path.of("..", DISPATCHER));
            }
        }
    }
}
