package io.surestate.cli.job.change;

import io.surestate.api.v1.JobPatch;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.cli.job.submit.SchedulingOptions;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.input.Times;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the scheduling fields of a job ({@code ssctl job update}). */
@Command(
        description =
                "Change the time limit, priority or other scheduling fields of a job, or of an array and its elements.",
        footer = {
            "",
            "Only an admin or an operator of a login host can extend the time limit of a job that has started.",
            "",
            "Examples:",
            "  ssctl job update train --time 12h",
            "  ssctl job update sweep --priority -10 --max-running 20",
            "  ssctl job update 'sweep_[90-99]' --time 4h"
        })
public final class JobUpdate extends ClusterCommand {
    @Parameters(
            index = "0",
            paramLabel = "JOB",
            description = "Job name, uid or number; or elements such as sweep_7 and sweep_[7-9].")
    private String job = "";

    @Option(
            names = "--time",
            paramLabel = "LIMIT",
            description =
                    "Time limit of each attempt, counted from the start of its tasks: 1h30m, Slurm's forms, or infinite. Default: unchanged.")
    private Optional<String> time = Optional.empty();

    @Option(
            names = "--priority",
            paramLabel = "N",
            description = "Priority, -1000 to the tenant's maxPriority, which is 0 unless set. Default: unchanged.")
    private Optional<Integer> priority = Optional.empty();

    @Option(
            names = "--max-running",
            paramLabel = "N",
            description = "How many elements of an array run at once; 0 for no limit. Default: unchanged.")
    private Optional<Integer> maxRunning = Optional.empty();

    @Option(
            names = "--min-time",
            paramLabel = "LIMIT",
            description = "Least time limit with which a pending job may start; 0 for none. Default: unchanged.")
    private Optional<String> minTime = Optional.empty();

    @Option(
            names = "--not-before",
            paramLabel = "TIME",
            description = "Earliest start of a pending job, or none. Default: unchanged.")
    private Optional<String> notBefore = Optional.empty();

    @Option(
            names = "--deadline",
            paramLabel = "TIME",
            description = "Deadline of a pending job, or none. Default: unchanged.")
    private Optional<String> deadline = Optional.empty();

    @Option(
            names = "--dependency",
            paramLabel = "LIST",
            description = "All dependencies of a pending job, in Slurm's form; empty for none. Default: unchanged.")
    private Optional<String> dependency = Optional.empty();

    @Option(names = "--class", paramLabel = "CLASS", description = "Partition of a pending job. Default: unchanged.")
    private Optional<String> jobClass = Optional.empty();

    @Option(names = "--qos", paramLabel = "CLASS", description = "QOS of a pending job. Default: unchanged.")
    private Optional<String> qos = Optional.empty();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public JobUpdate(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {

        UpdateJobRequest.Builder request = UpdateJobRequest.newBuilder();
        time.map(SchedulingOptions::limitMillis).ifPresent(request::setTimeLimitMillis);
        priority.ifPresent(request::setPriority);
        JobPatch patch = patch();
        if (!patch.equals(JobPatch.getDefaultInstance())) {
            request.setChanges(patch);
        } else if (time.isEmpty() && priority.isEmpty()) {
            throw CliException.usage("change: missing (expected: --time, --priority or another that --help lists)");
        }
        new JobUpdates(context, session, mutation)
                .send(job, request.build(), (name, phase) -> context.out().println(name + " updated"));
        return ExitCode.DONE;
    }

    private JobPatch patch() {
        JobPatch.Builder changes = JobPatch.newBuilder();
        maxRunning.ifPresent(changes::setMaxRunning);
        minTime.map(text -> Times.limitMillis("--min-time", text)).ifPresent(changes::setMinTimeLimitMillis);
        notBefore.map(text -> instant("--not-before", text)).ifPresent(changes::setNotBeforeMillis);
        deadline.map(text -> instant("--deadline", text)).ifPresent(changes::setDeadlineMillis);
        dependency.map(SchedulingOptions::dependencyList).ifPresent(changes::setDependencies);
        jobClass.ifPresent(changes::setJobClass);
        qos.ifPresent(changes::setQos);
        return changes.build();
    }

    private long instant(String option, String text) {
        return text.equals("none")
                ? 0
                : Times.futureMillis(
                        option,
                        text,
                        context.time().instant().atZone(context.caller().zone()));
    }
}
