package io.surestate.slurm.job;

import io.surestate.api.BriefJobs;
import io.surestate.api.HostRanges;
import io.surestate.api.JobClasses;
import io.surestate.api.JobFilters;
import io.surestate.api.JobNumbers;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskUsage;
import io.surestate.command.input.Values;
import io.surestate.command.script.DependencyList;
import io.surestate.slurm.account.QosColumns;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.batch.FileNames;
import io.surestate.slurm.batch.SbatchJob;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.DeviceNames;
import io.surestate.slurm.format.SlurmText;
import io.surestate.slurm.format.SlurmTimes;
import io.surestate.slurm.format.Tres;
import io.surestate.slurm.options.SacctOption;
import io.surestate.slurm.options.SharedOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Defines the fields of jobs in squeue, sacct and scontrol. */
public final class JobColumns {
    /** These are the letters of the fields that a {@linkplain BriefJobs brief job} serves. */
    public static final String BRIEF_LETTERS = "iAFKjuaPqTtrRNBpDCcmbMlLVSe";

    private final Columns<JobRecord> columns = new Columns<>();
    private final ToLongFunction<String> expectedStart;
    private final SlurmTimes times;
    private final LongSupplier now;
    private final LongFunction<String> size;

    private JobColumns(
            SlurmOptions options,
            SlurmTimes times,
            LongSupplier now,
            LongFunction<String> duration,
            String unknown,
            ToLongFunction<String> expectedStart) {
        this.times = times;
        this.size = options.get(SacctOption.UNITS.ifDeclared(), SlurmText::sizeIn)
                .orElse(
                        options.has(SharedOption.NOCONVERT.ifDeclared())
                                ? bytes -> bytes / Values.MEBIBYTE + "M"
                                : SlurmText::size);
        this.expectedStart = expectedStart;
        this.now = now;
        identity();
        status();
        resources();
        addTimes(duration, unknown);
        PortalColumns.addTo(columns);
    }

    /**
     * Returns the fields of squeue.
     *
     * @param expectedStart gives the start of a pending job by its uid, or 0 if it is unknown
     */
    public static Columns<JobRecord> ofQueue(
            SlurmOptions options, SlurmTimes times, LongSupplier now, ToLongFunction<String> expectedStart) {
        Columns<JobRecord> columns =
                new JobColumns(options, times, now, SlurmText::shortDuration, "N/A", expectedStart).columns;
        RequestColumns.addTo(columns);
        return columns;
    }

    /** Returns whether brief jobs have all that these fields of squeue show. */
    public static boolean areBrief(Columns<JobRecord> all, List<Columns.Column<JobRecord>> shown) {
        Set<Object> brief = BRIEF_LETTERS
                .chars()
                .mapToObj(letter -> all.get(Character.toString(letter)).value())
                .collect(Collectors.toSet());
        return shown.stream().map(Columns.Column::value).allMatch(brief::contains);
    }

    public static Columns<JobRecord> ofAccounting(SlurmOptions options, SlurmTimes times, long nowMillis) {
        Columns<JobRecord> columns =
                new JobColumns(options, times, () -> nowMillis, SlurmText::duration, "Unknown", uid -> 0).columns;
        // Slurm's accounting knows no COMPLETING, and TorchX fails on it.
        columns.add(
                "T State JobState",
                "STATE",
                row -> row.state() == SlurmState.COMPLETING ? SlurmState.RUNNING : row.state());
        columns.add(AccountingFields.EMPTY, "", row -> "");
        AccountingColumns.addTo(columns);
        TresUsage.FIELDS.forEach(name -> columns.add(name, "", 14, row -> TresUsage.field(name, row.usageByTask())));
        columns.add("MaxRSSNode", "", row -> row.nodeOfMemoryPeak().orElse(""));
        columns.add(
                "ConsumedEnergy",
                "",
                row -> joules(row)
                        .map(options.has(SharedOption.NOCONVERT.ifDeclared()) ? String::valueOf : JobColumns::metric)
                        .orElse(""));
        columns.add(
                "ConsumedEnergyRaw", "", row -> joules(row).map(String::valueOf).orElse(""));
        columns.add(
                "MaxRSS",
                "",
                row -> row.usage().stream()
                        .filter(usage -> usage.getMeasuredMillis() > 0)
                        .map(TaskUsage::getMemoryPeakBytes)
                        .max(Long::compare)
                        .map(options.get(SacctOption.UNITS.ifDeclared(), SlurmText::sizeIn)
                                .orElse(bytes -> (bytes >> 10) + "K")::apply)
                        .orElse(""));
        columns.add(
                "TotalCPU",
                "",
                row -> AccountingColumns.cpuMillis(row)
                        .map(SlurmText::duration)
                        .orElseGet(() -> AccountingColumns.cpuTimeIfUnplaced(row)));
        return columns;
    }

    /** Returns the job's class, or its pools, or else the partition that its script named. */
    public static String partition(JobRecord row) {
        return String.join(",", JobFilters.partitions(row.job()));
    }

    static String qos(JobRecord row) {
        String name = row.job().getSpec().getQos();
        return name.isEmpty() ? QosColumns.NORMAL : JobClasses.slurmName(name);
    }

    private void identity() {
        columns.add("i JobID JobArrayID", "JOBID", -12, JobRecord::id);
        columns.add("A JobIDRaw", "JOBID", -12, JobRecord::number);
        columns.add("F ArrayJobID", "ARRAY_JOB_ID", JobRecord::arrayId);
        columns.add(
                "K ArrayTaskID",
                "ARRAY_TASK_ID",
                row -> row.index().isEmpty() ? "N/A" : row.index().replaceAll("[\\[\\]]", ""));
        columns.add("j Name JobName", "NAME", row -> ClusterQueries.nameOf(row.job()));
        columns.add("SurestateName", "SURESTATE_NAME", 30, row -> row.job().getName());
        columns.add("u User UserName UserId", "USER", 9, JobRecord::user);
        columns.add("a Account", "ACCOUNT", row -> row.job().getTenant());
        columns.add("P Partition", "PARTITION", JobColumns::partition);
        columns.add("q QOS", "QOS", JobColumns::qos);
        columns.add("Cluster", "CLUSTER", row -> row.cluster().clusterName());
        columns.add(
                "k Comment",
                "COMMENT",
                row -> SbatchJob.annotation(row.job(), SbatchJob.COMMENT).orElse("(null)"));
        columns.add(
                "o Command",
                "COMMAND",
                row -> SbatchJob.annotation(row.job(), SbatchJob.COMMAND)
                        .orElseGet(() -> row.group().getCommandList().stream()
                                .findFirst()
                                .orElse("(null)")));
        columns.add("Z WorkDir", "WORK_DIR", 20, JobColumns::directory);
        columns.add("StdOut", "STDOUT", 20, row -> file(row, row.group().getOutput()));
        columns.add(
                "StdErr",
                "STDERR",
                20,
                row -> file(
                        row,
                        row.group().getError().isEmpty()
                                ? row.group().getOutput()
                                : row.group().getError()));
    }

    private void status() {
        columns.add("T State JobState", "STATE", JobRecord::shownState);
        columns.add("t StateCompact", "ST", row -> row.shownState().code);
        columns.add("r Reason", "REASON", JobRecord::reason);
        columns.add(
                "R ReasonList",
                "NODELIST(REASON)",
                row -> row.nodes().isEmpty() ? "(" + row.reason() + ")" : HostRanges.of(row.nodes()));
        columns.add("N NodeList", "NODELIST", 15, row -> HostRanges.of(row.nodes()));
        columns.add(
                "B BatchHost",
                "EXEC_HOST",
                row -> row.nodes().stream().findFirst().orElse("n/a"));
        columns.add("p Q Priority PriorityLong", "PRIORITY", JobRecord::priority);
        columns.add("E Dependency", "DEPENDENCY", row -> SlurmText.orNull(DependencyList.describe(row.job())));
        columns.add("Restarts RestartCnt", "RESTART_COUNT", row -> row.run().restarts());
        columns.add("ExitCode DerivedExitCode DerivedEC exit_code", "EXIT_CODE", 8, JobRecord::exitCode);
    }

    private void resources() {
        columns.add("D NumNodes NNodes AllocNodes ReqNodes", "NODES", 8, JobRecord::nodeCount);
        columns.add("C NumCPUs NCPUS AllocCPUS", "CPUS", JobColumns::cpus);
        columns.add("ReqCPUS", "CPUS", row -> row.requested().cpus());
        columns.add(
                "c MinCPUs",
                "MIN_CPUS",
                row -> SlurmText.cpus(row.group().getResources().getCpuMillicores()));
        columns.add(
                "NumTasks NTasks",
                "TASKS",
                8,
                row -> SbatchJob.annotation(row.job(), SbatchJob.TASKS).orElse(Long.toString(row.total(task -> 1))));
        columns.add(
                "m MinMemory MinMemoryNode",
                "MIN_MEMORY",
                row -> size.apply(row.group().getResources().getMemoryBytes()));
        columns.add("ReqMem", "", row -> size.apply(row.requested().memoryBytes()));
        columns.add("b Gres tres-per-node TresPerNode", "TRES_PER_NODE", JobColumns::gresPerNode);
        columns.add("TRES tres-alloc AllocTRES", "TRES_ALLOC", row -> tres(row.allocated(), row));
        columns.add("ReqTRES", "TRES_ALLOC", row -> tres(row.requested(), row));
        columns.add(
                "f Feature Features Constraints",
                "FEATURES",
                row -> SlurmText.orNull(String.join("&", row.group().getNodeSelectorList())));
    }

    private void addTimes(LongFunction<String> duration, String unknown) {
        columns.add("M TimeUsed Elapsed RunTime", "TIME", row -> duration.apply(elapsed(row)));
        columns.add("ElapsedRaw", "", row -> elapsed(row) / 1_000);
        columns.add("CPUTime", "", row -> duration.apply(elapsed(row) * cpus(row)));
        columns.add("CPUTimeRAW", "", row -> elapsed(row) / 1_000 * cpus(row));
        columns.add("l Timelimit", "TIME_LIMIT", row -> limit(row) == 0 ? "UNLIMITED" : duration.apply(limit(row)));
        columns.add(
                "L TimeLeft",
                "TIME_LEFT",
                row -> limit(row) == 0 ? "UNLIMITED" : duration.apply(limit(row) - row.elapsedMillis(now.getAsLong())));
        columns.add(
                "V Submit SubmitTime",
                "SUBMIT_TIME",
                19,
                row -> times.at(row.run().submitMillis(), unknown));
        columns.add(
                "S Start StartTime",
                "START_TIME",
                19,
                row -> times.at(
                        Math.max(
                                row.times().startMillis(),
                                expectedStart.applyAsLong(row.job().getUid())),
                        unknown));
        columns.add("Eligible EligibleTime", "ELIGIBLE_TIME", 19, row -> times.at(row.eligibleMillis(), unknown));
        columns.add("AccrueTime", "ACCRUE_TIME", 19, columns.get("Eligible").value());
        columns.add(
                "Deadline", "DEADLINE", 19, row -> times.at(row.job().getSpec().getDeadlineMillis(), "N/A"));
        columns.add("TimelimitRaw", "", row -> limit(row) == 0 ? "UNLIMITED" : Values.divideUp(limit(row), 60_000));
        columns.add("PendingTime", "PENDING_TIME", row -> waited(row, row.run().submitMillis()) / 1_000);
        columns.add("Planned Reserved", "", row -> duration.apply(waited(row, row.eligibleMillis())));
        columns.add("PlannedCPU ResvCPU", "", row -> duration.apply(1_000 * plannedCpuSeconds(row)));
        columns.add("PlannedCPURAW ResvCPURAW", "", this::plannedCpuSeconds);
        columns.add("Suspended", "", row -> duration.apply(0));
        columns.add("End", "", 19, row -> times.at(row.run().endMillis(), unknown));
        columns.add(
                "e EndTime",
                "END_TIME",
                19,
                row -> times.at(
                        row.state() == SlurmState.RUNNING && limit(row) > 0
                                ? now.getAsLong() + limit(row) - row.elapsedMillis(now.getAsLong())
                                : row.times().endMillis(),
                        unknown));
    }

    /** As in Slurm, that of a run which has ended is the difference of the times that are printed, unless the clock was stepped. */
    private long elapsed(JobRecord row) {
        JobRun run = row.times();
        return run.startMillis() == 0 || run.endMillis() == 0 || run.clockStepMillis() != 0
                ? row.elapsedMillis(now.getAsLong())
                : Math.max(0, run.endMillis() / 1_000 - run.startMillis() / 1_000) * 1_000;
    }

    /** Returns the energy of devices and CPUs, or empty if neither was measured. */
    private static Optional<Long> joules(JobRecord row) {
        if (row.isUnplaced()) {
            return Optional.of(0L);
        }
        return row.usage().stream()
                .map(usage -> usage.getEnergyJoules() + usage.getCpuEnergyJoules())
                .reduce(Long::sum)
                .filter(sum -> sum > 0);
    }

    /** Formats an amount such as {@code 950} or {@code 1.25K}. */
    private static String metric(long amount) {
        int power = (Long.toString(amount).length() - 1) / 3;
        return power == 0
                ? Long.toString(amount)
                : String.format(Locale.ROOT, "%.2f%c", amount / Math.pow(1_000, power), "KMGTPE".charAt(power - 1));
    }

    /** Returns the time from {@code sinceMillis} until the run's start, or 0 if {@code sinceMillis} is 0. */
    private long waited(JobRecord row, long sinceMillis) {
        JobRun run = row.run();
        long until = run.startMillis() == 0 ? run.endMillis() : run.startMillis();
        return sinceMillis == 0 ? 0 : Math.max(0, (until == 0 ? now.getAsLong() : until) - sinceMillis);
    }

    private long plannedCpuSeconds(JobRecord row) {
        return waited(row, row.eligibleMillis()) / 1_000 * row.requested().cpus();
    }

    /** A job that has only a deadline may run until then. */
    private static long limit(JobRecord row) {
        JobSpec spec = row.job().getSpec();
        return spec.getTimeLimitMillis() == 0
                        && spec.getDeadlineMillis() > 0
                        && row.run().startMillis() > 0
                ? Math.max(1, spec.getDeadlineMillis() - row.run().startMillis())
                : spec.getTimeLimitMillis();
    }

    private static long cpus(JobRecord row) {
        return row.allocated().cpus();
    }

    private String tres(Tres amounts, JobRecord row) {
        return amounts.text(size, OptionalLong.of(row.nodeCount()), true);
    }

    private static String directory(JobRecord row) {
        return row.group().getWorkingDir().isEmpty()
                ? row.group().getSubmitDir()
                : row.group().getWorkingDir();
    }

    private static String file(JobRecord row, String pattern) {
        String name = FileNames.expand(
                pattern,
                Map.of(
                        "j",
                        JobNumbers.of(row.job().getUid()),
                        "A",
                        row.arrayId(),
                        "a",
                        row.index(),
                        "x",
                        ClusterQueries.nameOf(row.job())));
        return name.isEmpty() || name.startsWith("/") || directory(row).isEmpty() ? name : directory(row) + "/" + name;
    }

    /** Names each kind of device that the job requests, with the count of the row's group. */
    private static String gresPerNode(JobRecord row) {
        Set<DeviceKind> kinds = row.requested().devices().keySet();
        if (kinds.isEmpty()) {
            return "N/A";
        }
        Tres ofGroup = Tres.of(row.group().getResources());
        return kinds.stream()
                .map(kind -> "gres/" + DeviceNames.of(kind) + ":" + ofGroup.count(kind))
                .collect(Collectors.joining(","));
    }
}
