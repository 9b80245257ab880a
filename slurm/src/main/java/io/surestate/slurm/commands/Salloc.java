package io.surestate.slurm.commands;

import io.surestate.api.JobNumbers;
import io.surestate.api.v1.Job;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Submitter;
import io.surestate.command.output.Verbatim;
import io.surestate.command.script.Script;
import io.surestate.slurm.batch.Components;
import io.surestate.slurm.batch.SbatchOptions;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.step.ExitGuard;
import io.surestate.slurm.step.Immediate;
import io.surestate.slurm.submit.AttachedJob;
import io.surestate.slurm.submit.InteractiveJob;
import io.surestate.slurm.submit.SlurmErrors;
import io.surestate.slurm.submit.SlurmSubmission;
import io.surestate.slurm.submit.Verbosity;
import java.util.List;
import picocli.CommandLine.Command;

/** Allocates nodes for a shell or a command. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {"Allocate nodes, and run a command or your shell on the first. The job ends with it."},
        footer = {"", "Examples:", "  ssctl slurm salloc -N 2 --gpus-per-node 8 -t 60"})
final class Salloc extends SlurmCommand {
    Salloc(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: those of sbatch for resources and times, and "
                + SlurmHelp.enumerate(SbatchOptions.SALLOC.mainOptions(), " and ") + ".");
    }

    @Override
    int run(List<String> words) {
        return SlurmErrors.withExitCode(context.environment(), () -> submit(words));
    }

    private int submit(List<String> words) {
        SlurmOptions commandLine = Components.parseJob(SbatchOptions.SALLOC, words);
        Submitter submitter = Submitter.of(context, "salloc");
        SlurmOptions options = SbatchOptions.mergeForSalloc(commandLine, submitter);
        Verbosity log = new Verbosity("salloc", options, context.err());
        log.listOptions();
        boolean detached = options.has(JobOption.NO_SHELL);
        if (detached) {
            commandLine.requireNoOperands();
        }
        Script script = Script.of(
                commandLine.operands().stream().findFirst().orElse("interactive"),
                detached ? "#!/bin/sh\nexec sleep infinity\n" : InteractiveJob.SCRIPT);
        List<String> command = commandLine.operands().isEmpty()
                ? List.of(context.environment().getOrDefault("SHELL", "/bin/sh"))
                : commandLine.operands();
        try (Session session = connection.open()) {
            SlurmSubmission submission = new SlurmSubmission(context, session);
            Job job = submission.send(submission.translateAttached(script, options, List.of(), submitter), log);
            if (options.has(JobOption.TEST_ONLY)) {
                return ExitCode.DONE;
            }
            AttachedJob attached = new AttachedJob(context, session, log, job);
            Runnable revoke = () -> {
                submission.cancel(job, "salloc ended");
                attached.announceRevocation();
            };
            return ExitGuard.run(context, revoke, () -> {
                InteractiveJob interactive = new InteractiveJob(context, session, job);
                if (!interactive.awaitStart(connection, attached)) {
                    submission.cancel(job, "--immediate has passed");
                    return Immediate.refuse(context, "salloc", "Unable to allocate resources");
                }
                log.info("Granted job allocation " + JobNumbers.of(job.getUid()));
                if (options.has(JobOption.BELL) && !options.has(JobOption.NO_BELL) && context.interactive()) {
                    Verbatim.print(context.out(), "\007");
                    context.out().flush();
                }
                if (detached) {
                    return ExitCode.DONE;
                }
                int code = interactive.run(command, context.interactive());
                log.info("Relinquishing job allocation " + JobNumbers.of(job.getUid()));
                return code;
            });
        }
    }
}
