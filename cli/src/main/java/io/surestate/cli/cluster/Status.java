package io.surestate.cli.cluster;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ErrorCategory;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.ReadOptions;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.cli.region.RegionList;
import io.surestate.client.ClusterTime;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.manifest.Quantity;
import io.surestate.manifest.dialect.EnumNames;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the cluster status ({@code ssctl status}, {@code ssctl cluster status}). */
@Command(
        description = "Show the cluster status.",
        footer = {"", "Examples:", "  ssctl status", "  ssctl cluster status      the same"})
public final class Status extends ClusterCommand {

    private static final String INSECURE =
            "authentication is off: anybody who reaches a server can run commands on every node (see docs/operate/tls.md)";

    @Mixin
    private final OutputOption output = new OutputOption();

    public Status(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        try {
            GetStatusResponse status =
                    session.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance());
            print(status);
            if (status.getRegions() > 0 && levelProblem(status).isEmpty() && output.format() == OutputFormat.TABLE) {
                context.out().print("\n" + RegionList.table(RegionList.read(session)));
            }
            return ExitCode.DONE;
        } catch (SurestateException showLastKnown) {
            if (showLastKnown.category() != ErrorCategory.ERROR_CATEGORY_UNAVAILABLE) {
                throw showLastKnown;
            }
            return showLastKnown(session, showLastKnown);
        }
    }

    /** Shows one server's last known status and explains the missing leader; throws if no server responds. */
    private int showLastKnown(Session session, SurestateException why) {
        GetStatusResponse stale = session.call(
                ClusterGrpc.getGetStatusMethod(),
                GetStatusRequest.newBuilder()
                        .setRead(ReadOptions.newBuilder().setStale(true))
                        .build());
        List<Server> servers = session.call(ClusterGrpc.getListServersMethod(), ListServersRequest.getDefaultInstance())
                .getServersList();
        print(stale);
        boolean led = servers.stream().anyMatch(server -> server.getRole() == ServerRole.SERVER_ROLE_LEADER);
        context.err()
                .print("ssctl: " + (led ? why.getMessage() : withoutLeader(servers))
                        + "\nThe status above is the last known state of "
                        + servers.get(0).getId() + ".\n");
        return ExitCode.UNAVAILABLE;
    }

    private static String withoutLeader(List<Server> servers) {
        return "UNAVAILABLE: no leader, so no changes can be committed; running tasks continue as their leases allow.\n"
                + "More than half of the servers must reach each other: "
                + servers.stream()
                        .map(server -> server.getId() + " "
                                + EnumNames.shortName(server.getRole().getValueDescriptor()))
                        .collect(Collectors.joining(", "));
    }

    private void print(GetStatusResponse status) {
        printer(output).one(Resource.of(status.getMeta().getClusterId(), status), () -> view(status));
    }

    private static String view(GetStatusResponse status) {
        return new Table()
                .row("Cluster:", status.getMeta().getClusterId())
                .row("Servers:", status.getServersReachable() + " of " + status.getServersTotal() + " reachable")
                .row(
                        "Leader:",
                        (status.getLeaderId().isEmpty() ? "none" : status.getLeaderId()) + ", term " + status.getTerm())
                .row("Revision:", status.getRevision())
                .row(
                        "Nodes:",
                        status.getNodesReady() + " ready, " + status.getNodesSuspected() + " suspected, "
                                + status.getNodesLost() + " lost")
                .row(
                        "Jobs:",
                        status.getJobsPending() + " pending, " + status.getJobsActive() + " active, "
                                + status.getJobsFinished() + " finished")
                .row("History:", History.summary(status.getMeta()))
                .row("Allocations:", status.getAllocations())
                .row(
                        "Lease:",
                        Quantity.formatDuration(status.getMeta().getSettings().getLeaseMillis()))
                .pair("Frozen:", frozen(status))
                .row("Version:", status.getVersion())
                .pair("Warning:", status.getInsecure() ? INSECURE : "")
                .pair("Warning:", levelProblem(status))
                .toString();
    }

    private static String levelProblem(GetStatusResponse status) {
        return FeatureLevel.problem(status.getMeta().getFeatureLevel()).orElse("");
    }

    /** Describes the freeze; empty if there is none. */
    private static String frozen(GetStatusResponse status) {
        long until = status.getMeta().getFrozenUntilMillis();
        long now = ClusterTime.of(status);
        return until <= now
                ? ""
                : "until " + Ages.clock(until + status.getMeta().getWallOffsetMillis()) + " UTC, "
                        + Ages.length(until - now) + " left; no node is marked lost";
    }
}
