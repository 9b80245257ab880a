package io.surestate.slurm.batch;

import io.surestate.api.slurm.ContainerScript;
import io.surestate.api.v1.DeviceSharing;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.input.ContainerValues;
import io.surestate.command.input.Submitter;
import io.surestate.command.script.Script;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives the tasks of a job of sbatch or srun an image, where {@link ContainerOptions#fitTask}. A container has none of the
 * programs that start steps, so it holds one script, or one task of an srun whose nodes cannot start steps in containers.
 */
public record ContainerJob(SlurmOptions options, Submitter submitter) {

    /** These variables describe the submitter's machine. */
    private static final Set<String> NOT_EXPORTED = Set.of("HOME", "PATH", "TMPDIR", "SLURM_TASKS_PER_NODE");

    /** Returns the command that runs a batch script in a container, which lacks the script's file. */
    static List<String> scriptCommand(SlurmOptions options, int nodes, Script script, List<String> arguments) {
        if (nodes > 1) {
            options.refuse(
                    JobOption.CONTAINER_IMAGE,
                    "one node, as there is no srun in a container; give it to srun in the script for more");
        }
        List<String> command = new ArrayList<>(List.of(
                "/bin/sh", "-c", ContainerScript.STORE_AND_RUN, script.text(), String.join(" ", script.interpreter())));
        command.addAll(arguments);
        return command;
    }

    /** The script runs in one container. */
    void applyToScript(TaskGroup.Builder group, Script script, List<String> arguments) {
        apply(group, scriptCommand(options, group.getCount(), script, arguments));
    }

    /** Each of srun's tasks runs the command in a container of its own, with an equal part of its node's share. */
    void applyToTasks(TaskGroup.Builder group, int tasks, List<String> command) {
        int perNode = tasks / group.getCount();
        Resources.Builder resources = group.getResourcesBuilder();
        boolean even = tasks % group.getCount() == 0
                && resources.getDevicesList().stream().allMatch(device -> device.getCount() % perNode == 0);
        if (!even || (perNode > 1 && group.getExclusive())) {
            options.refuse(
                    JobOption.CONTAINER_IMAGE,
                    "as many tasks on each node, as many GPUs for each task, and one task per node with --exclusive");
        }
        resources
                .setCpuMillicores(resources.getCpuMillicores() / perNode)
                .setMemoryBytes(resources.getMemoryBytes() / perNode);
        resources.getDevicesBuilderList().forEach(device -> device.setCount(device.getCount() / perNode));
        resources.getCountablesBuilderList().forEach(one -> one.setAmount((one.getAmount() + perNode - 1) / perNode));
        if (perNode > 1) {
            // Slurm shows each task all GPUs of its node, unless they are requested per task.
            boolean all = !options.has(JobOption.GPUS_PER_TASK)
                    && resources.getDevicesList().stream()
                            .allMatch(device -> device.getPartition().isEmpty());
            group.setDeviceSharing(all ? DeviceSharing.DEVICE_SHARING_ALL : DeviceSharing.DEVICE_SHARING_PEER);
            group.getTopologyBuilder().setSpread("node").setMaxPerDomain(perNode);
            group.getTopologyBuilder().setSliceTasks(group.getTopology().getSliceTasks() * perNode);
        }
        if (tasks > 1
                && !options.has(JobOption.PTY.ifDeclared())
                && !options.get(JobOption.MPI.ifDeclared()).orElse("").equalsIgnoreCase("none")) {
            // Containers have no PMI server.
            Map<String, String> guard = SingletonGuard.variables(0);
            group.getEnvList().forEach(exported -> guard.remove(exported.getName()));
            guard.forEach((name, value) -> group.addEnvBuilder().setName(name).setValue(value));
            if (options.has(JobOption.MPI.ifDeclared())) {
                submitter.warn("--mpi: tasks in containers cannot use MPI, and fail in MPI_Init");
            }
        }
        apply(group.setCount(tasks).setLeader(false), command);
    }

    private void apply(TaskGroup.Builder group, List<String> command) {
        Stream.of(JobOption.INPUT, JobOption.SIGNAL)
                .forEach(option -> options.refuse(option, "none with --" + JobOption.CONTAINER_IMAGE));
        List<EnvVar> env = group.getEnvList().stream()
                .filter(variable -> !NOT_EXPORTED.contains(variable.getName()))
                .toList();
        group.clearCommand()
                .addAllCommand(command)
                .clearEnv()
                .addAllEnv(env)
                .setImage(ContainerValues.image(
                        "--" + JobOption.CONTAINER_IMAGE,
                        options.get(JobOption.CONTAINER_IMAGE).orElseThrow(),
                        submitter))
                .setPreferImageEnv(true)
                .setImageEntrypoint(options.has(JobOption.CONTAINER_ENTRYPOINT))
                .setImageWorkingDir(true);
        // --chdir names a directory of the nodes, in which the output files lie.
        if (!group.getWorkingDir().isEmpty()) {
            group.setSubmitDir(group.getWorkingDir());
        }
        group.setWorkingDir(options.get(JobOption.CONTAINER_WORKDIR).orElse(""));
        options.list(JobOption.CONTAINER_MOUNTS)
                .forEach(text -> group.addMounts(ContainerValues.mount("--container-mounts", text, submitter)));
        String home = submitter.environment().get("HOME");
        if (options.has(JobOption.CONTAINER_MOUNT_HOME) && home != null) {
            group.addMountsBuilder().setSource(home);
            group.addEnvBuilder().setName("HOME").setValue(home);
        }
    }
}
