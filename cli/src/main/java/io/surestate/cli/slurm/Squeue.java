package io.surestate.cli.slurm;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.cli.CliContext;
import io.surestate.cli.ExitCode;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.input.Values;
import io.surestate.cli.slurm.batch.ClusterQueries;
import io.surestate.cli.slurm.batch.OptionSyntax;
import io.surestate.cli.slurm.batch.SlurmOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Lists live jobs as Slurm does. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "List pending and running jobs.",
            "Options: -j, -u, --me, -n, -t, -A, -p, -q, -w, -r, -h, -l, -o, -O, -S, --start, --json."
        },
        footer = {"", "Examples:", "  ssctl slurm squeue --me", "  ssctl slurm squeue -h -j 17 -o '%%i %%T'"})
final class Squeue extends SlurmCommand {

    private static final OptionSyntax SYNTAX = new OptionSyntax(
            "jobs|j? user|users|u= me name|n= state|states|t= account|A= partition|p= nodelist|w= array|r noheader|h long|l format|o= Format|O= sort|S= start all|a local noconvert json qos|q= clusters|cluster|M=");
    private static final Map<String, String> VARIABLES = Map.of(
            "SQUEUE_ACCOUNT",
            "account",
            "SQUEUE_ARRAY",
            "array",
            "SQUEUE_NAMES",
            "name",
            "SQUEUE_PARTITION",
            "partition",
            "SQUEUE_SORT",
            "sort",
            "SQUEUE_STATES",
            "state",
            "SQUEUE_USERS",
            "user");
    private static final String SHORT = "%.18i %.9P %.8j %.8u %.2t %.10M %.6D %R";
    private static final String LONG = "%.18i %.9P %.8j %.8u %.8T %.10M %.9l %.6D %R";
    private static final String START = "%.18i %.9P %.8j %.8u %.2t %.19S %.6D %R";
    /** How long finished jobs are shown on request: Slurm's default MinJobAge. */
    static final Duration FINISHED_AGE_MAX = Duration.ofMinutes(5);

    Squeue(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SYNTAX.parse(words);
        options.addDefaults(context.environment(), VARIABLES);
        if (!options.has("long") && !options.has("start")) {
            options.addDefaults(context.environment(), Map.of("SQUEUE_FORMAT", "format", "SQUEUE_FORMAT2", "Format"));
        }
        if (!options.has("state")) {
            options.put("state", options.has("start") ? "PD" : "PD,R,CG,RQ");
        }
        long now = context.time().millis();
        Map<String, Long> expectedStarts = new HashMap<>();
        Columns<JobRecord> columns =
                JobColumns.ofQueue(options, context.caller().zone(), now, uid -> expectedStarts.getOrDefault(uid, 0L));
        RowFormat<JobRecord> format = new RowFormat<>(columns, options, defaultFormat(options));
        List<String> ids = JobSelection.ids(Stream.concat(options.get("jobs").stream(), options.operands().stream())
                .toList());
        boolean finishedToo =
                options.get("state", SlurmState::parse).orElseThrow().stream().anyMatch(SlurmState::isFinal);
        try (Session session = connection.open()) {
            ClusterQueries cluster = new ClusterQueries(session, context).withWaitReasons();
            JobSelection selection = new JobSelection(cluster, options);
            List<Job> jobs = ids.isEmpty()
                    ? selection.since(now - FINISHED_AGE_MAX.toMillis(), finishedToo)
                    : selection.require(ids, finishedToo);
            if (options.has("start")) {
                addExpectedStarts(session, expectedStarts);
            }
            List<JobRecord> rows = columns.sort(
                    selection.records(jobs, finishedToo),
                    Values.list(options.get("sort").orElse(options.has("start") ? "S" : "t")));
            if (options.has("json")) {
                SlurmJson.print(
                        "squeue",
                        "jobs",
                        rows.stream()
                                .flatMap(row -> row.components().stream())
                                .map(row -> JobJson.ofQueue(row, columns))
                                .toList(),
                        context.out());
            } else {
                format.print(rows, !options.has("noheader"), context.out());
            }
        }
        return ExitCode.DONE;
    }

    private String defaultFormat(SlurmOptions options) {
        if (options.has("start")) {
            return START;
        }
        return options.has("long") ? LONG : SHORT;
    }

    private static void addExpectedStarts(Session session, Map<String, Long> byUid) {
        GetQueueRequest request = GetQueueRequest.newBuilder()
                .setTenant(session.tenant())
                .setLimit(SchedulingLimits.ESTIMATED_JOBS_MAX)
                .build();
        session.call(SchedulingGrpc.getGetQueueMethod(), request)
                .getJobsList()
                .forEach(job -> byUid.put(job.getUid(), job.getExpectedStartMillis()));
    }
}
