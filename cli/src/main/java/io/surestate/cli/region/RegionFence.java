package io.surestate.cli.region;

import io.surestate.api.Words;
import io.surestate.api.v1.FenceRegionRequest;
import io.surestate.api.v1.FenceRegionResponse;
import io.surestate.api.v1.RegionsGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.ConfirmationPrompt;
import io.surestate.command.input.RequestIdOption;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes jobs back from a peer without its word ({@code ssctl region fence}). */
@Command(
        description = "Declare that the jobs sent to a region do not run there, so that they go elsewhere.",
        footer = {
            "",
            "A job that has run there, or still does, then runs twice. When the region answers again, its copies are cancelled.",
            "",
            "Examples:",
            "  ssctl region fence west --stopped",
            "  ssctl region fence west --job train --stopped --confirm west"
        })
public final class RegionFence extends ClusterCommand {
    @Parameters(paramLabel = "REGION", description = "Name of the peer.")
    private String name = "";

    @Option(names = "--job", paramLabel = "JOB", description = "Only this job. Default: all that were sent there.")
    private Optional<String> job = Optional.empty();

    @Option(names = "--stopped", description = "Confirm that they do not run there. Required.")
    private boolean stopped;

    @Option(
            names = "--confirm",
            paramLabel = "REGION",
            description = "Repeat the region's name to skip the confirmation prompt.")
    private String confirm = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public RegionFence(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (job.filter(String::isEmpty).isPresent()) {
            throw CliException.usage("--job: empty (expected: a job, or no --job for all)");
        }
        if (!stopped) {
            throw CliException.usage(
                    "--stopped: missing (expected: given; make sure first that the jobs do not run there)");
        }
        if (confirm.isEmpty()) {
            new ConfirmationPrompt(context)
                    .require(
                            "Jobs that still run in " + name + ", or have run there, will run twice.",
                            name,
                            "--confirm REGION");
        } else if (!confirm.equals(name)) {
            throw CliException.usage("--confirm: " + confirm + " (expected: " + name + ")");
        }
        FenceRegionResponse reply = session.call(
                RegionsGrpc.getFenceRegionMethod(),
                FenceRegionRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setName(name)
                        .setJob(job.orElse(""))
                        .setStopped(true)
                        .build());
        context.out().println(Words.counted(reply.getJobs(), "job") + " taken back from " + name);
        return ExitCode.DONE;
    }
}
