package io.surestate.cli.slurm;

import io.surestate.api.HostRanges;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskUsage;
import io.surestate.cli.CliContext;
import io.surestate.cli.CliException;
import io.surestate.cli.ExitCode;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.slurm.batch.ClusterQueries;
import io.surestate.cli.slurm.batch.OptionSyntax;
import io.surestate.cli.slurm.batch.SlurmOptions;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Shows what running jobs have used, as one step each. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {"Show what running jobs have used so far.", "Options: -j, -a, -n, -p, -P, -o."},
        footer = {"", "Examples:", "  ssctl slurm sstat -j 17 -o JobID,MaxRSS,AveCPU"})
final class Sstat extends SlurmCommand {
    private static final OptionSyntax SYNTAX =
            new OptionSyntax("jobs|j+ allsteps|a noheader|n parsable|p parsable2|P format|fields|o+ noconvert");
    private static final String DEFAULT = "JobID,MaxRSS,MaxRSSNode,AveRSS,MinCPU,AveCPU,NTasks,ConsumedEnergy";

    Sstat(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SYNTAX.parse(words);
        List<String> ids = JobSelection.ids(Stream.concat(options.get("jobs").stream(), options.operands().stream())
                .toList());
        if (ids.isEmpty()) {
            throw CliException.usage("job: missing (expected: -j with job ids)");
        }
        AccountingTable<MeasuredJob> table =
                new AccountingTable<>(columns(), options.get("format").orElse(DEFAULT), options);
        try (Session session = connection.open()) {
            List<MeasuredJob> running = MeasuredJob.find(session, new ClusterQueries(session, context), ids).stream()
                    .filter(job -> job.record().state() == SlurmState.RUNNING)
                    .toList();
            table.print(running, context.out());
            if (running.isEmpty()) {
                context.err().println("sstat: no steps running for job " + String.join(",", ids));
            }
        }
        return ExitCode.DONE;
    }

    private static Columns<MeasuredJob> columns() {
        Columns<MeasuredJob> columns = new Columns<>();
        columns.add("JobID", "JOBID", -12, job -> job.record().id() + ".batch");
        columns.add("NodeList", "", 20, job -> HostRanges.of(job.record().nodes()));
        columns.add("NTasks", "", 8, job -> job.record().total(task -> 1));
        columns.add("MaxRSS", "", job -> ifMeasured(job.memoryPeaks(), peaks -> (peaks.getMax() >> 10) + "K"));
        columns.add("AveRSS", "", job -> ifMeasured(job.memoryPeaks(), peaks -> (mean(peaks) >> 10) + "K"));
        columns.add(
                "MaxRSSNode",
                "",
                job -> job.tasks().stream()
                        .max(Comparator.comparingLong(task -> task.getUsage().getMemoryPeakBytes()))
                        .map(Task::getNode)
                        .orElse(""));
        columns.add(
                "MinCPU",
                "",
                job -> ifMeasured(job.each(TaskUsage::getCpuMillis), times -> SlurmText.duration(times.getMin())));
        columns.add(
                "AveCPU",
                "",
                job -> ifMeasured(job.each(TaskUsage::getCpuMillis), times -> SlurmText.duration(mean(times))));
        columns.add("ConsumedEnergy ConsumedEnergyRaw", "", 14, job -> {
            long joules = job.each(usage -> usage.getEnergyJoules() + usage.getCpuEnergyJoules())
                    .getSum();
            return joules == 0 ? "" : Long.toString(joules);
        });
        columns.add(
                "MaxVMSize AveVMSize MaxPages AvePages MaxDiskRead MaxDiskWrite AveDiskRead AveDiskWrite AveCPUFreq",
                "",
                job -> "");
        return columns;
    }

    private static String ifMeasured(LongSummaryStatistics amounts, Function<LongSummaryStatistics, String> text) {
        return amounts.getCount() == 0 ? "" : text.apply(amounts);
    }

    private static long mean(LongSummaryStatistics amounts) {
        return amounts.getSum() / amounts.getCount();
    }
}
