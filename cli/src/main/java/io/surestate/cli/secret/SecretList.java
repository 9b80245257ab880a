package io.surestate.cli.secret;

import io.surestate.api.v1.ListSecretsRequest;
import io.surestate.api.v1.ListSecretsResponse;
import io.surestate.api.v1.Secret;
import io.surestate.api.v1.SecretsGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists secrets ({@code ssctl secret list}). */
@Command(
        description = "List secrets and their keys, without values.",
        footer = {"", "Example:", "  ssctl secret list"})
public final class SecretList extends ClusterCommand {
    @Mixin
    private final OutputOption output = new OutputOption();

    public SecretList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<Secret> secrets = new ArrayList<>();
        session.pages(
                        SecretsGrpc.getListSecretsMethod(),
                        page -> ListSecretsRequest.newBuilder()
                                .setTenant(session.tenant())
                                .setPage(page)
                                .build(),
                        ListSecretsResponse::getPage)
                .forEach(page -> secrets.addAll(page.getSecretsList()));
        printer(output).messages("secrets", secrets, Secret::getName, () -> table(secrets));
        return ExitCode.DONE;
    }

    private static String table(List<Secret> secrets) {
        Table table = new Table("TENANT", "NAME", "KEYS", "UPDATED (UTC)", "BY", "ENCRYPTION KEY", "OWNER");
        for (Secret secret : secrets) {
            table.row(
                    secret.getTenant(),
                    secret.getName(),
                    String.join(",", secret.getKeysList()),
                    Ages.moment(secret.getUpdatedMillis()),
                    secret.getUpdatedBy(),
                    secret.getEncryptionKeyId(),
                    secret.getOwner());
        }
        return table.toString();
    }
}
