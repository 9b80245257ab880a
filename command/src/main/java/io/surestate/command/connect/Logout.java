package io.surestate.command.connect;

import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.oidc.LoginStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Ends a login ({@code ssctl logout}). */
@Command(
        description = "Delete the stored login for this cluster and revoke its refresh token.",
        footer = {"", "Example:", "  ssctl logout"})
public final class Logout implements Callable<Integer> {
    private final CliContext context;
    private final Connection connection;

    public Logout(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    @Override
    public Integer call() {
        try {
            List<LoginStore.Entry> removed = connection.logins().remove();
            removed.forEach(this::revoke);
            context.out().println(removed.isEmpty() ? "not logged in" : "logged out");
            return ExitCode.DONE;
        } catch (IOException e) {
            throw CliException.usage("the login cannot be deleted: " + e);
        }
    }

    private void revoke(LoginStore.Entry login) {
        try {
            login.client().revoke(login.tokens());
        } catch (IOException e) {
            context.err().println("ssctl: the refresh token was deleted but not revoked: " + e.getMessage());
        }
    }
}
