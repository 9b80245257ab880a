package io.surestate.cli.cluster;

import io.surestate.api.v1.AddServerRequest;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import java.time.Duration;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Adds a server that was started with --join ({@code ssctl server add}). */
@Command(
        description = "Add a server that was started with --join; it becomes a voter once it has caught up.",
        footer = {
            "",
            "To replace a server that lost its disk (it has lost its votes, so it must not simply restart):",
            "",
            "Example:",
            "  ssctl server remove s2",
            "  surestated --config /etc/surestate/surestated.yaml --join      on the machine of the new s2",
            "  ssctl server add machine-2:7300",
            "",
            "Under systemd, on the new machine: sudo -u surestate surestated --config FILE --init --join, then",
            "systemctl enable --now surestated."
        })
public final class ServerAdd extends ClusterCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Set<ServerRole> NO_VOTER_YET =
            Set.of(ServerRole.SERVER_ROLE_WAITING, ServerRole.SERVER_ROLE_JOINING);

    @Parameters(paramLabel = "HOST:PORT", description = "Client address of the new server.")
    private String address = "";

    public ServerAdd(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        long reported = -1;
        while (true) {
            Server server = ask(session);
            if (!NO_VOTER_YET.contains(server.getRole())) {
                context.out().println(server.getId() + " is now a voter");
                return ExitCode.DONE;
            }
            if (server.getAppliedRevision() != reported) {
                reported = server.getAppliedRevision();
                context.err().println(server.getId() + " is catching up: at revision " + reported);
            }
            context.pause().sleep(POLL_INTERVAL);
            if (Thread.currentThread().isInterrupted()) {
                throw CliException.refused("INTERRUPTED: stopped waiting; the server is still being added");
            }
        }
    }

    private Server ask(Session session) {
        return session.call(
                        ClusterGrpc.getAddServerMethod(),
                        AddServerRequest.newBuilder().setClientAddress(address).build())
                .getServer();
    }
}
