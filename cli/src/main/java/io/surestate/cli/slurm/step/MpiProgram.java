package io.surestate.cli.slurm.step;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts MPI programs through mpirun. Without a PMI server, each task of srun would run alone as rank 0. */
final class MpiProgram {
    /** The names of a program's libraries are near its start. */
    private static final int HEAD_BYTES = 4 << 20;

    private static final Pattern LIBRARY = Pattern.compile("\0libmpi\\w*\\.so");

    private MpiProgram() {}

    /** Whether the program is an executable that is linked against an MPI library. */
    static boolean isLinked(String program, String path, Path directory) throws IOException {
        Optional<Path> file = Stream.of((program.contains("/") ? "" : path).split(":", -1))
                .map(entry -> directory.resolve(entry).resolve(program))
                .filter(candidate -> Files.isRegularFile(candidate) && Files.isReadable(candidate))
                .findFirst();
        if (file.isEmpty()) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file.get())) {
            String head = new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1);
            return head.startsWith("ELF", 1) && LIBRARY.matcher(head).find();
        }
    }

    /** Writes the step's host files into {@code directory}. */
    static ProcessBuilder mpirun(List<String> command, List<Slots.Share> shares, Path directory) throws IOException {
        ProcessBuilder mpirun = new ProcessBuilder(
                "mpirun",
                "-n",
                Integer.toString(shares.stream().mapToInt(Slots.Share::tasks).sum()));
        mpirun.command().addAll(command);
        String openMpi = hostFile(directory.resolve("hostfile"), " slots=", shares);
        mpirun.environment()
                .putAll(Map.of(
                        "OMPI_MCA_orte_default_hostfile",
                        openMpi,
                        "PRTE_MCA_prte_default_hostfile",
                        openMpi,
                        "HYDRA_HOST_FILE",
                        hostFile(directory.resolve("hostfile.hydra"), ":", shares)));
        // Open MPI would confine each rank's threads to one core.
        mpirun.environment().putIfAbsent("OMPI_MCA_hwloc_base_binding_policy", "none");
        return mpirun;
    }

    private static String hostFile(Path file, String separator, List<Slots.Share> shares) throws IOException {
        return Files.write(
                        file,
                        shares.stream()
                                .map(share -> share.host().name() + separator + share.tasks())
                                .toList())
                .toString();
    }
}
