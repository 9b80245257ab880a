package io.surestate.slurm.commands;

import io.surestate.api.JobGates;
import io.surestate.api.JobNumbers;
import io.surestate.api.NameLists;
import io.surestate.api.Signals;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SignalJobRequest;
import io.surestate.api.v1.SignalTarget;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.command.job.JobBatches;
import io.surestate.command.job.JobChangeLoop;
import io.surestate.command.job.JobIds;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.control.CancelDialog;
import io.surestate.slurm.control.JobControl;
import io.surestate.slurm.job.JobRecord;
import io.surestate.slurm.job.JobSelection;
import io.surestate.slurm.job.SlurmState;
import io.surestate.slurm.job.steps.StepId;
import io.surestate.slurm.job.steps.StepLookup;
import io.surestate.slurm.job.steps.StepRequests;
import io.surestate.slurm.options.Option;
import io.surestate.slurm.options.ScancelOption;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.VariableScope;
import io.surestate.slurm.submit.SlurmSubmission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Cancels or signals jobs by id or by filter. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {"Cancel or signal jobs and steps by id, or your jobs that match filters."},
        footer = {"", "Examples:", "  ssctl slurm scancel 17 18_3 '19_[1-5]'", "  ssctl slurm scancel --me -t PENDING"})
final class Scancel extends SlurmCommand {

    private static final List<Option> FILTERS = List.of(
            ScancelOption.USER,
            ScancelOption.ME,
            ScancelOption.NAME,
            ScancelOption.STATE,
            ScancelOption.ACCOUNT,
            ScancelOption.PARTITION,
            ScancelOption.QOS,
            ScancelOption.NODELIST);

    private static final int KILL = 9;

    /** Together, these are as long as Slurm's scancel tries. */
    private static final Duration START_PAUSE = Duration.ofSeconds(5);

    private static final int START_PAUSES_MAX = 19;

    Scancel(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: " + String.join(", ", ScancelOption.SYNTAX.mainOptions()) + ".");
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = ScancelOption.SYNTAX.parse(words);
        options.addDefaults(context.environment(), VariableScope.COMMAND);
        options.syntax().variables(VariableScope.TRUE_OR_FALSE).forEach((variable, option) -> {
            if (context.environment().getOrDefault(variable, "").matches("(?i)t|true")) {
                options.put(option, "");
            }
        });
        options.get(ScancelOption.SIGNAL)
                .filter(name -> Signals.number(name).isEmpty())
                .ifPresent(name -> {
                    throw Values.bad("--signal", name, "a signal such as USR1, or 1 to 31");
                });
        // An unset variable must not leave the filters to select every job.
        if (options.operands().stream()
                .anyMatch(operand -> StepId.all(List.of(operand)).isEmpty())) {
            throw CliException.usage("job: empty (expected: a job id)");
        }
        List<StepId> named = StepId.all(options.operands());
        List<StepId> steps = named.stream().filter(StepId::isNumbered).toList();
        List<String> ids = named.stream()
                .filter(id -> !id.isNumbered())
                .map(StepId::job)
                .distinct()
                .toList();
        List<Option> filters = FILTERS.stream().filter(options::has).toList();
        if (named.isEmpty() && filters.isEmpty()) {
            throw CliException.usage("job: missing (expected: job ids, or a filter such as --me)");
        }
        // Unlike in Slurm, the role user may cancel the jobs of colleagues.
        if (ids.isEmpty() && !options.has(ScancelOption.USER)) {
            options.put(ScancelOption.ME, "");
        }
        CancelDialog dialog = new CancelDialog(context, options);
        if (!steps.isEmpty()) {
            filters.forEach(option -> options.refuse(option, "no filter beside the id of a step"));
            cancelSteps(steps, options, dialog);
            if (ids.isEmpty()) {
                return ExitCode.DONE;
            }
        }
        try (Session session = connection.open()) {
            ClusterQueries cluster = new ClusterQueries(session, context);
            JobSelection selection = new JobSelection(cluster, options);
            selection.filter().checkNodes();
            List<Job> jobs = new ArrayList<>(ids.isEmpty() ? selection.live() : List.of());
            List<String> unknown = new ArrayList<>();
            new JobIds(cluster.jobs())
                    .findAll(ids)
                    .forEach((id, job) -> job.ifPresentOrElse(jobs::add, () -> unknown.add(id)));
            List<Job> targets = targets(jobs, !ids.isEmpty(), options, selection, cluster);
            if (targets.isEmpty() && !filters.isEmpty()) {
                dialog.nothingMatches(filters);
            }
            OptionalInt signal = signal(options);
            if (signal.isEmpty()) {
                Stream<Job> confirmed = withoutCovered(targets, options).stream()
                        .filter(job -> dialog.cancels(new JobRecord(job, "", cluster)));
                JobBatches batches = new JobBatches(session);
                if (options.has(ScancelOption.SIGNAL) && targets.stream().anyMatch(Scancel::stopsSlowly)) {
                    batches.cancel(confirmed.map(Job::getUid).toList(), "scancel", true);
                } else if (!options.has(ScancelOption.INTERACTIVE) && batches.suits(targets.size())) {
                    batches.cancel(confirmed.toList(), "scancel");
                } else {
                    SlurmSubmission submission = new SlurmSubmission(context, session);
                    confirmed.forEachOrdered(job -> submission.cancel(job, "scancel"));
                }
            } else {
                if (!ids.isEmpty()) {
                    awaitStarts(targets, session, cluster);
                }
                JobChangeLoop.run(
                        context,
                        targets.stream()
                                .filter(job -> !ids.isEmpty() || isSignalledByFilter(job))
                                .filter(job -> dialog.signals(new JobRecord(job, "", cluster), signal.getAsInt()))
                                .toList(),
                        job -> signal(session, job, Integer.toString(signal.getAsInt()), options));
            }
            reportUnknown(unknown, signal.isEmpty() && filters.isEmpty(), options, dialog);
        }
        return ExitCode.DONE;
    }

    /** Waits for a limited time until the jobs that may be signalled run or have ended. The long pause lets a script set its traps. */
    private void awaitStarts(List<Job> jobs, Session session, ClusterQueries cluster) {
        List<Job> waiting = jobs.stream()
                .filter(Scancel::hasNotStarted)
                .filter(job -> maySignal(session, job))
                .toList();
        for (int pauses = 0; pauses < START_PAUSES_MAX && !waiting.isEmpty(); pauses++) {
            context.caller().attach();
            context.pause().sleep(START_PAUSE);
            waiting = waiting.stream()
                    .flatMap(job -> cluster.jobs().find(job.getTenant(), job.getUid()).stream())
                    .map(GetJobResponse::getJob)
                    .filter(Scancel::hasNotStarted)
                    .toList();
        }
    }

    private static boolean maySignal(Session session, Job job) {
        try {
            var _ = session.call(
                    JobsGrpc.getSignalJobMethod(),
                    SignalJobRequest.newBuilder()
                            .setHeader(JobControl.header(session, job.getTenant()).toBuilder()
                                    .setValidateOnly(true))
                            .setJob(job.getUid())
                            .setSignal("CONT")
                            .build());
            return true;
        } catch (SurestateException refused) {
            return refused.code() != ErrorCode.ERROR_CODE_PERMISSION_DENIED;
        }
    }

    /** Returns whether an ordinary cancel, which is what KILL means to Slurm, would give the job more time than Slurm does. */
    private static boolean stopsSlowly(Job job) {
        return job.getSpec().getStopGraceMillis() > JobLimits.STOP_GRACE_MILLIS_SBATCH
                || job.getSpec().getCheckpoint().getGraceMillis() > 0;
    }

    private static boolean hasNotStarted(Job job) {
        return !JobSelection.isArray(job)
                && !isSignalledByFilter(job)
                && Set.of(SlurmState.PENDING, SlurmState.RUNNING).contains(SlurmState.of(job));
    }

    private void cancelSteps(List<StepId> steps, SlurmOptions options, CancelDialog dialog) {
        StepLookup.prepare(context);
        Optional<Integer> signal =
                options.get(ScancelOption.SIGNAL).flatMap(Signals::number).filter(number -> number != KILL);
        List<String> unknown = new ArrayList<>();
        for (StepId step : steps) {
            if (!dialog.signals(step, signal)) {
                continue;
            }
            StepRequests.Result result = new StepRequests(context, connection).signal(step, signal);
            if (result == StepRequests.Result.JOB_ENDED && signal.isEmpty()) {
                dialog.ended(step);
            } else if (result != StepRequests.Result.DELIVERED) {
                unknown.add(step.toString());
            }
        }
        if (!unknown.isEmpty() && !options.has(ScancelOption.QUIET)) {
            throw JobSelection.invalidId(String.join(",", unknown));
        }
    }

    /** Returns the signal to send, or empty if the jobs are to be cancelled, as with KILL. */
    private static OptionalInt signal(SlurmOptions options) {
        return options.get(ScancelOption.SIGNAL)
                .filter(name -> !name.matches("(?i)(SIG)?KILL|9"))
                .map(name -> OptionalInt.of(Signals.number(name).orElseThrow()))
                .orElse(OptionalInt.empty());
    }

    /** With {@code -i}, the question about an array stands for its elements, or a yes would overrule an earlier no. */
    private static List<Job> withoutCovered(List<Job> targets, SlurmOptions options) {
        Set<String> uids = targets.stream().map(Job::getUid).collect(Collectors.toSet());
        return targets.stream()
                .filter(job -> !options.has(ScancelOption.INTERACTIVE)
                        || !uids.contains(job.getElement().getArrayUid()))
                .toList();
    }

    /** As in Slurm, it is no failure to cancel a job that does not exist. */
    private static void reportUnknown(
            List<String> ids, boolean plainCancel, SlurmOptions options, CancelDialog dialog) {
        if (ids.isEmpty() || options.has(ScancelOption.QUIET)) {
            return;
        }
        if (!plainCancel
                || options.has(ScancelOption.INTERACTIVE)
                || !ids.stream().allMatch(id -> id.matches("0*[1-9][0-9]*(_[0-9]+)?"))) {
            throw JobSelection.invalidId(NameLists.of(ids).replace(", ", ","));
        }
        ids.forEach(dialog::unknown);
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
        if (options.has(ScancelOption.FULL) || options.has(ScancelOption.BATCH)) {
            request.setTarget(
                    options.has(ScancelOption.FULL)
                            ? SignalTarget.SIGNAL_TARGET_ALL
                            : SignalTarget.SIGNAL_TARGET_SCRIPT);
        }
        return session.call(JobsGrpc.getSignalJobMethod(), request.build());
    }

    /**
     * Returns the selected jobs, the newest first, so that no job starts because its dependency was cancelled.
     *
     * @param named is false if the jobs are a list, which has the elements beside their arrays
     */
    private static List<Job> targets(
            List<Job> jobs, boolean named, SlurmOptions options, JobSelection selection, ClusterQueries cluster) {
        Predicate<JobRecord> filter = selection.filter().all();
        boolean byElement = options.has(ScancelOption.STATE) || options.has(ScancelOption.NODELIST);
        options.put(ScancelOption.ARRAY, "");
        return jobs.stream()
                .sorted(Comparator.comparing(Job::getUid).reversed())
                .flatMap(job -> {
                    if (byElement && job.getStatus().getArray().getActive() > 0) {
                        return selection
                                .records(named ? selection.byId(List.of(job.getUid()), false) : List.of(job), false)
                                .stream()
                                .map(row -> row.job().toBuilder()
                                        .setUid(JobNumbers.toUid(row.id()))
                                        .build());
                    }
                    return filter.test(new JobRecord(job, "", cluster)) ? Stream.of(job) : Stream.empty();
                })
                .toList();
    }
}
