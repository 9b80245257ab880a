package io.surestate.cli.access;

import io.surestate.api.Roles;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.AuthMethod;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.manifest.dialect.EnumNames;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the caller's identity ({@code ssctl whoami}). */
@Command(
        description = "Show your principal, role and tenant.",
        footer = {"", "Example:", "  ssctl whoami"})
public final class WhoAmI extends ClusterCommand {
    private static final Duration NOTICE = Duration.ofDays(14);

    @Mixin
    private final OutputOption output = new OutputOption();

    public WhoAmI(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        Identity me = session.call(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                .getIdentity();
        printer(output).one(Resource.of(me.getPrincipal(), me), () -> table(me));
        long leftMillis = me.getExpiresMillis() - context.time().millis();
        if (me.getMethod() == AuthMethod.AUTH_METHOD_TOKEN && leftMillis > 0 && leftMillis < NOTICE.toMillis()) {
            context.err()
                    .println("ssctl: warning: this token expires at " + TokenList.expiry(me.getExpiresMillis())
                            + " (UTC); ask an operator for a new one");
        }
        return ExitCode.DONE;
    }

    private static String table(Identity me) {
        String method = me.getMethod() == AuthMethod.AUTH_METHOD_UNSPECIFIED
                ? "none (authentication is off)"
                : EnumNames.shortName(me.getMethod().getValueDescriptor()).toLowerCase(Locale.ROOT);
        Table table = new Table("PRINCIPAL", "ROLE", "TENANT", "METHOD", "ID", "EXPIRES (UTC)");
        table.row(
                me.getPrincipal(),
                Roles.name(me.getRole()),
                (me.getRole() == Role.ROLE_MEMBER || me.getRole() == Role.ROLE_PORTAL) && me.getTenantsCount() > 0
                        ? String.join(",", me.getTenantsList())
                        : TokenList.tenant(me.getTenant()),
                method,
                me.getCredentialId(),
                TokenList.expiry(me.getExpiresMillis()));
        return table.toString();
    }
}
