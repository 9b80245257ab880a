package io.surestate.cli.slurm.step;

import io.surestate.cli.CliException;
import io.surestate.cli.slurm.batch.ExportedEnvironment;
import io.surestate.cli.slurm.batch.SingletonGuard;
import io.surestate.cli.slurm.batch.SlurmOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A step that Open MPI's mpirun starts. That has one input, output and environment for all ranks. */
record OpenMpiLaunch(List<StepPart> parts, List<Slots.Share> shares, int number) {
    private static final String REASON = ", because mpirun starts this program";
    /** Gives a rank the variables that differ among srun's tasks. {@code $0} has a NAME=ADDRESS for each node. */
    private static final String RANK = """
            export SLURM_PROCID=$OMPI_COMM_WORLD_RANK SLURM_LOCALID=$OMPI_COMM_WORLD_LOCAL_RANK; n=0; \
            for host in $0; do \
            [ "${host%%=*}" != "$SURESTATE_NODE" ] || export SLURM_NODEID=$n SLURMD_NODENAME="${host#*=}"; n=$((n + 1)); \
            done; exec env "$@\"""";

    /** Refuses the options that mpirun cannot follow. */
    void check(List<JobAllocation> components, Consumer<String> warnings) {
        for (StepPart part : parts) {
            SlurmOptions options = part.options();
            StepPlan plan = new StepPlan(part, shares, number);
            for (String stream : List.of("input", "output", "error")) {
                if (!plan.isShared(stream)
                        && !(stream.equals("input") && options.list(stream).contains("0"))) {
                    options.refuse(stream, "one file for all tasks" + REASON);
                }
            }
            if (!ExportedEnvironment.exportsAll(options.list("export"))) {
                options.refuse("export", "ALL, with or without more variables" + REASON);
            }
            if (plan.bindsGpus()
                    && part.request().gpusPerTask() > 0
                    && part.request().tasks().get(0) > 1) {
                options.refuse("gpus-per-task", "with --gpu-bind=none" + REASON);
                options.refuse("gpu-bind", "none" + REASON);
                warnings.accept("each task sees all GPUs of its node" + REASON);
            }
        }
        Stream.of("label", "wait", "propagate")
                .filter(parts.get(0).options()::has)
                .forEach(name -> warnings.accept("--" + name + " is ignored" + REASON));
        // Its one daemon on a node runs within the first component there.
        Map<String, JobAllocation.Host> first = new HashMap<>();
        components.forEach(component -> component.hosts().forEach(host -> first.putIfAbsent(host.name(), host)));
        for (Slots.Share share : shares) {
            if (!share.host().equals(first.get(share.host().name()))) {
                throw CliException.refused("srun: components share the node "
                        + share.host().name() + " (expected: different nodes, as with --exclusive" + REASON + ")");
            }
        }
    }

    /** Writes the step's host file into {@code directory}. */
    ProcessBuilder command(String launcher, Path directory) throws IOException {
        ProcessBuilder mpirun = new ProcessBuilder(launcher).inheritIO();
        int node = 0;
        for (StepPart part : parts) {
            if (node > 0) {
                mpirun.command().add(":");
            }
            mpirun.command().addAll(application(part, node));
            node += part.request().tasks().size();
        }
        String hosts = Files.write(
                        directory.resolve("hostfile"),
                        shares.stream()
                                .map(share -> share.host().name() + " slots=" + share.tasks())
                                .toList())
                .toString();
        Map<String, String> environment = mpirun.environment();
        environment.keySet().removeAll(StepPlan.PMI_VARIABLES);
        StepPart first = parts.get(0);
        environment.putAll(ExportedEnvironment.named(
                first.options().list("export"), first.job().environment()));
        environment.put("OMPI_MCA_orte_default_hostfile", hosts);
        environment.put("PRTE_MCA_prte_default_hostfile", hosts);
        // Unlike srun, it would refuse root, and confine each rank's threads to one core.
        environment.put("OMPI_ALLOW_RUN_AS_ROOT", "1");
        environment.put("OMPI_ALLOW_RUN_AS_ROOT_CONFIRM", "1");
        environment.putIfAbsent("OMPI_MCA_hwloc_base_binding_policy", "none");
        StepPlan plan = new StepPlan(first, shares, number);
        plan.sharedFile("input").ifPresent(file -> mpirun.redirectInput(file.toFile()));
        plan.sharedFile("output")
                .ifPresent(file -> mpirun.redirectOutput(ProcessBuilder.Redirect.appendTo(file.toFile())));
        plan.sharedFile("error")
                .ifPresent(file -> mpirun.redirectError(ProcessBuilder.Redirect.appendTo(file.toFile())));
        return mpirun.directory(plan.directory().toFile());
    }

    private List<String> application(StepPart part, int firstNode) {
        int tasks = part.request().tasks().stream().mapToInt(Integer::intValue).sum();
        String nodes = shares.stream()
                .map(share -> share.host().name() + "=" + share.host().address())
                .collect(Collectors.joining(" "));
        List<String> words = new ArrayList<>(List.of("-n", Integer.toString(tasks), "sh", "-c", RANK, nodes));
        // A program that uses MPICH after all fails on it, instead of running alone.
        words.add("PMI_FD=" + SingletonGuard.NO_PMI_SOCKET);
        // The daemons on other nodes are started without Slurm's variables.
        new TreeMap<>(new StepPlan(part, shares, number).environment(firstNode)).forEach((name, value) -> {
            if (name.matches("SLURM_(?!PROCID|LOCALID|NODEID|GTIDS|TASK_PID|[CG]PUS_ON_NODE|BASH_FUNC_)\\w+")) {
                words.add(name + "=" + value);
            }
        });
        words.addAll(part.options().operands());
        return words;
    }
}
