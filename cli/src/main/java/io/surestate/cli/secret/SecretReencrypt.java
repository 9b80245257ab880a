package io.surestate.cli.secret;

import io.surestate.api.v1.ReencryptSecretsRequest;
import io.surestate.api.v1.ReencryptSecretsResponse;
import io.surestate.api.v1.SecretsGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import picocli.CommandLine.Command;

/** Finishes the rotation of the key ({@code ssctl secret reencrypt}). */
@Command(
        description = "Make all secrets and jobs readable with the first key of the servers' secretKeyFile alone.",
        footer = {"", "Example:", "  ssctl secret reencrypt"})
public final class SecretReencrypt extends ClusterCommand {
    public SecretReencrypt(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        int done = 0;
        ReencryptSecretsResponse reply;
        do {
            reply = session.call(
                    SecretsGrpc.getReencryptSecretsMethod(),
                    ReencryptSecretsRequest.newBuilder()
                            .setHeader(session.header(""))
                            .build());
            done += reply.getReencrypted();
        } while (reply.getRemaining() > 0);
        context.out().println("Secrets re-encrypted with key " + reply.getEncryptionKeyId() + ": " + done);
        if (reply.getUnreadable() > 0) {
            throw CliException.refused(
                    "FAILED: secrets and live jobs that the leader cannot decrypt: " + reply.getUnreadable()
                            + " (expected: the keys that ssctl secret list and job explain name in secretKeyFile; or set those secrets again, and cancel those jobs)");
        }
        return ExitCode.DONE;
    }
}
