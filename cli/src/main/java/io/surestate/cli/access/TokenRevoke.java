package io.surestate.cli.access;

import io.surestate.api.Names;
import io.surestate.api.Tokens;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.RevokeTokenRequest;
import io.surestate.api.v1.Token;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Revokes a token or a certificate ({@code ssctl token revoke}). */
@Command(
        description =
                "Revoke a token, or the certificate of a client, agent or login host. Its open streams end; its jobs keep running.",
        footer = {"", "Examples:", "  ssctl token revoke alice", "  ssctl token revoke --certificate cert.pem"})
public final class TokenRevoke extends ClusterCommand {
    @Parameters(
            paramLabel = "ID|NAME",
            arity = "0..1",
            description = "Token id, or the name of a principal that has one token.")
    private String token = "";

    @Option(names = "--certificate", paramLabel = "FILE", description = "Revoke this certificate instead.")
    private @Nullable Path certificate;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public TokenRevoke(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (token.isEmpty() == (certificate == null)) {
            throw CliException.usage("ID|NAME or --certificate: " + (token.isEmpty() ? "neither" : "both")
                    + " given (expected: one of them)");
        }
        RevokeTokenRequest.Builder request =
                RevokeTokenRequest.newBuilder().setHeader(session.header(mutation.requestId()));
        if (certificate == null) {
            request.setId(id(session));
        } else {
            request.setCertificate(read(certificate));
        }
        Token revoked =
                session.call(AccessGrpc.getRevokeTokenMethod(), request.build()).getToken();
        printer(output)
                .one(
                        Resource.of(revoked.getId(), revoked),
                        () -> "Revoked " + revoked.getId() + " of " + revoked.getName() + ".\n");
        if (certificate != null) {
            context.err()
                    .println(
                            "Delete its directory in the cluster directory too, or ssctl cluster renew --all issues a new certificate.");
        }
        return ExitCode.DONE;
    }

    private String id(Session session) {
        if (Tokens.isId(token)) {
            return token;
        }
        if (token.startsWith(Tokens.PREFIX) && token.length() == Tokens.CHARS) {
            return Tokens.id(Tokens.sha256Hex(token));
        }
        List<String> ids = TokenList.fetch(session)
                .filter(known -> known.getName().equals(token) && !known.getRevoked())
                .map(Token::getId)
                .toList();
        if (ids.size() != 1) {
            throw CliException.usage(Names.message(
                    "token",
                    Tokens.redact(token),
                    ids.isEmpty()
                            ? "the id or name of a token that is not revoked yet; see ssctl token list"
                            : "one of its ids: " + String.join(", ", ids)));
        }
        return ids.get(0);
    }

    /** Sends the certificate alone, also if the file holds a key. */
    private static String read(Path file) {
        try {
            return Pem.encode(Pem.certificates(file).subList(0, 1));
        } catch (TlsException unreadable) {
            throw CliException.usage("--certificate: " + unreadable.getMessage());
        }
    }
}
