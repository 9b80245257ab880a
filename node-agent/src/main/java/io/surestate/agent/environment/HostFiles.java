package io.surestate.agent.environment;

import io.surestate.agent.host.DurableFiles;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Gang;
import io.surestate.api.v1.GangNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Files that tell MPI and HCCL where a gang's tasks are, and the variables that tell MPI of the files and of how to reach those nodes without ssh. They lie in the
 * task's working directory because tasks with an image see no other.
 *
 * @param directory of the files
 * @param launcher program that runs a command on another node of the job
 */
public record HostFiles(Path directory, Path launcher) {
    private static final String DIRECTORY = ".surestate";
    private static final String OPEN_MPI = "hostfile";
    private static final String HYDRA = "hostfile.hydra";

    public static HostFiles in(Path work, Path launcher) {
        return new HostFiles(work.resolve(DIRECTORY), launcher);
    }

    /** Removes them, the job's credentials and its batch script from a directory that no task uses any more. */
    public static void remove(Path work) throws IOException {
        boolean foreign = DurableFiles.isForeign(work);
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(work, DIRECTORY + "{,-*}")) {
            for (Path entry : entries) {
                if (foreign) {
                    DurableFiles.removeByDescriptors(entry);
                    continue;
                }
                // An empty directory is removed without reading the mount table. A task may have put a link there.
                if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    Files.deleteIfExists(entry.resolve(OPEN_MPI));
                    Files.deleteIfExists(entry.resolve(HYDRA));
                }
                DurableFiles.removeTree(entry);
            }
        }
    }

    private Path openMpi() {
        return directory.resolve(OPEN_MPI);
    }

    private Path hydra() {
        return directory.resolve(HYDRA);
    }

    public void write(Gang gang) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(
                openMpi(), lines(gang, node -> node.getName() + " slots=" + node.getSlots()), StandardCharsets.UTF_8);
        Files.writeString(hydra(), lines(gang, node -> node.getName() + ":" + node.getSlots()), StandardCharsets.UTF_8);
        Optional<RankTable> table = RankTable.of(gang);
        if (table.isPresent()) {
            Files.writeString(directory.resolve(RankTable.FILE), table.get().json(), StandardCharsets.UTF_8);
        }
    }

    /** The variables that name HCCL's rank table; none if the gang has none. */
    public Map<String, String> rankTableVariables(DesiredTask task) {
        Map<String, String> env = new LinkedHashMap<>();
        RankTable.of(task.getGang()).stream()
                .flatMap(table -> RankTableVariables.names(task, table.ranks()).stream())
                .forEach(name -> env.put(name, directory.resolve(RankTable.FILE).toString()));
        return env;
    }

    private static String lines(Gang gang, Function<GangNode, String> line) {
        return gang.getNodesList().stream().map(node -> line.apply(node) + "\n").collect(Collectors.joining());
    }

    /** One line for each node: its name, {@code slots=} and how many of the gang's tasks it has. */
    public String hostFile() {
        return openMpi().toString();
    }

    /**
     * A path with a space is replaced by the bare name, which tasks find in their PATH. Open MPI splits the value into words (PRRTE,
     * prte_plm_ssh_search), and Hydra puts it unquoted into its proxy's command line, which then hangs (observed with MPICH 5.0).
     */
    private String launcherCommand() {
        return String.valueOf(launcher.toString().contains(" ") ? launcher.getFileName() : launcher);
    }

    /** What OpenMPI 4 and 5 and the Hydra of MPICH look at. Slurm's variables must not lead them to Slurm, which is not there. */
    public Map<String, String> variables() {
        Map<String, String> env = new LinkedHashMap<>();
        env.put("OMPI_MCA_plm", "rsh");
        env.put("OMPI_MCA_plm_rsh_agent", launcherCommand());
        env.put("OMPI_MCA_ras", "^slurm");
        env.put("OMPI_MCA_orte_default_hostfile", openMpi().toString());
        env.put("PRTE_MCA_plm", "ssh");
        env.put("PRTE_MCA_plm_ssh_agent", launcherCommand());
        env.put("PRTE_MCA_ras", "^slurm");
        env.put("PRTE_MCA_prte_default_hostfile", openMpi().toString());
        env.put("HYDRA_RMK", "user");
        env.put("HYDRA_LAUNCHER", "ssh");
        env.put("HYDRA_LAUNCHER_EXEC", launcherCommand());
        // Ranks get the environment of their own task, not that of the task that calls mpirun: devices and token are
        // others.
        env.put("HYDRA_ENV", "none");
        env.put("HYDRA_HOST_FILE", hydra().toString());
        return env;
    }
}
