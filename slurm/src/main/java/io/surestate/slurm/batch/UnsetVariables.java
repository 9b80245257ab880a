package io.surestate.slurm.batch;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Names the agent's variables that a job of sbatch does not get, because launchers do not expect them under Slurm. Pure. */
final class UnsetVariables {
    /** The agent sets these for tasks, which here are nodes; sbatch sets them only on request, or never. */
    private static final List<String> PER_TASK_VARIABLES = List.of(
            "RANK",
            "WORLD_SIZE",
            "LOCAL_RANK",
            "LOCAL_WORLD_SIZE",
            "NODE_RANK",
            "GROUP_RANK",
            "GROUP_WORLD_SIZE",
            "JAX_LOCAL_DEVICE_IDS",
            "SLURM_NTASKS",
            "SLURM_NPROCS",
            "SLURM_NTASKS_PER_NODE",
            "SLURM_CPUS_PER_TASK",
            "SLURM_STEP_NUM_TASKS",
            "SLURM_STEP_NUM_NODES",
            "SLURM_STEP_NODELIST",
            "SLURM_STEP_TASKS_PER_NODE");
    /**
     * A job gets each of these sets only if it names a member. submitit and DINOv2 refuse to start where MASTER_ADDR is
     * set, and JAX in a step without the job's first node would wait for a coordinator there.
     */
    private static final List<List<String>> ON_MENTION =
            List.of(List.of("MASTER_ADDR", "MASTER_PORT"), List.of("JAX_COORDINATOR_ADDRESS"));

    private UnsetVariables() {}

    /**
     * Lists the names.
     *
     * @param exported names to which the submitter gave a value
     * @param texts the script, its arguments and the items of {@code --export}
     */
    static List<String> of(Set<String> exported, List<String> texts) {
        Stream<String> unmentioned = ON_MENTION.stream()
                .filter(names -> names.stream()
                        .noneMatch(name ->
                                exported.contains(name) || texts.stream().anyMatch(text -> text.contains(name))))
                .flatMap(List::stream);
        return Stream.concat(PER_TASK_VARIABLES.stream().filter(name -> !exported.contains(name)), unmentioned)
                .toList();
    }
}
