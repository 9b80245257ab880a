package io.surestate.cli.job.submit;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.JobWaiter;
import io.surestate.command.follow.OutputFollower;
import io.surestate.command.input.GeneratedName;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.input.Submitter;
import io.surestate.command.script.CallerLimits;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Submits a command as a single-group job ({@code ssctl job run}). */
@Command(
        description = "Run a command as a job and print the job's name.",
        footer = {
            "",
            "Examples:",
            "  ssctl job run --follow -- echo hello",
            "  ssctl job run --name train --count 4 --cpu 2 --memory 8Gi --gpus 1 -- python3 train.py",
            "  ssctl job run --image nvcr.io/nvidia/pytorch:25.01-py3 --gpus 1 --mount /data:ro -- python3 /data/train.py",
            "  ssctl job run --array 0-99%%5 --time 2h --chdir . --output out/%%a.log -- ./sweep",
            "  ssctl job run --upload . --follow -- python3 train.py",
            "  ssctl job run --gpus 1 -it -- bash",
            "  ssctl job run --gpus 1 --gpu-share 250m -- python3 notebook.py",
            "  ssctl job run --count 64 --min-count 32 --spares 1 --gpus 8 -- ./train",
            "  ssctl job run --count 16 --gpus 4 --pack supernode --require-pack -- ./train"
        })
public final class JobRun extends ClusterCommand {

    @Mixin
    private final JobOptions options = new JobOptions();

    @Option(
            names = {"-i", "--stdin"},
            description = "Forward standard input. The job ends with ssctl, which exits with the command's code.")
    private boolean input;

    @Option(
            names = {"-t", "--tty"},
            description = "Allocate a terminal. The job ends with ssctl, which exits with the command's code.")
    private boolean terminal;

    @Mixin
    private final SubmitOptions submit = new SubmitOptions();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final UploadOption upload = new UploadOption();

    @Parameters(
            arity = "0..*",
            paramLabel = "COMMAND",
            description = "Program and arguments, after --. Default, with --image: the image's entrypoint.")
    private List<String> command = List.of();

    private final Connection connection;

    public JobRun(CliContext context, Connection connection) {
        super(context, connection);
        this.connection = connection;
    }

    @Override
    protected int execute(Session session) {
        boolean interactive = input || terminal;
        if (interactive) {
            context.caller().requireOwnProcess();
        } else if (submit.follows() || submit.waits()) {
            context.caller().attach();
        }
        Submitter submitter = Submitter.of(context, "ssctl");
        if (command.isEmpty() && !options.hasImage()) {
            throw CliException.usage("COMMAND: missing (expected: a program and its arguments after --, or --image)");
        }
        Job.Builder request = JobOptions.newJob(
                GeneratedName.of(command.isEmpty() ? "container" : command.get(0), context.random()), command);
        options.applyTo(request, submitter);
        CallerLimits.passGroup(submitter, request.getSpecBuilder().getGroupsBuilder(0));
        if (command.isEmpty()) {
            request.getSpecBuilder()
                    .getGroupsBuilder(0)
                    .setImageEntrypoint(true)
                    .setImageWorkingDir(true);
        }
        if (interactive) {
            InteractiveRun.prepare(request.getSpecBuilder());
        }
        RequestHeader header = session.header(mutation.requestId()).toBuilder()
                .setValidateOnly(submit.dryRun())
                .build();
        SubmitJobRequest asked = SubmitJobRequest.newBuilder()
                .setHeader(header)
                .setAllowFuture(submit.allowFuture())
                .setAttach(submit.follows()
                        && !interactive
                        && OutputFollower.isFollowable(
                                request.getSpec().getGroups(0).getCount()))
                .build();
        Job job = upload.addTo(new Submission(request.build()), session, submit.dryRun(), submitter)
                .send(session, asked, submitter);
        if (submit.dryRun()) {
            return Submission.printDryRun(context, session, List.of(job), options.format());
        }
        if (interactive) {
            return InteractiveRun.enter(context, connection, session, job, command, input, terminal);
        }
        if (submit.follows()) {
            return Submission.follow(context, session, job);
        }
        Submission.print(context, List.of(job), options.format(), "");
        context.out().flush();
        return submit.waits() ? new JobWaiter(context, session).await(job.getUid()) : ExitCode.DONE;
    }
}
