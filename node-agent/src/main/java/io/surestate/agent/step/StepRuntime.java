package io.surestate.agent.step;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.surestate.agent.host.Scripts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Installs the programs that sbatch jobs run in their tasks. Each version has a directory of its own, so that a running
 * job keeps the one with which it started. Stateless.
 */
public final class StepRuntime {
    /** An agent up to 0.6.0, after a downgrade, deletes what begins with {@code step-}. */
    static final String PREFIX = "runtime-";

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
        Path directory = scripts.toAbsolutePath().resolve(PREFIX + modules.version());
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

    /** Returns a task's PATH with this version. A job that another has submitted inherits directories of that one's version. */
    public static String addToPath(String path, Path version) {
        String scripts = String.valueOf(version.getParent());
        String inherited = "(?<![^:])(?:" + Pattern.quote(scripts) + "|[^:]*/lib/" + PREFIX
                + "[-0-9a-f]{36})(?=(?:/slurm)?(?::|$))";
        return path.replaceAll(inherited, Matcher.quoteReplacement(version.toString())) + ":" + version + ":" + scripts;
    }
}
