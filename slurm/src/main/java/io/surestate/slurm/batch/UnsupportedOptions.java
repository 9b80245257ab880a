package io.surestate.slurm.batch;

import io.surestate.command.input.Submitter;
import io.surestate.command.script.CpuFrequencies;
import io.surestate.command.script.Gres;
import io.surestate.slurm.options.OptionSyntax;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks the options of sbatch and srun that have no counterpart. Those that only tune or account for a job are ignored with a
 * warning. Those without which it would compute something else are refused.
 */
final class UnsupportedOptions {
    private static final String IGNORED = """
    account|A= partition|p= qos|q= reservation= clusters|cluster|M= cluster-constraint= wckey= mcs-label=
    hint= mem-bind= cpu-freq= gpu-freq= gres-flags=
    sockets-per-node= cores-per-socket= threads-per-core= extra-node-info|B= ntasks-per-core= ntasks-per-socket=
    core-spec|S= thread-spec= oversubscribe|share|s contiguous spread-job|spread switches=
    consolidate-segments spread-segments network= prefer= tmp= no-kill|k? reboot delay-boot= power= profile=
    acctg-freq= extra= oom-kill-step?
    """;
    static final String IGNORED_BY_SBATCH = IGNORED + "get-user-env? batch= stepmgr ";
    static final String IGNORED_BY_SRUN = IGNORED + "cpu-bind|cpu_bind= accel-bind= slurmd-debug= threads|T= ";

    private static final String REFUSED = """
    container= container-id= container-unshare= uid= gid= bb= bbf=
    gpus-per-socket= tres-bind= x11?
    """;
    static final String REFUSED_BY_SBATCH = REFUSED + "export-file= ";
    static final String REFUSED_BY_SRUN = REFUSED + "prolog= epilog= bcast? ";

    /** This maps a part of a refused option's name to the advice for it. */
    private static final Map<String, String> ADVICE = Map.of(
            "container", "use --container-image, --container-mounts and --container-workdir",
            "gpus-per-socket", "use --gpus-per-node",
            "tres-bind", "use --gpus-per-task",
            "export-file", "use --export",
            "log", "run it before or after srun, or use --task-prolog and --task-epilog",
            "bcast", "put the program on a shared file system");
    /** Slurm derives the number of tasks from these if nothing else gives it. */
    private static final List<String> TASKS_BY_SOCKET =
            List.of("sockets-per-node", "cores-per-socket", "extra-node-info", "ntasks-per-socket");

    private UnsupportedOptions() {}

    static void check(SlurmOptions options, String ignored, String refused, Submitter submitter) {
        options.names().stream()
                .filter(new OptionSyntax(refused)::declares)
                .forEach(name -> options.refuse(name, advice(name)));
        new ContainerOptions(options, submitter).check();
        if (Stream.of("ntasks", "ntasks-per-node", "ntasks-per-gpu").noneMatch(options::has)) {
            TASKS_BY_SOCKET.forEach(name -> options.refuse(name, "only with --ntasks or --ntasks-per-node"));
        }
        if (Distribution.of(options).bindsCpus()) {
            submitter.warn("tasks are not bound to CPUs, ignored: what follows the colon in --distribution");
        }
        boolean nearest = options.list("gpu-bind").contains("closest");
        if (!nearest
                && options.get("gpu-bind")
                        .filter(text -> !text.matches("(verbose,)?none")
                                && Gres.boundPerTask(text).isEmpty())
                        .isPresent()) {
            options.refuse("gpu-bind", "none, per_task:N or single:1");
        }
        OptionSyntax harmless = new OptionSyntax(ignored);
        List<String> names = options.names().stream()
                // What these mean shows only with the cluster.
                .filter(name -> !name.matches("partition|qos|account|tmp"))
                // Slurm too shares no CPUs unless the partition allows it.
                .filter(name -> !name.equals("oversubscribe"))
                .filter(name -> harmless.declares(name) || (nearest && name.equals("gpu-bind")))
                .filter(name -> !name.equals("cpu-freq")
                        || options.get(name).flatMap(CpuFrequencies::ofSlurm).isEmpty())
                .toList();
        if (!names.isEmpty()) {
            submitter.warn("no counterpart in Surestate, ignored: --" + String.join(", --", names));
        }
    }

    private static String advice(String name) {
        return "none, since it has no counterpart and the result depends on it"
                + ADVICE.entrySet().stream()
                        .filter(entry -> name.contains(entry.getKey()))
                        .findFirst()
                        .map(entry -> "; " + entry.getValue())
                        .orElse("");
    }
}
