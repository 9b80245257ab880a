package io.surestate.cli.job.follow;

import io.surestate.api.v1.OutputSource;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.OutputFollower;
import io.surestate.command.follow.OutputView;
import io.surestate.command.follow.TaskSelector;
import io.surestate.command.input.Values;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the output of a job's tasks ({@code ssctl job logs}). */
@Command(
        description =
                "Show standard output and error of a job's tasks; with several tasks, each line is prefixed with its task.",
        footer = {
            "",
            "Examples:",
            "  ssctl job logs count-up",
            "  ssctl job logs count-up/worker/0 -f --tail 20 --timestamps",
            "  ssctl job logs count-up --group worker --index 0 --attempt 1 --stderr"
        })
public final class JobLogs extends ClusterCommand {

    @Parameters(paramLabel = "JOB[/GROUP/INDEX]", description = "Job name, uid or number, optionally with a task.")
    private String job = "";

    @Option(
            names = {"-f", "--follow"},
            description = "Stream output until the job ends, across attempts.")
    private boolean follow;

    @Option(names = "--group", paramLabel = "GROUP", description = "Only this group. Default: all.")
    private String group = "";

    @Option(names = "--index", paramLabel = "N", description = "Only this task of each group. Default: all.")
    private int index = -1;

    @Option(names = "--attempt", paramLabel = "N", description = "Attempt number. Default: the latest.")
    private int attempt;

    @Option(names = "--stdout", description = "Show only standard output.")
    private boolean stdout;

    @Option(names = "--stderr", description = "Show only standard error, on standard output.")
    private boolean stderr;

    @Option(
            names = "--tail",
            paramLabel = "N",
            description = "Begin with the last N lines of each task's standard output and error. Default: all.")
    private Optional<Integer> tail = Optional.empty();

    @Option(
            names = "--timestamps",
            description =
                    "Begin each line with the second in which it was written, in UTC, or with - if that is unknown.")
    private boolean timestamps;

    public JobLogs(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        TaskSelector choice = choice();
        tail.filter(lines -> lines < 0 || lines > OutputView.TAIL_MAX).ifPresent(lines -> {
            throw Values.bad("--tail", lines.toString(), "0 to " + OutputView.TAIL_MAX);
        });
        OutputFollower outputs = new OutputFollower(context, session)
                .showing(new OutputView(tail.map(OptionalInt::of).orElseGet(OptionalInt::empty), timestamps));
        if (follow) {
            outputs.follow(choice);
        } else {
            outputs.show(choice);
        }
        return outputs.exitCode(ExitCode.DONE);
    }

    private TaskSelector choice() {
        List<OutputSource> sources = stdout == stderr
                ? TaskSelector.all(job).sources()
                : List.of(stderr ? OutputSource.OUTPUT_SOURCE_STDERR : OutputSource.OUTPUT_SOURCE_STDOUT);
        return new TaskSelector(job, group, index, attempt, sources).parsed();
    }
}
