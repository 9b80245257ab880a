package io.surestate.slurm.commands;

import io.surestate.api.Names;
import io.surestate.api.v1.TaskUsage;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.format.Tres;
import io.surestate.slurm.job.JobRecord;
import io.surestate.slurm.job.MeasuredJob;
import io.surestate.slurm.job.TresUsage;
import io.surestate.slurm.options.SeffOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** Compares what a job used with what it held. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {"Compare the CPU time, memory and GPUs that a job used with what it held."},
        footer = {"", "Examples:", "  ssctl slurm seff 17"})
final class Seff extends SlurmCommand {

    Seff(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of();
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SeffOption.SYNTAX.parse(words);
        if (options.operands().size() != 1) {
            throw Values.bad("job", String.join(" ", options.operands()), "one job id");
        }
        try (Session session = connection.open()) {
            List<MeasuredJob> jobs =
                    MeasuredJob.find(session, new ClusterQueries(session, context), options.operands());
            context.out().print(jobs.stream().map(job -> report(job, session)).collect(Collectors.joining("\n")));
        }
        return ExitCode.DONE;
    }

    private String report(MeasuredJob job, Session session) {
        JobRecord record = job.record();
        Tres held = record.allocated();
        long now = context.time().millis();
        long elapsed = record.withClockStepsSoFar(session, now).elapsedMillis(now);
        List<String> lines = new ArrayList<>(List.of(
                "Job ID: " + record.id(),
                "Cluster: " + record.cluster().clusterName(),
                "User/Group: " + record.user() + "/" + record.job().getTenant(),
                "State: " + record.state()
                        + (record.state().isFinal()
                                ? " (exit code " + record.exitCode().replace(":0", "") + ")"
                                : ""),
                "Nodes: " + record.nodeCount(),
                "Cores per node: " + Values.divideUp(held.cpus(), (int) record.nodeCount())));
        if (job.tasks().isEmpty()) {
            lines.add("Efficiency not available: the job has not been measured.");
        } else {
            long used = job.each(TaskUsage::getCpuMillis).getSum();
            long offered = elapsed * held.cpus();
            lines.add("CPU Utilized: " + SlurmText.duration(used));
            lines.add("CPU Efficiency: " + percent(used, offered) + " of " + SlurmText.duration(offered)
                    + " core-walltime");
            lines.add("Job Wall-clock time: " + SlurmText.duration(elapsed));
        }
        if (job.memoryPeaks().getCount() > 0) {
            long peak = job.memoryPeaks().getSum();
            lines.add("Memory Utilized: " + size(peak));
            lines.add("Memory Efficiency: " + percent(peak, held.memoryBytes()) + " of " + size(held.memoryBytes()));
        }
        if (held.gpus() > 0) {
            lines.addAll(gpus(TresUsage.of(record, job.tasks()), held.gpus()));
        }
        return lines.stream().map(Names::printable).collect(Collectors.joining("\n", "", "\n"));
    }

    /** The efficiency is that of the time in which the use of the GPUs was known. */
    private static List<String> gpus(List<TresUsage.Used> tasks, long gpus) {
        List<TresUsage.Used> measured =
                tasks.stream().filter(TresUsage.Used::hasGpuUse).toList();
        if (measured.isEmpty()) {
            return List.of("GPUs: " + gpus, "GPU Efficiency not available: their use has not been measured.");
        }
        ToLongFunction<TresUsage.Used> known =
                task -> task.gpus() * task.usage().getDeviceMeasuredMillis();
        long used = measured.stream()
                .mapToLong(task -> known.applyAsLong(task) * task.usage().getDeviceUseMilli() / 1_000)
                .sum();
        long offered = measured.stream().mapToLong(known).sum();
        long peak = measured.stream()
                .mapToLong(task -> task.usage().getDeviceMemoryPeakBytes())
                .max()
                .orElse(0);
        return List.of(
                "GPUs: " + gpus,
                "GPU Utilized: " + SlurmText.duration(used),
                "GPU Efficiency: " + percent(used, offered) + " of " + SlurmText.duration(offered)
                        + " measured GPU-walltime",
                "GPU Memory Utilized: " + size(peak) + " on the fullest GPU");
    }

    private static String percent(long part, long whole) {
        return String.format(Locale.ROOT, "%.2f%%", whole == 0 ? 0 : 100.0 * part / whole);
    }

    private static String size(long bytes) {
        double mebibytes = (double) bytes / Values.MEBIBYTE;
        return mebibytes < 1_024
                ? String.format(Locale.ROOT, "%.2f MB", mebibytes)
                : String.format(Locale.ROOT, "%.2f GB", mebibytes / 1_024);
    }
}
