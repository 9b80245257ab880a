package io.surestate.cli.region;

import io.surestate.api.v1.ListRegionsRequest;
import io.surestate.api.v1.RegionStatus;
import io.surestate.api.v1.RegionsGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists this region and its peers ({@code ssctl region list}). */
@Command(
        description = "Show this region and its peers, with their load and latency.",
        footer = {"", "Register them with ssctl apply.", "", "Examples:", "  ssctl region list"})
public final class RegionList extends ClusterCommand {
    @Mixin
    private final OutputOption output = new OutputOption();

    public RegionList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<RegionStatus> regions = read(session);
        printer(output).messages("regions", regions, RegionStatus::getName, () -> table(regions));
        return ExitCode.DONE;
    }

    public static List<RegionStatus> read(Session session) {
        return session.call(RegionsGrpc.getListRegionsMethod(), ListRegionsRequest.getDefaultInstance())
                .getRegionsList();
    }

    public static String table(List<RegionStatus> regions) {
        Table table = new Table("REGION", "NODES", "PENDING", "ACTIVE", "SENT", "RECEIVED", "LATENCY", "STATE");
        for (RegionStatus region : regions) {
            boolean known = region.hasLoad() && region.getError().isEmpty();
            boolean peer = !region.getLocal();
            table.row(
                    region.getName(),
                    known ? region.getLoad().getNodesReady() : "",
                    known ? region.getLoad().getJobsPending() : "",
                    known ? region.getLoad().getJobsActive() : "",
                    peer ? region.getJobsSent() : "",
                    peer ? region.getJobsReceived() : "",
                    peer && known ? region.getLatencyMillis() + "ms" : "",
                    peer ? state(region) : "local");
        }
        return table.toString();
    }

    private static String state(RegionStatus peer) {
        return peer.getError().isEmpty()
                ? "reachable"
                : "unreachable"
                        + (peer.getContactMillis() == 0
                                ? ""
                                : " since " + Ages.moment(peer.getContactMillis()) + " UTC")
                        + ": " + peer.getError();
    }
}
