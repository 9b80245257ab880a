package io.surestate.cli.dev;

import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.Region;
import io.surestate.cli.local.LocalServer;
import io.surestate.command.connect.Session;
import java.util.List;

/** Registers the clusters of {@code ssctl dev --regions} with each other. */
final class DevRegions {
    static final int MAX = 4;

    /** Between the client ports of two regions. */
    static final int PORT_STEP = 10;

    private DevRegions() {}

    static String name(int index) {
        return "region-" + (index + 1);
    }

    /** @param own the index of the session's region among the servers */
    static void register(Session session, int own, List<LocalServer> servers) {
        ApplyResourcesRequest.Builder request =
                ApplyResourcesRequest.newBuilder().setHeader(session.header(""));
        for (int index = 0; index < servers.size(); index++) {
            Region.Builder region = request.addResourcesBuilder()
                    .getRegionBuilder()
                    .setName(name(index))
                    .setLocal(index == own);
            if (index != own) {
                region.addAddresses(servers.get(index).endpoint().toString())
                        .addTenantsBuilder()
                        .setKey("default")
                        .setValue("default");
            }
        }
        session.call(ConfigurationGrpc.getApplyResourcesMethod(), request.build());
    }
}
