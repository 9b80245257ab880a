package io.surestate.slurm.commands;

import io.surestate.api.JobNumbers;
import io.surestate.api.v1.Job;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.ManifestFiles;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.command.script.Script;
import io.surestate.slurm.batch.Components;
import io.surestate.slurm.batch.SbatchOptions;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.submit.SlurmErrors;
import io.surestate.slurm.submit.SlurmSubmission;
import io.surestate.slurm.submit.Verbosity;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Submits a Slurm batch script. */
@Command(
        preprocessor = SlurmCommand.RawArguments.class,
        description = {"Submit a script that runs once, on the job's first node."},
        footer = {
            "",
            "Examples:",
            "  ssctl slurm sbatch train.sh",
            "  ssctl slurm sbatch --parsable -d afterok:17 --wrap 'python3 report.py'"
        })
final class Sbatch extends SlurmCommand {

    Sbatch(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    List<String> describeOptions() {
        return List.of("Options: " + String.join(", ", SbatchOptions.SBATCH.mainOptions())
                + " and the others in docs/reference/slurm.md.");
    }

    @Override
    int run(List<String> words) {
        return SlurmErrors.withExitCode(context.environment(), () -> submit(words));
    }

    private int submit(List<String> words) {
        SlurmOptions commandLine = Components.parseJob(SbatchOptions.SBATCH, words);
        Script script = script(commandLine);
        if (script.has(Script.SURESTATE) && !script.has(Script.SBATCH)) {
            throw CliException.usage(script.source()
                    + ": has #SURESTATE lines (expected: #SBATCH lines; submit it with ssctl job submit)");
        }
        Submitter submitter = Submitter.of(context, "sbatch");
        SlurmOptions options = SbatchOptions.merge(script, commandLine, submitter);
        Verbosity log = new Verbosity("sbatch", options, context.err());
        log.listOptions();
        if (options.has(JobOption.WAIT)) {
            context.caller().attach();
        }
        try (Session session = connection.open()) {
            SlurmSubmission submission = new SlurmSubmission(context, session);
            Job job = submission.sendScript(
                    script, commandLine.operands().stream().skip(1).toList(), submitter, log);
            if (options.has(JobOption.TEST_ONLY)) {
                return ExitCode.DONE;
            }
            if (options.has(JobOption.PARSABLE) || !options.has(JobOption.QUIET)) {
                context.out()
                        .println((options.has(JobOption.PARSABLE) ? "" : "Submitted batch job ")
                                + JobNumbers.of(job.getUid()));
                context.out().flush();
            }
            return options.has(JobOption.WAIT) ? submission.awaitScript(job) : ExitCode.DONE;
        }
    }

    private Script script(SlurmOptions commandLine) {
        Optional<String> file = commandLine.operands().stream().findFirst();
        if (commandLine.has(JobOption.WRAP) && file.isPresent()) {
            throw Values.bad("script", file.get(), "none with --wrap");
        }
        if (file.filter(String::isEmpty).isPresent()) {
            throw Values.bad("script", "", "the name of a batch script");
        }
        return commandLine
                .get(JobOption.WRAP)
                .map(command -> Script.of("wrap", "#!/bin/sh\n" + command + "\n"))
                .orElseGet(() -> {
                    if (file.isPresent()
                            && context.caller().status(Path.of(file.get())).isEmpty()) {
                        throw CliException.usage(file.get() + ": no such file (expected: a batch script)")
                                .inSlurm("Unable to open file");
                    }
                    return ManifestFiles.read(
                            context.caller(),
                            file.orElse("-"),
                            context.in(),
                            "a batch script",
                            (source, text) -> Script.of(file.orElse("sbatch"), text));
                });
    }
}
