package io.surestate.agent.batch;

import io.surestate.agent.host.Tools;
import io.surestate.agent.oci.ContainerSpec;
import io.surestate.agent.oci.SeccompPrograms;
import io.surestate.api.task.DataSets;
import io.surestate.api.task.TaskPaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Has the fields that give the ranks in a step's container their variables, confinement and local directories. Stateless. */
final class ContainerStepFields {
    /** An image cannot replace these variables, nor those of device plug-ins. */
    private static final String RESERVED =
            "(?:SLURMD?|SURESTATE|CUDA_MPS)_.*|PMI_(?:FD|RANK|SIZE)|PMIX_NAMESPACE|.*_VISIBLE_DEVICES";

    /** These make mpirun start daemons with a program that is not in the image. */
    private static final String HOST_LAUNCHER =
            "(?:OMPI|PRTE)_MCA_(?:plm(?:_[rs]sh_agent)?|[op]rte_default_hostfile)|HYDRA_(?:LAUNCHER(?:_EXEC)?|HOST_FILE|ENV)";

    /** These rules apply before the image's variables. {@code Step::Container::Entry} describes their form. */
    private static final List<String> BASE = List.of(
            "unset " + whole(HOST_LAUNCHER),
            "set PATH " + Tools.PATH,
            "set OMPI_MCA_plm ^slurm",
            "set PRTE_MCA_plm ^slurm");

    /** With pyxis, images that have PyTorch get its variables. */
    private static final List<String> PYTORCH = List.of(
            "set RANK $SLURM_PROCID",
            "set LOCAL_RANK $SLURM_LOCALID",
            "default WORLD_SIZE $SLURM_STEP_NUM_TASKS",
            "default MASTER_ADDR $first_host");

    /** Each task of an srun outside a job gets those and these, as other tasks do. */
    private static final List<String> OWN_JOB = List.of(
            "set SURESTATE_INDEX $SLURM_PROCID",
            "set JOB_COMPLETION_INDEX $SLURM_PROCID",
            "set SURESTATE_COUNT $SLURM_STEP_NUM_TASKS",
            "default LOCAL_WORLD_SIZE $local_tasks",
            "default GROUP_WORLD_SIZE $SLURM_STEP_NUM_NODES",
            "default NODE_RANK $SLURM_NODEID",
            "default GROUP_RANK $SLURM_NODEID",
            "default SLURM_CPUS_PER_TASK 1",
            "default SLURM_NTASKS_PER_NODE $even_tasks");

    private ContainerStepFields() {}

    /** @param environment is that of the task */
    static List<String> of(Map<String, String> environment) {
        String reserved = RESERVED + "|" + environment.getOrDefault("SURESTATE_PLUGIN_VARIABLES", "");
        List<String> fields = new ArrayList<>(confinement());
        environment.forEach((name, path) -> {
            if (name.equals(TaskPaths.STORAGE_VARIABLE)
                    || name.equals(TaskPaths.SETUP_VARIABLE)
                    || name.startsWith(DataSets.VARIABLE_PREFIX)) {
                fields.addAll(List.of(
                        "source " + path,
                        "target " + path,
                        name.equals(TaskPaths.STORAGE_VARIABLE) ? "flags " : "flags ro"));
            }
        });
        fields.add("reserved-names " + whole(reserved));
        // The profile and the entry point see only these of the step's variables, and those of --container-env.
        fields.add("set-up-names " + whole(reserved + "|HOME|USER|LOGNAME|TERM"));
        BASE.forEach(rule -> fields.addAll(List.of("step-base " + rule, "own-job-base " + rule)));
        fields.add("step-base unset " + whole("LANG|LANGUAGE|LC_ALL"));
        Stream.concat(PYTORCH.stream(), fromTask("MASTER_PORT", environment))
                .forEach(rule -> fields.addAll(List.of("pytorch-rank " + rule, "own-job-rank " + rule)));
        fields.add("pytorch-rank default OMP_NUM_THREADS $shares_nodes");
        Stream.concat(OWN_JOB.stream(), fromTask("JAX_COORDINATOR_ADDRESS", environment))
                .forEach(rule -> fields.add("own-job-rank " + rule));
        return fields;
    }

    private static Stream<String> fromTask(String name, Map<String, String> environment) {
        return Stream.ofNullable(environment.get(name)).map(value -> "default " + name + " " + value);
    }

    private static String whole(String names) {
        return "\\A(?:" + names + ")\\z";
    }

    /** As in a task's container, what changes the host is read-only, and what exposes it is empty. */
    private static List<String> confinement() {
        List<String> fields = new ArrayList<>(List.of(
                "id-filter " + SeccompPrograms.fakingIds(),
                "confining-filter " + SeccompPrograms.confining(),
                "capabilities "
                        + ContainerSpec.CAPABILITIES.values().stream()
                                .mapToLong(number -> 1L << number)
                                .sum(),
                "mask /sys /sys ro"));
        ContainerSpec.UNCHANGED.forEach(path -> fields.add("mask " + path + " " + path + " ro"));
        ContainerSpec.HIDDEN.forEach(path -> fields.add(
                Files.isDirectory(Path.of(path)) ? "mask tmpfs " + path + " ro" : "mask /dev/null " + path + " "));
        return fields;
    }
}
