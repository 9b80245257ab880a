package io.surestate.slurm.commands;

import io.surestate.api.HostRanges;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskUsage;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.format.AccountingTable;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.job.MeasuredJob;
import io.surestate.slurm.job.SlurmState;
import io.surestate.slurm.job.TresUsage;
import io.surestate.slurm.job.steps.StepId;
import io.surestate.slurm.job.steps.StepLookup;
import io.surestate.slurm.job.steps.StepRow;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.SstatOption;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Shows what running jobs have used, and their running steps. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {"Show what running jobs have used so far."},
        footer = {"", "Examples:", "  ssctl slurm sstat -j 17 -o JobID,MaxRSS,AveCPU"})
final class Sstat extends SlurmCommand {

    /** These fields of Slurm are empty, so that a format that names them still gives the others. */
    private static final String UNMEASURED =
            "MaxVMSize AveVMSize MaxPages AvePages MaxDiskRead MaxDiskWrite AveDiskRead AveDiskWrite AveCPUFreq"
                    + " MaxVMSizeNode MaxVMSizeTask MaxPagesNode MaxPagesTask MaxDiskReadNode MaxDiskReadTask MaxDiskWriteNode MaxDiskWriteTask"
                    + " MaxRSSTask MinCPUNode MinCPUTask Pids ReqCPUFreq ReqCPUFreqMin ReqCPUFreqMax ReqCPUFreqGov"
                    + " TRESUsageInMaxNode TRESUsageInMaxTask TRESUsageInMinNode TRESUsageInMinTask TRESUsageOutAve TRESUsageOutTot"
                    + " TRESUsageOutMax TRESUsageOutMaxNode TRESUsageOutMaxTask TRESUsageOutMin TRESUsageOutMinNode TRESUsageOutMinTask";

    private static final String DEFAULT = "JobID,MaxRSS,MaxRSSNode,AveRSS,MinCPU,AveCPU,NTasks,ConsumedEnergy";

    /**
     * Describes one line of sstat.
     *
     * @param step is empty on the line of the script, which has the usage of all steps
     */
    private record Line(MeasuredJob job, Optional<StepRow> step) {}

    Sstat(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: " + String.join(", ", SstatOption.SYNTAX.mainOptions()) + ".");
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SstatOption.SYNTAX.parse(words);
        if (options.has(SstatOption.HELPFORMAT)) {
            // Slurm spells one name so, and the case of a field does not matter.
            columns().names().forEach(name -> context.out().println(name.replace("NodeList", "Nodelist")));
            return ExitCode.DONE;
        }
        List<StepId> steps =
                StepId.all(Stream.concat(options.get(SstatOption.JOBS).stream(), options.operands().stream())
                        .toList());
        List<String> ids = steps.stream().map(StepId::job).distinct().toList();
        if (ids.isEmpty()) {
            throw CliException.usage("job: missing (expected: -j with job ids)");
        }
        Columns<StepRow> ofSteps = StepRow.columns(times(), context.time()::millis, true);
        Columns<Line> columns = columns()
                .derive((column, line) -> line.step()
                        .map(step -> ofSteps.has(column.name())
                                ? ofSteps.get(column.name()).value().apply(step)
                                : "")
                        .orElseGet(() -> column.value().apply(line.job())));
        AccountingTable<Line> table =
                new AccountingTable<>(columns, options.get(SstatOption.FORMAT).orElse(DEFAULT), options);
        try (Session session = connection.open()) {
            ClusterQueries cluster = new ClusterQueries(session, context);
            boolean allSteps = options.has(SstatOption.ALLSTEPS);
            if (allSteps || steps.stream().anyMatch(StepId::isNumbered)) {
                StepLookup.prepare(context);
            }
            List<Line> running = MeasuredJob.find(session, cluster, ids).stream()
                    .filter(job -> job.record().state() == SlurmState.RUNNING)
                    .flatMap(job -> lines(job, steps, allSteps, new StepLookup(context, session, cluster)))
                    .toList();
            table.print(running, context.out());
            if (running.isEmpty()) {
                context.err().println("sstat: no steps running for job " + String.join(",", ids));
            }
        }
        return ExitCode.DONE;
    }

    private static Stream<Line> lines(MeasuredJob job, List<StepId> ids, boolean allSteps, StepLookup lookup) {
        boolean whole = ids.stream().anyMatch(id -> id.namesJobOf(job.record()) && !id.isNumbered());
        List<StepRow> steps =
                allSteps || ids.stream().anyMatch(StepId::isNumbered) ? lookup.of(job.record()) : List.of();
        return Stream.concat(
                whole ? Stream.of(new Line(job, Optional.empty())) : Stream.empty(),
                steps.stream()
                        .filter(step -> step.isRunning() && !step.isBatch())
                        .filter(step -> ids.stream().anyMatch(id -> (allSteps || id.isNumbered()) && id.names(step)))
                        .map(step -> new Line(job, Optional.of(step))));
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
        TresUsage.FIELDS.forEach(name ->
                columns.add(name, "", 14, job -> TresUsage.field(name, TresUsage.of(job.record(), job.tasks()))));
        columns.add("ConsumedEnergy ConsumedEnergyRaw", "", 14, job -> {
            long joules = job.each(usage -> usage.getEnergyJoules() + usage.getCpuEnergyJoules())
                    .getSum();
            return joules == 0 ? "" : Long.toString(joules);
        });
        columns.add(UNMEASURED, "", job -> "");
        return columns;
    }

    private static String ifMeasured(LongSummaryStatistics amounts, Function<LongSummaryStatistics, String> text) {
        return amounts.getCount() == 0 ? "" : text.apply(amounts);
    }

    private static long mean(LongSummaryStatistics amounts) {
        return amounts.getSum() / amounts.getCount();
    }
}
