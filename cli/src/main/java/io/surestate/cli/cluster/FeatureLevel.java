package io.surestate.cli.cluster;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.ListServersResponse;
import io.surestate.api.v1.RaiseFeatureLevelRequest;
import io.surestate.api.v1.RaiseFeatureLevelResponse;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.Comparator;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows or raises the feature level ({@code ssctl cluster level}). */
@Command(
        description = "Show or raise the feature level, which decides how all servers apply commands.",
        footer = {
            "",
            "After an upgrade the cluster behaves as before until the level is raised. Raising needs every server to be up and to support",
            "the new level, and cannot be undone: older versions cannot open the data afterwards.",
            "",
            "Examples:",
            "  ssctl cluster level",
            "  ssctl cluster level --raise"
        })
public final class FeatureLevel extends ClusterCommand {

    @Option(names = "--raise", description = "Raise it to the highest level that the leader supports.")
    private boolean raise;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public FeatureLevel(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (raise) {
            raise(session);
        } else {
            show(session);
        }
        return ExitCode.DONE;
    }

    /** Returns why the servers of this version answer no client at a level, where 0 is unknown. */
    public static Optional<String> problem(int level) {
        return level == 0 || level >= FeatureLevels.OLDEST_SERVED
                ? Optional.empty()
                : Optional.of("at feature level " + level
                        + ", upgraded servers answer no client or agent (expected: at least "
                        + FeatureLevels.OLDEST_SERVED + "; see docs/operate/upgrade.md)");
    }

    private void raise(Session session) {
        RaiseFeatureLevelResponse reply = session.call(
                ClusterGrpc.getRaiseFeatureLevelMethod(),
                RaiseFeatureLevelRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .build());
        int level = reply.getMeta().getFeatureLevel();
        printer(output).one(Resource.of(Integer.toString(level), reply), () -> "feature level: " + level + "\n");
    }

    private void show(Session session) {
        ListServersResponse reply =
                session.call(ClusterGrpc.getListServersMethod(), ListServersRequest.getDefaultInstance());
        String level = reply.getFeatureLevel() == 0 ? "unknown" : Integer.toString(reply.getFeatureLevel());
        printer(output).one(Resource.of(level, reply), () -> table(level, reply));
        problem(reply.getFeatureLevel()).ifPresent(problem -> context.err().println("ssctl: warning: " + problem));
    }

    private static String table(String level, ListServersResponse reply) {
        Table servers = new Table("SERVER", "VERSION", "SUPPORTS UP TO");
        reply.getServersList().stream()
                .sorted(Comparator.comparing(Server::getId))
                .forEach(server -> servers.row(server.getId(), server.getVersion(), supported(server)));
        return "Feature level: " + level + "\n\n" + servers;
    }

    private static String supported(Server server) {
        return server.getRole() == ServerRole.SERVER_ROLE_UNREACHABLE
                ? "unreachable"
                : Integer.toString(server.getNewestFeatureLevel());
    }
}
