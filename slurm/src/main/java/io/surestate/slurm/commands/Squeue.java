package io.surestate.slurm.commands;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.Listing;
import io.surestate.slurm.format.RowFormat;
import io.surestate.slurm.format.SlurmConfig;
import io.surestate.slurm.job.JobColumns;
import io.surestate.slurm.job.JobJson;
import io.surestate.slurm.job.JobRecord;
import io.surestate.slurm.job.JobSelection;
import io.surestate.slurm.job.OptionFilter;
import io.surestate.slurm.job.QueuePrinter;
import io.surestate.slurm.job.RequestColumns;
import io.surestate.slurm.job.SlurmState;
import io.surestate.slurm.job.steps.StepId;
import io.surestate.slurm.job.steps.StepLookup;
import io.surestate.slurm.job.steps.StepRow;
import io.surestate.slurm.options.SharedOption;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.SqueueOption;
import io.surestate.slurm.options.VariableScope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Lists live jobs as Slurm does. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {"List pending and running jobs."},
        footer = {"", "Examples:", "  ssctl slurm squeue --me", "  ssctl slurm squeue -h -j 17 -o '%%i %%T'"})
final class Squeue extends SlurmCommand {

    private static final String SHORT = "%.18i %.9P %.8j %.8u %.2t %.10M %.6D %R";
    private static final String LONG = "%.18i %.9P %.8j %.8u %.8T %.10M %.9l %.6D %R";
    private static final String STEPS = "%.15i %.8j %.9P %.8u %.9M %N";
    private static final String START = "%.18i %.9P %.8j %.8u %.2t %.19S %.6D %R";

    Squeue(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: " + String.join(", ", SqueueOption.SYNTAX.mainOptions()) + ".");
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SqueueOption.SYNTAX.parse(words);
        options.addDefaults(context.environment(), VariableScope.COMMAND);
        if (!options.has(SqueueOption.LONG) && !options.has(SqueueOption.START)) {
            options.addDefaults(context.environment(), VariableScope.DEFAULT_FORMAT);
        }
        if (!options.has(SqueueOption.STATE)) {
            options.put(SqueueOption.STATE, options.has(SqueueOption.START) ? "PD" : "PD,R,CG,RQ");
        }
        if (options.has(SqueueOption.STEPS)) {
            return listSteps(options);
        }
        AtomicLong now = new AtomicLong();
        Map<String, Long> expectedStarts = new HashMap<>();
        Columns<JobRecord> columns =
                JobColumns.ofQueue(options, times(), now::get, uid -> expectedStarts.getOrDefault(uid, 0L));
        RowFormat<JobRecord> format = new RowFormat<>(columns, options, defaultFormat(options));
        List<String> ids =
                JobSelection.ids(Stream.concat(options.get(SqueueOption.JOBS).stream(), options.operands().stream())
                        .toList());
        List<SlurmState> states =
                options.get(SqueueOption.STATE, SlurmState::parse).orElseThrow();
        boolean finishedToo = states.stream().anyMatch(SlurmState::isFinal);
        new Listing(context, connection, options).run(session -> {
            now.set(context.time().millis());
            ClusterQueries cluster = new ClusterQueries(session, context).withWaitReasons();
            if (options.has(SqueueOption.FORMAT_BY_NAME)) {
                cluster.jobs().includeVariables(RequestColumns.VARIABLES);
            }
            if (Stream.of(SqueueOption.SORT, SqueueOption.JSON).noneMatch(options::has)
                    && options.list(SharedOption.USER).stream().noneMatch(user -> user.matches("[0-9]+"))
                    && JobColumns.areBrief(columns, format.columns())) {
                cluster.listBriefJobs();
            }
            JobSelection selection = new JobSelection(cluster, options);
            selection.filter().checkNodes();
            Function<List<Job>, List<JobRecord>> lines = jobs -> selection.records(jobs, finishedToo).stream()
                    .filter(row -> hasLicense(row, options))
                    .toList();
            Supplier<JobFilter.Builder> filter = () ->
                    selection.inPresentState().setStartMillis(now.get() - SlurmConfig.FINISHED_AGE_MAX.toMillis());
            if (options.has(SqueueOption.START)) {
                addExpectedStarts(session, expectedStarts);
            }
            if (ids.isEmpty() && Stream.of(SqueueOption.SORT, SqueueOption.JSON).noneMatch(options::has)) {
                QueuePrinter printer = new QueuePrinter(cluster.jobs(), lines, format, context.out());
                boolean header = !options.has(SqueueOption.NOHEADER);
                if (!options.has(SqueueOption.START)) {
                    printer.print(filter.get(), finishedToo, header);
                    return;
                }
                if (states.equals(List.of(SlurmState.PENDING))) {
                    printer.printByStart(filter.get(), expectedStarts.keySet(), columns, header);
                    return;
                }
            }
            List<Job> jobs = ids.isEmpty()
                    ? cluster.jobs().list(filter.get(), finishedToo)
                    : byId(selection, ids, finishedToo, options);
            List<JobRecord> rows = columns.sort(
                    lines.apply(jobs),
                    Values.list(options.get(SqueueOption.SORT).orElse(options.has(SqueueOption.START) ? "S" : "t")));
            if (options.has(SqueueOption.JSON)) {
                JobJson.printQueue("squeue", cluster.clusterName(), rows, columns, context.out());
            } else {
                format.print(rows, !options.has(SqueueOption.NOHEADER), context.out());
            }
        });
        return ExitCode.DONE;
    }

    /** As in Slurm, an unknown id is no error with {@code --only-job-state}. */
    private static List<Job> byId(JobSelection selection, List<String> ids, boolean finishedToo, SlurmOptions options) {
        return options.has(SqueueOption.ONLY_JOB_STATE)
                ? selection.byId(ids, finishedToo)
                : selection.require(ids, finishedToo);
    }

    private int listSteps(SlurmOptions options) {
        StepLookup.prepare(context);
        options.refuse(SqueueOption.JSON, "none with --steps");
        Columns<StepRow> columns = StepRow.columns(times(), context.time()::millis, false);
        RowFormat<StepRow> format = new RowFormat<>(columns, options, STEPS);
        List<StepId> ids = StepId.all(Stream.concat(
                        Stream.of(SqueueOption.STEPS, SqueueOption.JOBS)
                                .flatMap(option -> options.get(option).stream()),
                        options.operands().stream())
                .toList());
        new Listing(context, connection, options).run(session -> {
            ClusterQueries cluster = new ClusterQueries(session, context);
            new OptionFilter(cluster, options).checkNodes();
            List<StepRow> rows = new StepLookup(context, session, cluster).running(ids, options);
            format.print(
                    columns.sort(
                            rows, Values.list(options.get(SqueueOption.SORT).orElse("P,i"))),
                    !options.has(SqueueOption.NOHEADER),
                    context.out());
        });
        return ExitCode.DONE;
    }

    private static boolean hasLicense(JobRecord row, SlurmOptions options) {
        return !options.has(SqueueOption.LICENSES)
                || row.group().getResources().getCountablesList().stream()
                        .anyMatch(amount -> options.list(SqueueOption.LICENSES).stream()
                                .anyMatch(name -> amount.getName().equals("licenses/" + name.replace('@', '.'))));
    }

    private String defaultFormat(SlurmOptions options) {
        if (options.has(SqueueOption.ONLY_JOB_STATE)) {
            return "%.18i %.2t";
        }
        if (options.has(SqueueOption.START)) {
            return START;
        }
        return options.has(SqueueOption.LONG) ? LONG : SHORT;
    }

    private static void addExpectedStarts(Session session, Map<String, Long> byUid) {
        byUid.clear();
        GetQueueRequest request = GetQueueRequest.newBuilder()
                .setTenant(session.tenant())
                .setLimit(SchedulingLimits.ESTIMATED_JOBS_MAX)
                .setOmitReasons(true)
                .setAllowPartial(true)
                .build();
        session.call(SchedulingGrpc.getGetQueueMethod(), request).getJobsList().stream()
                .filter(job -> job.getExpectedStartMillis() != 0)
                .forEach(job -> byUid.put(job.getUid(), job.getExpectedStartMillis()));
    }
}
