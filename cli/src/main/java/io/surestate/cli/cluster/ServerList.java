package io.surestate.cli.cluster;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.Server;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import io.surestate.manifest.dialect.EnumNames;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists servers ({@code ssctl server list}). */
@Command(
        description = "List servers, as seen by the responding server.",
        footer = {"", "Example:", "  ssctl server list"})
public final class ServerList extends ClusterCommand {

    @Mixin
    private final OutputOption output = new OutputOption();

    public ServerList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<Server> servers = session
                .call(ClusterGrpc.getListServersMethod(), ListServersRequest.getDefaultInstance())
                .getServersList()
                .stream()
                .sorted(Comparator.comparing(Server::getId))
                .toList();
        printer(output).messages("servers", servers, Server::getId, () -> table(servers));
        return ExitCode.DONE;
    }

    private static String table(List<Server> servers) {
        Table table = new Table("ID", "ROLE", "CLIENT ADDRESS", "PEER ADDRESS", "TERM", "REVISION", "VERSION");
        for (Server server : servers) {
            table.row(
                    server.getId(),
                    EnumNames.shortName(server.getRole().getValueDescriptor()),
                    server.getClientAddress(),
                    server.getPeerAddress(),
                    server.getTerm() == 0 ? "" : server.getTerm(),
                    server.getAppliedRevision() == 0 ? "" : server.getAppliedRevision(),
                    server.getVersion());
        }
        return table.toString();
    }
}
