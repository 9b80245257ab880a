package io.surestate.cli.resource;

import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.ChangeResourcesResponse;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.Warnings;
import io.surestate.command.cluster.StoredResources;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Creates and changes objects ({@code ssctl apply}). */
@Command(
        description = "Create or change the objects in files, such as tenants and reservations: all of them, or none.",
        footer = {
            "",
            "Examples:",
            "  ssctl apply -f config/",
            "  echo 'tenant: {name: vision, weight: 2}' | ssctl apply -f -"
        })
public final class ResourceApply extends ClusterCommand {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "PATH",
            required = true,
            description = ResourceFiles.OPTION)
    private List<String> files = new ArrayList<>();

    @Option(names = "--replace", description = ResourceMerge.REPLACE_OPTION)
    private boolean replace;

    @Mixin
    private final OutputOption output = new OutputOption();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public ResourceApply(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<FileResource> given = ResourceFiles.withKeys(files, context, session, false);
        // A request with a given id must stay the same when it is repeated.
        boolean guarded = mutation.requestId().isEmpty();
        Supplier<Integer> attempt = () -> apply(session, new ResourceMerge(session, given, replace, guarded));
        return guarded && given.stream().noneMatch(one -> one.resource().hasExpectedRevision())
                ? StoredResources.untilCurrent(attempt)
                : attempt.get();
    }

    private int apply(Session session, ResourceMerge merge) {
        ApplyResourcesRequest.Builder request = ApplyResourcesRequest.newBuilder()
                .addAllResources(merge.resources())
                .addAllExpected(merge.expected());
        request.setHeader(session.header(mutation.requestId()));
        // The notes come first, because a kept value may be the cause of a refusal.
        merge.printNotes(context);
        ChangeResourcesResponse response = session.call(ConfigurationGrpc.getApplyResourcesMethod(), request.build());
        ResourceResults.print(printer(output), response);
        context.out().flush();
        Warnings.print(context, response.getWarningsList());
        Stream.concat(
                        Stream.concat(
                                MemberWarnings.of(session, request.getResourcesList()).stream(),
                                PartitionWarnings.of(session, request.getResourcesList()).stream()),
                        ReservationWarnings.of(
                                request.getResourcesList(),
                                response,
                                context.time().millis())
                                .stream())
                .forEach(warning -> context.err().println("ssctl: warning: " + warning));
        return ExitCode.DONE;
    }
}
