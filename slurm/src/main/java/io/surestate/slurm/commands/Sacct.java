package io.surestate.slurm.commands;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import io.surestate.api.Names;
import io.surestate.api.v1.Job;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.control.JobInspection;
import io.surestate.slurm.format.AccountingTable;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.SlurmJson;
import io.surestate.slurm.job.AccountingColumns;
import io.surestate.slurm.job.AccountingFields;
import io.surestate.slurm.job.AccountingFilters;
import io.surestate.slurm.job.GroupNames;
import io.surestate.slurm.job.HistoryParts;
import io.surestate.slurm.job.JobColumns;
import io.surestate.slurm.job.JobJson;
import io.surestate.slurm.job.JobRecord;
import io.surestate.slurm.job.JobSelection;
import io.surestate.slurm.job.PurgedJobs;
import io.surestate.slurm.job.TimeWindow;
import io.surestate.slurm.job.steps.StepAccounting;
import io.surestate.slurm.job.steps.StepId;
import io.surestate.slurm.job.steps.StepLookup;
import io.surestate.slurm.options.SacctOption;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.VariableScope;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Lists live and finished jobs and their steps as Slurm does. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {"List your jobs since midnight, including finished ones. Root gets those of all users."},
        footer = {
            "",
            "Examples:",
            "  ssctl slurm sacct -S now-7days",
            "  ssctl slurm sacct -nP -j 17 -o JobID,State,ExitCode"
        })
final class Sacct extends SlurmCommand {

    private static final String DEFAULT = "JobID,JobName,Partition,Account,AllocCPUS,State,ExitCode";

    private static final int RULE_CHARS = 80;

    Sacct(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: " + String.join(", ", SacctOption.SYNTAX.mainOptions()) + ".");
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SacctOption.SYNTAX.parse(words);
        options.requireNoOperands();
        if (options.has(SacctOption.HELPFORMAT)) {
            context.out().print(AccountingFields.table());
            return ExitCode.DONE;
        }
        List<StepId> ids = StepId.all(options.get(SacctOption.JOBS).stream().toList());
        if (options.has(SacctOption.JOBS) && ids.isEmpty()) {
            throw CliException.usage("--jobs: empty (expected: job ids)");
        }
        if (options.has(SacctOption.BATCH_SCRIPT)) {
            return printScripts(options);
        }
        Predicate<JobRecord> wanted = AccountingFilters.of(options);
        long now = context.time().millis();
        Columns<JobRecord> columns = JobColumns.ofAccounting(options, times(), now);
        // A bad format is refused before any request.
        String format = AccountingFields.expand(format(options), columns);
        AccountingTable<StepAccounting.Line> table = table(options, columns, format, now);
        context.caller().awaitTurn();
        try (Session session = connection.open()) {
            ClusterQueries cluster = new ClusterQueries(session, context);
            if (options.has(SacctOption.JSON) || format.toLowerCase(Locale.ROOT).contains("reason")) {
                cluster.withWaitReasons();
            }
            TimeWindow window = TimeWindow.of(
                    options, context.time().instant().atZone(context.caller().zone()));
            JobSelection selection = selection(options, cluster, window);
            Iterator<List<JobRecord>> parts = Iterators.transform(
                    select(options, session, cluster, selection, window),
                    rows -> columns.sort(rows.filter(wanted).toList(), List.of("JobID")));
            if (options.has(SacctOption.JSON)) {
                printJson(parts, columns, cluster);
            } else {
                printTable(parts, table, ids, options, new StepLookup(context, session, cluster));
            }
            // The warnings come last, because a purge may happen while the jobs are read.
            new PurgedJobs(
                            Suppliers.memoize(() -> session.status().getMeta().getHistoryMarks()),
                            context.caller().zone())
                    .warnings(
                            selection,
                            Optional.of(window).filter(any -> !options.has(SacctOption.JOBS)),
                            cluster.jobs().vanished())
                    .forEach(warning -> context.err().println("sacct: warning: " + warning));
        }
        return ExitCode.DONE;
    }

    private int printScripts(SlurmOptions options) {
        String ids = options.get(SacctOption.JOBS)
                .orElseThrow(() -> CliException.usage("--jobs: missing (expected: with --batch-script)"));
        try (Session session = connection.open()) {
            ClusterQueries cluster = new ClusterQueries(session, context);
            for (String id : JobSelection.ids(List.of(ids))) {
                cluster.jobs()
                        .find(id)
                        .ifPresentOrElse(
                                found -> {
                                    context.out().println("Batch Script for " + id);
                                    context.out().println("-".repeat(RULE_CHARS));
                                    JobInspection.printScript(
                                            context,
                                            JobInspection.script(found.getJob())
                                                            .orElse("NONE")
                                                            .stripTrailing() + "\n");
                                },
                                () -> context.err().println("sacct: warning: no job " + Names.shown(id)));
            }
        }
        return ExitCode.DONE;
    }

    private AccountingTable<StepAccounting.Line> table(
            SlurmOptions options, Columns<JobRecord> columns, String format, long nowMillis) {
        Columns<JobRecord> shown =
                AccountingColumns.asInSlurm(columns, Suppliers.memoize(() -> GroupNames.read(context.caller())));
        return new AccountingTable<>(StepAccounting.columns(shown, times(), nowMillis), format, options);
    }

    private void printJson(Iterator<List<JobRecord>> parts, Columns<JobRecord> columns, ClusterQueries cluster) {
        // A failure of the first request must not leave half a document.
        Iterator<JobRecord> rows =
                Iterators.concat(parts.next().iterator(), Iterators.concat(Iterators.transform(parts, List::iterator)));
        SlurmJson.print(
                "sacct",
                cluster.clusterName(),
                "jobs",
                Streams.stream(rows).map(row -> JobJson.ofAccounting(row, columns)),
                context.out());
    }

    private void printTable(
            Iterator<List<JobRecord>> parts,
            AccountingTable<StepAccounting.Line> table,
            List<StepId> ids,
            SlurmOptions options,
            StepLookup steps) {
        boolean allSteps = !options.has(SacctOption.ALLOCATIONS);
        if (allSteps || ids.stream().anyMatch(StepId::isNumbered)) {
            StepLookup.prepare(context);
        }
        Function<List<JobRecord>, List<StepAccounting.Line>> lines = rows -> StepAccounting.lines(
                rows.stream().flatMap(row -> row.replicas().stream()).toList(), ids, allSteps, steps);
        table.print(lines.apply(parts.next()), context.out());
        // A reader that has left, such as head, needs no further part.
        while (parts.hasNext() && !context.out().checkError()) {
            table.printRows(lines.apply(parts.next()), context.out());
        }
    }

    private String format(SlurmOptions options) {
        if (options.has(SacctOption.LONG) && !options.has(SacctOption.FORMAT)) {
            return AccountingFields.LONG;
        }
        String requested = options.get(SacctOption.FORMAT).orElse("")
                + (options.has(SacctOption.BRIEF) ? ",JobID,State,ExitCode" : "");
        if (!requested.isEmpty()) {
            return requested;
        }
        SlurmOptions defaults = new SlurmOptions(options.syntax());
        defaults.addDefaults(context.environment(), VariableScope.DEFAULT_FORMAT);
        return defaults.get(SacctOption.FORMAT).orElse(DEFAULT);
    }

    private JobSelection selection(SlurmOptions options, ClusterQueries cluster, TimeWindow window) {
        if (options.has(SacctOption.VERBOSE)) {
            context.err().println("sacct: " + window.describe(context.caller().zone()));
        }
        if (window.missesEndedJobs(options)) {
            context.err()
                    .println("sacct: warning: -s looks at one instant; for jobs that have ended, give both -S and -E");
        }
        if (options.list(SacctOption.USER).contains("-1")) {
            options.put(SacctOption.ALLUSERS, "");
        }
        if (Stream.of(SacctOption.JOBS, SacctOption.USER, SacctOption.ALLUSERS).noneMatch(options::has)) {
            boolean root =
                    context.caller().account().userName(context.environment()).equals("root");
            options.put(root ? SacctOption.ALLUSERS : SacctOption.ME, "");
        }
        return new JobSelection(cluster, options);
    }

    /** Returns the lines in at least one part. A part replaces the one before in memory. */
    private Iterator<Stream<JobRecord>> select(
            SlurmOptions options, Session session, ClusterQueries cluster, JobSelection selection, TimeWindow window) {
        Iterator<List<Job>> parts = options.get(SacctOption.JOBS)
                .map(ids -> selection.byId(
                        StepId.all(List.of(ids)).stream()
                                .map(StepId::job)
                                .distinct()
                                .toList(),
                        true))
                .map(jobs -> List.of(jobs).iterator())
                .orElseGet(() -> new HistoryParts(cluster, selection.filter().forServer(), window));
        boolean byIdAlone = options.has(SacctOption.JOBS) && !options.has(SacctOption.STATE);
        Predicate<JobRecord> counted =
                row -> byIdAlone || window.hasSeenStart(row.run()) || window.containsEligible(row);
        return Iterators.transform(
                parts,
                jobs -> selection.runs(jobs, window, counted).stream()
                        .map(row -> row.withClockStepsSoFar(session, window.nowMillis()))
                        .map(row -> options.has(SacctOption.TRUNCATE) ? row.truncated(window) : row));
    }
}
