package io.surestate.agent.step;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.surestate.agent.batch.RuntimePath;
import io.surestate.agent.host.Scripts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Installs the programs that sbatch jobs run in their tasks. Each version has a directory of its own, so that a running
 * job keeps the one with which it started. Stateless.
 */
public final class StepRuntime {

    private static final List<String> COMMANDS = List.of(
            "sacct",
            "sacctmgr",
            "salloc",
            "sbatch",
            "scancel",
            "scontrol",
            "sdiag",
            "seff",
            "sinfo",
            "squeue",
            "srun",
            "sreport",
            "sshare",
            "sstat");

    private StepRuntime() {}

    /**
     * Installs this agent's version below {@code scripts}, and returns its directory. Slurm's commands go into the subdirectory
     * {@code slurm} of that, which only sbatch jobs have on their PATH.
     */
    public static Path install(Path scripts) throws IOException {
        return install(scripts, StepModules.shipped());
    }

    static Path install(Path scripts, StepModules modules) throws IOException {
        Path directory = scripts.toAbsolutePath().resolve(RuntimePath.PREFIX + modules.version());
        write(directory, modules);

        // Containers of steps mount something on these, each in a mount namespace of its own.
        for (String mountPoint : List.of("mounts", "mounts/agent", "mounts/container")) {
            Scripts.makeExecutable(Files.createDirectories(scripts.resolve(mountPoint)));
        }
        Path links = Files.createDirectories(directory.resolve("slurm"));
        Scripts.makeExecutable(links);
        for (String command : COMMANDS) {
            if (!Files.isSymbolicLink(links.resolve(command))) {
                Files.createSymbolicLink(links.resolve(command), Path.of("..", StepModules.DISPATCHER));
            }
        }
        return directory;
    }

    /** Nothing is synced: no job survives a power cut, and the agent's next start mends what differs. */
    private static void write(Path root, StepModules modules) throws IOException {
        Scripts.makeExecutable(Files.createDirectories(root));
        for (Map.Entry<String, String> module : modules.texts().entrySet()) {
            Path file = root.resolve(module.getKey());
            byte[] text = module.getValue().getBytes(UTF_8);
            Scripts.makeExecutable(Files.createDirectories(Objects.requireNonNull(file.getParent())));
            if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), text)) {
                Files.write(file, text);
            }
            Scripts.makeExecutable(file);
        }
    }
}
