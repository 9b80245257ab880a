package io.surestate.cli.access;

import io.surestate.api.Names;
import io.surestate.api.Roles;
import io.surestate.api.Tokens;
import io.surestate.api.limits.AccessLimits;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.CreateTokenRequest;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.Token;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Durations;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Generates a token and registers its hash ({@code ssctl token create}). */
@Command(
        description =
                "Create a bearer token and print it once. --tenant limits it to a tenant, and is required for members and users. A portal also gets the tenants below it.",
        footer = {
            "",
            "Examples:",
            "  ssctl token create alice --tenant vision",
            "  ssctl token create hub --role portal --tenant research",
            "  ssctl token create prometheus --role metrics --ttl 365d"
        })
public final class TokenCreate extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "The principal, usually the account name on the nodes.")
    private String name = "";

    @Option(names = "--role", paramLabel = "ROLE", description = "One of " + Roles.CLIENT_ROLES + ". Default: member.")
    private String role = Roles.name(Roles.DEFAULT);

    @Option(names = "--ttl", paramLabel = "DURATION", description = "Lifetime, 1s to 3650d. Default: 90d.")
    private String ttl = "90d";

    @Mixin
    private final OutputOption output = new OutputOption();

    public TokenCreate(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        Role parsed = Roles.named(role.toLowerCase(Locale.ROOT))
                .orElseThrow(() -> CliException.usage(Names.message("--role", role, Roles.CLIENT_ROLES)));
        if ((parsed == Role.ROLE_MEMBER || parsed == Role.ROLE_USER)
                && session.tenant().isEmpty()) {
            throw CliException.usage("--tenant: absent (expected: the user's tenant, such as --tenant default)");
        }
        Roles.clientProblem(name, parsed, session.tenant()).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
        long ttlMillis = Durations.of("--ttl", ttl).toMillis();
        if (ttlMillis < AccessLimits.TOKEN_TTL_MILLIS_MIN || ttlMillis > AccessLimits.TOKEN_TTL_MILLIS_MAX) {
            throw CliException.usage(Names.message("--ttl", ttl, "1s to 3650d"));
        }
        String secret = Tokens.generate();
        Token token = session.call(
                        AccessGrpc.getCreateTokenMethod(),
                        CreateTokenRequest.newBuilder()
                                .setHeader(session.header(""))
                                .setName(name)
                                .setRole(parsed)
                                .setTenant(session.tenant())
                                .setTtlMillis(ttlMillis)
                                .setSha256(Tokens.sha256Hex(secret))
                                .build())
                .getToken();
        context.err()
                .println("Created token " + token.getId() + " for " + name + ", valid until "
                        + Ages.moment(token.getExpiresMillis()) + " UTC. It is shown only once.");
        printer(output)
                .one(
                        new Resource(secret, (writer, json) -> {
                            writer.fields(token, json);
                            json.writeStringField("token", secret);
                        }),
                        () -> secret + "\n");
        return ExitCode.DONE;
    }
}
