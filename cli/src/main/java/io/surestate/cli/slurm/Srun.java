package io.surestate.cli.slurm;

import io.surestate.api.JobNumbers;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.cli.CliContext;
import io.surestate.cli.CliException;
import io.surestate.cli.ExitCode;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.job.JobExec;
import io.surestate.cli.job.OutputFollower;
import io.surestate.cli.job.PendingReason;
import io.surestate.cli.slurm.batch.ClusterQueries;
import io.surestate.cli.slurm.batch.ContainerJob;
import io.surestate.cli.slurm.batch.SbatchJob;
import io.surestate.cli.slurm.batch.SbatchOptions;
import io.surestate.cli.slurm.batch.Script;
import io.surestate.cli.slurm.batch.SlurmOptions;
import io.surestate.cli.slurm.batch.Submitter;
import io.surestate.cli.slurm.step.ExitGuard;
import io.surestate.cli.slurm.step.JobAllocation;
import io.surestate.cli.slurm.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Starts a step in the surrounding sbatch job, or else in a job of its own. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {
            "Start tasks on the nodes of the surrounding sbatch job, or else as a new job.",
            "Options: those of sbatch, and -l, -K, -W, -r, --overlap, --gpu-bind=none, --jobid, --pty."
        },
        footer = {"", "Examples:", "  ssctl slurm srun -N 2 -l hostname", "  ssctl slurm srun --gres=gpu:1 --pty bash"})
final class Srun extends SlurmCommand {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
    /** What the new job's own srun needs, beyond the job's variables. */
    private static final List<String> STEP_OPTIONS = List.of(
            "label",
            "kill-on-bad-exit",
            "output",
            "error",
            "open-mode",
            "mpi",
            "gpu-bind",
            "input",
            "wait",
            "propagate");

    Srun(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    int run(List<String> words) {
        SlurmOptions options = SbatchOptions.SRUN.parseUntilOperand(words);
        if (options.operands().isEmpty()) {
            throw CliException.usage("COMMAND: missing (expected: a program and its arguments)");
        }
        Submitter submitter = Submitter.of(context, "srun");
        SbatchOptions.completeForSrun(options, submitter);
        Optional<JobAllocation> allocation = JobAllocation.find(context.environment())
                .filter(own -> options.get("jobid").map(own::hasId).orElse(true));
        if (allocation.isPresent() || options.has("jobid")) {
            ContainerJob.refuseInStep(options);
        }
        if (allocation.isPresent()) {
            return new Step(context, connection, allocation.get(), options).run();
        }
        if (options.has("jobid")) {
            refuseWhatOneCommandIgnores(options);
            return enter(
                    JobNumbers.toUid(options.get("jobid").orElseThrow()),
                    options.get("nodelist").orElse(""),
                    options);
        }
        if (context.environment().containsKey("SURESTATE_JOB_UID")) {
            throw CliException.usage(
                    "srun: called in a job whose tasks already run (expected: a job of sbatch; otherwise remove srun)");
        }
        try (Session session = connection.open()) {
            return ContainerJob.isRequested(options)
                    ? runInContainers(session, options, submitter)
                    : runAsJob(session, options, submitter);
        }
    }

    private static void refuseWhatOneCommandIgnores(SlurmOptions options) {
        String reason = ", because --jobid runs one command as ssctl job exec does";
        Stream.of("ntasks", "nodes", "ntasks-per-node")
                .filter(name -> !options.list(name).equals(List.of("1")))
                .forEach(name -> options.refuse(name, "1" + reason));
        Stream.of("input", "output", "error", "chdir").forEach(name -> options.refuse(name, "none" + reason));
        if (options.list("export").stream().anyMatch(item -> !item.matches("(?i)ALL|NONE"))) {
            options.refuse("export", "no variables" + reason);
        }
    }

    private int runAsJob(Session session, SlurmOptions options, Submitter submitter) {
        SlurmSubmission submission = new SlurmSubmission(context, session);
        Script script = Script.of(
                options.operands().get(0),
                "#!/bin/sh\nexec " + (options.has("pty") ? "sleep infinity\n" : "srun \"$@\"\n"));
        Optional<JobInput> input = JobInput.open(context, options);
        if (options.get("input").filter(JobInput::isLocalFile).isPresent()) {
            options.remove("input");
        }
        List<String> arguments = new ArrayList<>();
        STEP_OPTIONS.forEach(name -> options.get(name)
                .ifPresent(value -> arguments.add("--" + name + (value.isEmpty() ? "" : "=" + value))));
        arguments.add("--");
        arguments.addAll(options.operands());
        options.remove("input");
        input.ifPresent(forwarded -> options.put(SbatchJob.STREAMED_INPUT, ""));
        Job.Builder request = submission.translate(script, options, arguments, submitter);
        request.getSpecBuilder().getGroupsBuilder(0).clearOutput().clearError().clearAppendOutput();
        SbatchJob.keepRequest(request.getSpecBuilder().getGroupsBuilder(0));
        Job job = submission.send(request, options);
        if (options.has("test-only")) {
            return ExitCode.DONE;
        }
        return ExitGuard.run(context, () -> submission.cancel(job, "srun ended"), () -> {
            if (options.has("pty")) {
                return enterOnceRunning(session, job, options, submission);
            }
            input.ifPresent(forwarded -> forwarded.forward(session, job, submission));
            OutputFollower.followFirstTask(context, session, job.getUid());
            input.ifPresent(JobInput::rethrowFailure);
            return submission.awaitTasks(job);
        });
    }

    private int runInContainers(Session session, SlurmOptions options, Submitter submitter) {
        SlurmSubmission submission = new SlurmSubmission(context, session);
        Job.Builder request = submission.translateContainerTasks(
                Script.of(options.operands().get(0), "#!/bin/sh\n"),
                options,
                options.has("pty") ? List.of("sleep", "infinity") : options.operands(),
                submitter);
        TaskGroup.Builder group = request.getSpecBuilder().getGroupsBuilder(0);
        SbatchJob.keepRequest(group);
        if (!options.has("output")) {
            group.clearOutput();
            OutputFollower.requireFollowable(group.getCount(), "more need --output");
        }
        Job job = submission.send(request, options);
        if (options.has("test-only")) {
            return ExitCode.DONE;
        }
        return ExitGuard.run(context, () -> submission.cancel(job, "srun ended"), () -> {
            if (options.has("pty")) {
                return enterOnceRunning(session, job, options, submission);
            }
            if (!options.has("output")) {
                OutputFollower.followAllTasks(context, session, job.getUid());
            }
            return submission.awaitTasks(job);
        });
    }

    private int enterOnceRunning(Session session, Job job, SlurmOptions options, SlurmSubmission submission) {
        ClusterQueries cluster = new ClusterQueries(session, context.environment());
        PendingReason reason = new PendingReason(context);
        GetJobResponse reply;
        do {
            context.pause().sleep(POLL_INTERVAL);
            reply = cluster.find(job.getUid()).orElseThrow();
            reason.observe(reply);
        } while (SlurmState.of(reply.getJob()) == SlurmState.PENDING
                || reply.getTasksList().stream().anyMatch(task -> task.getState() == TaskState.TASK_STATE_ALLOCATED));
        int code = enter(job.getUid() + "/main/0", "", options);
        submission.cancel(job, "srun ended");
        return code;
    }

    /** Runs the command once, as {@code job exec} does. */
    private int enter(String task, String node, SlurmOptions options) {
        JobExec exec = new JobExec(context, connection);
        new CommandLine(exec)
                .setExpandAtFiles(false)
                .parseArgs(Stream.concat(
                                Stream.of(options.has("pty") ? "-it" : "-i", "--node", node, "--", task),
                                options.operands().stream())
                        .toArray(String[]::new));
        return exec.call();
    }
}
