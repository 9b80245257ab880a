package io.surestate.agent.step;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.Scripts;
import io.surestate.api.BatchSupervisor;
import io.surestate.api.StepProtocol;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Installs the programs that sbatch jobs run in their tasks. Running jobs may start one at any time, so each version of
 * their modules has a directory of its own, and a link names the current one. Stateless.
 */
public final class StepRuntime {
    private static final String LINK = "step";
    private static final String DISPATCHER = "surestate-slurm";
    private static final List<String> PROGRAMS = List.of(
            StepProtocol.STEP_PROGRAM,
            StepProtocol.CONTAINER_PROGRAM,
            StepProtocol.INTERACTIVE_PROGRAM,
            StepProtocol.JOIN_PROGRAM,
            StepProtocol.CONTROL_PROGRAM,
            BatchSupervisor.PROGRAM,
            DISPATCHER);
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

    /** Slurm's commands go into the subdirectory {@code slurm}, which only sbatch jobs have on their PATH. */
    public static void install(Path directory) throws IOException {
        install(directory, StepModules.shipped());
    }

    static void install(Path directory, StepModules modules) throws IOException {
        Path version = Path.of(LINK + "-" + modules.version());
        write(directory.resolve(version), modules);
        activate(directory, version);
        for (String program : PROGRAMS) {
            Scripts.makeExecutable(Scripts.install(StepRuntime.class, program, directory));
        }
        Optional<byte[]> park = ParkProgram.of(System.getProperty("os.arch"));
        if (park.isPresent()) {
            DurableFiles.replace(directory.resolve(ParkProgram.NAME), park.get());
            Scripts.makeExecutable(directory.resolve(ParkProgram.NAME));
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

    /** The previous version stays, because a program that has just started may still load modules from it. */
    private static void activate(Path directory, Path version) throws IOException {
        Path link = directory.resolve(LINK);
        Path previous = Files.isSymbolicLink(link) ? Files.readSymbolicLink(link) : link;
        if (previous.equals(version)) {
            return;
        }
        Path fresh = directory.resolve(LINK + ".tmp");
        Files.deleteIfExists(fresh);
        Files.move(Files.createSymbolicLink(fresh, version), link, StandardCopyOption.ATOMIC_MOVE);
        try (DirectoryStream<Path> versions = Files.newDirectoryStream(directory, LINK + "-*")) {
            for (Path other : versions) {
                if (!other.endsWith(version) && !other.endsWith(previous)) {
                    DurableFiles.removeTree(other);
                }
            }
        }
    }
}
