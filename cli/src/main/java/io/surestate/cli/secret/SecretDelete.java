package io.surestate.cli.secret;

import io.surestate.api.v1.DeleteSecretRequest;
import io.surestate.api.v1.SecretsGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a secret ({@code ssctl secret delete}). */
@Command(
        description = "Delete a secret. Running tasks keep its values; tasks that need it fail when they start.",
        footer = {"", "Example:", "  ssctl secret delete hf-token"})
public final class SecretDelete extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "Name of the secret in your tenant.")
    private String name = "";

    @Option(
            names = "--owner",
            paramLabel = "NAME",
            description = "As an admin, delete the private secret of this principal.")
    private String owner = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public SecretDelete(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        session.call(
                SecretsGrpc.getDeleteSecretMethod(),
                DeleteSecretRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setName(name)
                        .setOwner(owner)
                        .build());
        context.out().println("secret " + name + " deleted");
        return ExitCode.DONE;
    }
}
