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
        for (String script : List.of(
                "surestate-batch",
                "surestate-step",
                "surestate-interactive",
                "surestate-common.pl",
                "surestate-pmi.pl",
                DISPATCHER)) {
            Scripts.makeExecutable(Scripts.install(BatchScripts.class, script, directory));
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
