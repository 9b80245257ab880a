package io.surestate.cli.access;

import io.surestate.api.Roles;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.ListTokensRequest;
import io.surestate.api.v1.Token;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists tokens ({@code ssctl token list}). */
@Command(
        description = "List tokens, without their secrets.",
        footer = {"", "Example:", "  ssctl token list --all"})
public final class TokenList extends ClusterCommand {
    @Option(names = "--all", description = "Include revoked tokens and certificates.")
    private boolean all;

    @Mixin
    private final OutputOption output = new OutputOption();

    public TokenList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<Token> tokens =
                fetch(session).filter(token -> all || !token.getRevoked()).toList();
        printer(output).messages("tokens", tokens, Token::getId, () -> table(tokens, session));
        return ExitCode.DONE;
    }

    /** The tokens of the session's tenant, or all, by name. */
    static Stream<Token> fetch(Session session) {
        return session
                .call(AccessGrpc.getListTokensMethod(), ListTokensRequest.getDefaultInstance())
                .getTokensList()
                .stream()
                .filter(token -> session.tenant().isEmpty() || session.tenant().equals(token.getTenant()))
                .sorted(Comparator.comparing(Token::getName).thenComparingLong(Token::getCreatedMillis));
    }

    private static String table(List<Token> tokens, Session session) {
        long now = Ages.of(session.status()).nowMillis();
        Table table = new Table("ID", "NAME", "ROLE", "TENANT", "STATE", "EXPIRES (UTC)", "CREATED BY");
        for (Token token : tokens) {
            table.row(
                    token.getId(),
                    token.getName(),
                    Roles.name(token.getRole()),
                    tenant(token.getTenant()),
                    state(token, now),
                    expiry(token.getExpiresMillis()),
                    token.getCreatedBy().isEmpty() ? "(bootstrap)" : token.getCreatedBy());
        }
        return table.toString();
    }

    private static String state(Token token, long now) {
        if (token.getRevoked()) {
            return "REVOKED";
        }
        return token.getExpiresMillis() != 0 && token.getExpiresMillis() <= now ? "EXPIRED" : "ACTIVE";
    }

    static String tenant(String tenant) {
        return tenant.isEmpty() ? "(all)" : tenant;
    }

    static String expiry(long millis) {
        return millis == 0 ? "never" : Ages.moment(millis);
    }
}
