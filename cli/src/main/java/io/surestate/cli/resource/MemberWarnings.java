package io.surestate.cli.resource;

import io.surestate.api.ConfigResources;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Warns of budgets and fabric pools without nodes. They are valid, since their nodes may register later. */
final class MemberWarnings {
    private MemberWarnings() {}

    /** Reads the status of those among the objects that were just applied. */
    static List<String> of(Session session, List<ConfigResource> applied) {
        List<ConfigResource> shared = applied.stream()
                .filter(resource -> resource.hasBudget() || resource.hasFabricpool())
                .toList();
        if (shared.isEmpty()) {
            return List.of();
        }
        ListResourcesRequest request = ListResourcesRequest.newBuilder()
                .addAllKinds(
                        shared.stream().map(ConfigResources::kind).distinct().toList())
                .build();
        try {
            return of(
                    shared,
                    session.call(ConfigurationGrpc.getListResourcesMethod(), request)
                            .getResourcesList());
        } catch (SurestateException unread) {
            return List.of(
                    "applied, but not checked for nodes: " + unread.detail().getMessage());
        }
    }

    static List<String> of(List<ConfigResource> applied, List<ConfigResource> stored) {
        Set<String> paths = applied.stream().map(ConfigResources::path).collect(Collectors.toSet());
        return stored.stream()
                .filter(resource -> paths.contains(ConfigResources.path(resource)))
                .filter(resource -> resource.hasBudget()
                        ? resource.getBudget().getStatus().getNodes()
                                        + resource.getBudget().getStatus().getOffNodes()
                                == 0
                        : resource.getFabricpool().getStatus().getNodes()
                                        + resource.getFabricpool().getStatus().getOffNodes()
                                == 0)
                .map(resource -> ConfigResources.path(resource)
                        + " has no nodes now; compare its domain and nodeSelector with ssctl topology show"
                        + (resource.hasBudget() ? "" : ", and give the agents attach and detach hooks"))
                .toList();
    }
}
