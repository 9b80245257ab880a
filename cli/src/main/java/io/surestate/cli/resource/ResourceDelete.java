package io.surestate.cli.resource;

import io.surestate.api.ConfigResources;
import io.surestate.api.Tokens;
import io.surestate.api.v1.ChangeResourcesResponse;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.DeleteResourcesRequest;
import io.surestate.api.v1.ResourceRef;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.Warnings;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes objects ({@code ssctl delete}). */
@Command(
        description = "Delete objects, such as tenants and reservations: all of them, or none.",
        footer = {
            "",
            "A token is revoked. Deleting historylimits lifts the limits, and deleting queuesettings or rules restores the defaults. Jobs, nodes, allocations, holds and servers take the arguments and options of their own commands instead; see for example ssctl delete job --help. A live job is cancelled, and a finished one stays in the history.",
            "",
            "Examples:",
            "  ssctl delete reservation firmware",
            "  ssctl delete job train",
            "  ssctl delete -f config/old.yaml"
        })
public final class ResourceDelete extends ClusterCommand {
    @Parameters(
            paramLabel = "KIND NAME",
            arity = "0..*",
            description = "A kind and names, or each object as KIND/NAME.")
    private List<String> words = new ArrayList<>();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "PATH",
            description = ResourceFiles.OPTION)
    private List<String> files = new ArrayList<>();

    @Option(names = "--ignore-missing", description = "Succeed also if an object does not exist.")
    private boolean ignoreMissing;

    @Mixin
    private final OutputOption output = new OutputOption();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public ResourceDelete(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (files.isEmpty() == words.isEmpty()
                || (words.size() == 1 && !words.get(0).contains("/"))) {
            throw CliException.usage("objects: " + (files.isEmpty() ? "missing" : "given beside -f")
                    + " (expected: KIND NAME, or -f PATH)");
        }
        DeleteResourcesRequest.Builder request = DeleteResourcesRequest.newBuilder()
                .addAllResources(
                        files.isEmpty()
                                ? ObjectNames.references(words)
                                : ResourceFiles.read(files, context.caller(), context.in(), session.tenant()).stream()
                                        .map(ResourceDelete::reference)
                                        .toList())
                .setIgnoreMissing(ignoreMissing);
        request.setHeader(session.header(mutation.requestId()));
        ChangeResourcesResponse reply = KindName.explained(
                request.getResourcesList().stream().map(ResourceRef::getKind).toList(),
                () -> session.call(ConfigurationGrpc.getDeleteResourcesMethod(), request.build()));
        Warnings.print(context, reply.getWarningsList());
        ResourceResults.print(printer(output), reply);
        return ExitCode.DONE;
    }

    private static ResourceRef reference(ConfigResource resource) {
        String hash = resource.getToken().getSha256();
        ResourceRef.Builder reference = ResourceRef.newBuilder()
                .setKind(ConfigResources.kind(resource))
                .setName(Tokens.isSha256(hash) ? Tokens.id(hash) : ConfigResources.name(resource));
        if (reference.getName().isEmpty() && (resource.hasHistorylimits() || resource.hasQueuesettings())) {
            reference.setName("cluster");
        }
        if (resource.hasExpectedRevision()) {
            reference.setExpectedRevision(resource.getExpectedRevision());
        }
        return reference.build();
    }
}
