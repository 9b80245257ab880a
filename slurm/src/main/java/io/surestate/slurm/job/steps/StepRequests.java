package io.surestate.slurm.job.steps;

import io.surestate.api.StepProtocol;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.client.ExecCall;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.ExecResult;
import io.surestate.command.input.Times;
import io.surestate.command.input.Values;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.job.JobSelection;
import io.surestate.slurm.job.SlurmState;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.options.SqueueOption;
import io.surestate.slurm.step.JobAllocation;
import io.surestate.slurm.step.StepNumbers;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Cancels, signals and limits running steps, through an Exec on the node of their srun. None of that is a log entry. */
public final class StepRequests {
    private final CliContext context;
    private final Connection connection;

    public StepRequests(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    public enum Result {
        DELIVERED,
        JOB_ENDED,
        NOT_RUNNING
    }

    /** Without a signal, it cancels the step. */
    public Result signal(StepId id, Optional<Integer> signal) {
        return send(
                id, signal.map(number -> List.of("signal", number.toString())).orElse(List.of("cancel")));
    }

    /** Returns whether the settings are those of {@code scontrol update StepId=JOB[.STEP] TimeLimit=TIME}. */
    public static boolean isUpdate(List<String> settings) {
        return settings.stream().anyMatch(word -> word.toLowerCase(Locale.ROOT).startsWith("stepid="));
    }

    public void update(List<String> settings) {
        if (settings.size() != 2 || !settings.get(1).matches("(?i)timelimit=[^+-].*")) {
            throw Values.bad("settings", String.join(" ", settings), "StepId=JOB[.STEP] TimeLimit=TIME");
        }
        StepId id = StepId.of(settings.get(0).replaceFirst("^[^=]*=", ""));
        long millis = Times.limitMillis("TimeLimit", settings.get(1).replaceFirst("^[^=]*=", ""));
        List<String> request = List.of("limit", Long.toString(millis / 1_000));
        if (id.isNumbered()) {
            if (send(id, request) != Result.DELIVERED) {
                throw JobSelection.invalidId(id.toString());
            }
            return;
        }
        StepLookup.prepare(context);
        List<StepRow> steps;
        try (Session session = connection.open()) {
            steps = new StepLookup(context, session, new ClusterQueries(session, context))
                    .running(List.of(id), new SlurmOptions(SqueueOption.SYNTAX)).stream()
                            .filter(row -> !row.isBatch())
                            .toList();
        }
        if (steps.isEmpty()) {
            throw JobSelection.invalidId(id.toString());
        }
        steps.forEach(row -> send(StepId.of(row.id()), request));
    }

    /** A job reaches its own steps with its own token, so its account needs no credentials. */
    private Result send(StepId id, List<String> request) {
        StepLookup.prepare(context);
        Optional<JobAllocation> inside = JobAllocation.find(context.environment())
                .filter(job -> job.uidIfNamed(id.job()).isPresent());
        try (Session session = inside.map(job -> job.connect(connection)).orElseGet(connection::open)) {
            if (inside.isEmpty()) {
                return sendFromOutside(session, id, request);
            }
            ExecStart.Builder start = ExecStart.newBuilder()
                    .setTenant(context.environment().getOrDefault("SURESTATE_TENANT", ""))
                    .setJob(inside.get().uidIfNamed(id.job()).orElseThrow())
                    .setGroup("main");
            return deliver(session, start, id, request) ? Result.DELIVERED : Result.NOT_RUNNING;
        }
    }

    /** The job may end at any moment, so a failure is followed by another look at it. */
    private Result sendFromOutside(Session session, StepId id, List<String> request) {
        Optional<Job> job = find(session, id);
        if (job.isEmpty() || SlurmState.of(job.get()) != SlurmState.RUNNING || JobSelection.isArray(job.get())) {
            return undelivered(job);
        }
        ExecStart.Builder start = ExecStart.newBuilder()
                .setTenant(job.get().getTenant())
                .setJob(job.get().getUid())
                .setGroup(job.get().getSpec().getGroups(0).getName());
        try {
            return deliver(session, start, id, request) ? Result.DELIVERED : undelivered(find(session, id));
        } catch (SurestateException refused) {
            if (undelivered(find(session, id)) == Result.JOB_ENDED) {
                return Result.JOB_ENDED;
            }
            throw refused;
        }
    }

    private Optional<Job> find(Session session, StepId id) {
        return new ClusterQueries(session, context).jobs().find(id.job()).map(GetJobResponse::getJob);
    }

    private static Result undelivered(Optional<Job> job) {
        return job.map(SlurmState::of)
                        .filter(state -> state.isFinal() || state == SlurmState.COMPLETING)
                        .isPresent()
                ? Result.JOB_ENDED
                : Result.NOT_RUNNING;
    }

    /** Returns whether the step was running. */
    private static boolean deliver(Session session, ExecStart.Builder start, StepId id, List<String> request) {
        start.setIndex(StepNumbers.nodeOf(Long.parseLong(id.step())))
                .addAllCommand(List.of(StepProtocol.CONTROL_PROGRAM, id.step()))
                .addAllCommand(request);
        int code = exitCode(session, start.build());
        // The end of the step may end the job, and this command with it.
        if (code > 1 && code <= StepProtocol.SIGNAL_BASE) {
            throw CliException.refused("step " + id + ": not reached (expected: a job of sbatch)");
        }
        return code != 1;
    }

    private static int exitCode(Session session, ExecStart start) {
        try (ExecCall call = session.exec(start)) {
            return ExecResult.await(call).exitCode();
        }
    }
}
