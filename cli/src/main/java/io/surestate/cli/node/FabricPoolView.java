package io.surestate.cli.node;

import io.surestate.api.HostRanges;
import io.surestate.api.LabelSelector;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.FabricPool;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.api.v1.Node;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Sizes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * A fabric pool as {@code topology show} lists it.
 *
 * @param place the topology domains that it is shown under, outermost first
 * @param nodes that draw on it, by name
 */
record FabricPoolView(FabricPool pool, List<Domain> place, List<String> nodes) {

    /** Returns none if the caller may not read them. */
    static List<FabricPool> list(Session session) {
        ListResourcesRequest request =
                ListResourcesRequest.newBuilder().addKinds("fabricpool").build();
        try {
            return session.call(ConfigurationGrpc.getListResourcesMethod(), request).getResourcesList().stream()
                    .map(ConfigResource::getFabricpool)
                    .toList();
        } catch (SurestateException refused) {
            if (refused.code() == ErrorCode.ERROR_CODE_PERMISSION_DENIED) {
                return List.of();
            }
            throw refused;
        }
    }

    /** A node draws on the first pool of each type, by name, that it is a member of. */
    static List<FabricPoolView> of(List<FabricPool> pools, List<Node> nodes) {
        Map<FabricPoolType, Set<String>> served = new EnumMap<>(FabricPoolType.class);
        List<FabricPoolView> views = new ArrayList<>();
        for (FabricPool pool :
                pools.stream().sorted(Comparator.comparing(FabricPool::getName)).toList()) {
            List<Domain> domains = pool.getMembers().getDomainList();
            LabelSelector selector = LabelSelector.of(pool.getMembers().getNodeSelectorList());
            List<Node> inside = nodes.stream()
                    .filter(node -> node.getSpec().getDomainsList().containsAll(domains))
                    .toList();
            Set<String> taken = served.computeIfAbsent(pool.getType(), type -> new HashSet<>());
            List<String> drawing = inside.stream()
                    .filter(node ->
                            node.getSpec().getAttachesPools() && selector.matches(node.getName(), node.getSpec()))
                    .map(Node::getName)
                    .filter(name -> !taken.contains(name))
                    .toList();
            if (pool.getType() != FabricPoolType.FABRIC_POOL_TYPE_SHARED) {
                taken.addAll(drawing);
            }
            views.add(new FabricPoolView(pool, place(domains, inside), drawing));
        }
        return views;
    }

    /** The part of the way to its innermost domain that all nodes there share. */
    private static List<Domain> place(List<Domain> domains, List<Node> inside) {
        if (inside.isEmpty()) {
            return domains;
        }
        List<Domain> first = inside.get(0).getSpec().getDomainsList();
        List<Domain> place = new ArrayList<>();
        while (!place.containsAll(domains)) {
            int depth = place.size();
            if (inside.stream().anyMatch(node -> node.getSpec().getDomainsList().indexOf(first.get(depth)) != depth)) {
                break;
            }
            place.add(first.get(depth));
        }
        return place;
    }

    String headline() {
        return "fabricpool " + pool.getName() + "  "
                + pool.getType().name().replace("FABRIC_POOL_TYPE_", "").toLowerCase(Locale.ROOT) + "  "
                + Sizes.about(pool.getStatus().getFreeBytes()) + " of " + Sizes.about(pool.getCapacityBytes())
                + " free";
    }

    String members() {
        return nodes.isEmpty()
                ? "no node draws on it"
                : (isMemory() ? "shared-memory domain " : "nodes ") + HostRanges.of(nodes);
    }

    private boolean isMemory() {
        return pool.getType() == FabricPoolType.FABRIC_POOL_TYPE_MEMORY;
    }
}
