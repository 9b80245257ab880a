package io.surestate.cli.cluster;

import io.surestate.api.v1.AddServerRequest;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.cli.CliContext;
import io.surestate.cli.CliException;
import io.surestate.cli.ExitCode;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ssctl server add}. */
@Command(
        description = "Let a server vote that was started with --join, once it is brought up to date.",
        footer = {
            "",
            "In place of a server that lost its disk, which must not come back by itself: it has forgotten its votes.",
            "",
            "Example:",
            "  ssctl server remove s2",
            "  surestated --config /etc/surestate/surestated.yaml --join      on the machine of the new s2",
            "  ssctl server add machine-2:7300",
            "",
            "Under systemd, on the new machine: sudo -u surestate surestated --config FILE --init --join, then",
            "systemctl enable --now surestated."
        })
public final class ServerAdd implements Callable<Integer> {
    private static final Duration LOOK = Duration.ofMillis(500);
    private static final Set<ServerRole> NO_VOTER_YET =
            Set.of(ServerRole.SERVER_ROLE_WAITING, ServerRole.SERVER_ROLE_JOINING);

    private final CliContext context;
    private final Connection connection;

    @Parameters(paramLabel = "HOST:PORT", description = "Where the new server listens for clients.")
    private String address = "";

    public ServerAdd(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    @Override
    public Integer call() {
        try (Session session = connection.open()) {
            long told = -1;
            while (true) {
                Server server = ask(session);
                if (!NO_VOTER_YET.contains(server.getRole())) {
                    context.out().println(server.getId() + " votes");
                    return ExitCode.DONE;
                }
                if (server.getAppliedRevision() != told) {
                    told = server.getAppliedRevision();
                    context.err().println(server.getId() + " is catching up: at revision " + told);
                }
                context.pause().sleep(LOOK);
                if (Thread.currentThread().isInterrupted()) {
                    throw CliException.refused("INTERRUPTED: stopped waiting; the server is taken in all the same");
                }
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
