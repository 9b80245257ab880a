package io.surestate.cli.slurm;

import io.surestate.api.JobGates;
import io.surestate.api.JobNumbers;
import io.surestate.api.Signals;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SignalJobRequest;
import io.surestate.api.v1.SignalTarget;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.cli.CliContext;
import io.surestate.cli.CliException;
import io.surestate.cli.ExitCode;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.input.Values;
import io.surestate.cli.slurm.batch.ClusterQueries;
import io.surestate.cli.slurm.batch.OptionSyntax;
import io.surestate.cli.slurm.batch.SlurmOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Cancels or signals jobs by id or by filter. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "Cancel or signal jobs by id, or your jobs that match filters.",
            "Options: -u, --me, -n, -t, -A, -p, -w, -Q, -s, -b, -f."
        },
        footer = {"", "Examples:", "  ssctl slurm scancel 17 18_3 '19_[1-5]'", "  ssctl slurm scancel --me -t PENDING"})
final class Scancel extends SlurmCommand {

    private static final OptionSyntax SYNTAX = new OptionSyntax(
            "user|u= me name|jobname|n= state|t= account|A= partition|p= nodelist|w= quiet|Q verbose|v signal|s= batch|b full|f clusters|M=");
    private static final Map<String, String> VARIABLES = Map.of(
            "SCANCEL_ACCOUNT",
            "account",
            "SCANCEL_NAME",
            "name",
            "SCANCEL_PARTITION",
            "partition",
            "SCANCEL_STATE",
            "state",
            "SCANCEL_USER",
            "user");
    private static final List<String> FILTERS =
            List.of("user", "me", "name", "state", "account", "partition", "nodelist");

    Scancel(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SYNTAX.parse(words);
        options.addDefaults(context.environment(), VARIABLES);
        Optional<String> signal = options.get("signal").filter(name -> !name.matches("(?i)(SIG)?(KILL|TERM)|9|15"));
        signal.filter(name -> Signals.number(name).isEmpty()).ifPresent(name -> {
            throw Values.bad("--signal", name, "a signal such as USR1, or 1 to 31");
        });
        List<String> ids = JobSelection.ids(options.operands());
        if (ids.isEmpty() && FILTERS.stream().noneMatch(options::has)) {
            throw CliException.usage("job: missing (expected: job ids, or a filter such as --me)");
        }
        // Unlike in Slurm, the role user may cancel the jobs of colleagues.
        if (ids.isEmpty() && !options.has("user")) {
            options.put("me", "");
        }
        try (Session session = connection.open()) {
            ClusterQueries cluster = new ClusterQueries(session, context);
            List<Job> jobs =
                    new ArrayList<>(ids.isEmpty() ? cluster.jobs("", false).toList() : List.of());
            List<String> unknown = new ArrayList<>();
            ids.forEach(
                    id -> cluster.find(id).ifPresentOrElse(reply -> jobs.add(reply.getJob()), () -> unknown.add(id)));
            SlurmSubmission submission = new SlurmSubmission(context, session);
            List<Job> targets = targets(jobs, options, cluster);
            if (signal.isEmpty()) {
                targets.forEach(job -> submission.cancel(job, "scancel"));
            } else {
                JobChangeLoop.run(
                        context,
                        targets.stream()
                                .filter(job -> !ids.isEmpty() || isSignalledByFilter(job))
                                .toList(),
                        job -> signal(session, job, signal.get(), options));
            }
            if (!unknown.isEmpty() && !options.has("quiet")) {
                throw JobSelection.invalidId(String.join(",", unknown));
            }
        }
        return ExitCode.DONE;
    }

    /** The elements of an array are listed beside it, and must not get the signal twice. */
    private static boolean isSignalledByFilter(Job job) {
        boolean runsInPeer = JobGates.isRemote(job) && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING;
        return !JobSelection.isArray(job) && (job.getStatus().getRunStartedMillis() != 0 || runsInPeer);
    }

    private static UpdateJobResponse signal(Session session, Job job, String signal, SlurmOptions options) {
        SignalJobRequest.Builder request = SignalJobRequest.newBuilder()
                .setHeader(JobControl.header(session, job.getTenant()))
                .setJob(job.getUid())
                .setSignal(signal);
        if (options.has("full") || options.has("batch")) {
            request.setTarget(options.has("full") ? SignalTarget.SIGNAL_TARGET_ALL : SignalTarget.SIGNAL_TARGET_SCRIPT);
        }
        return session.call(JobsGrpc.getSignalJobMethod(), request.build());
    }

    /** Newest first, so that no job starts because its dependency was cancelled. */
    private static List<Job> targets(List<Job> jobs, SlurmOptions options, ClusterQueries cluster) {
        JobSelection selection = new JobSelection(cluster, options);
        Predicate<JobRecord> filter = selection.filter();
        boolean byElement = options.has("state") || options.has("nodelist");
        options.put("array", "");
        return jobs.stream()
                .sorted(Comparator.comparing(Job::getUid).reversed())
                .flatMap(job -> {
                    if (byElement && job.getStatus().getArray().getActive() > 0) {
                        return selection.records(selection.byId(List.of(job.getUid()), false), false).stream()
                                .map(row -> job.toBuilder()
                                        .setUid(JobNumbers.toUid(row.id()))
                                        .build());
                    }
                    return filter.test(new JobRecord(job, "", cluster)) ? Stream.of(job) : Stream.empty();
                })
                .toList();
    }
}
