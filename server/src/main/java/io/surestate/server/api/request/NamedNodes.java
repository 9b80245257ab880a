package io.surestate.server.api.request;

import io.surestate.api.Supernodes;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Members;
import io.surestate.api.v1.Node;
import io.surestate.server.api.Problems;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Replaces the domains in a request's lists of nodes by their members, so that the log holds only names of nodes. Not thread-safe. */
public final class NamedNodes {
    private final ClusterState state;
    /** The index is built for the first domain, since most requests name only nodes. */
    private Optional<DomainNames> index = Optional.empty();

    public NamedNodes(ClusterState state) {
        this.state = state;
    }

    public static boolean hasDomain(List<String> words) {
        return words.stream().anyMatch(DomainNames::isDomain);
    }

    /** Returns each name once. Of a domain it takes the members that pass the filter. */
    private List<String> resolve(List<String> words, Predicate<Node> filter) {
        Problems.range("nodes", words.size(), 1, NodeLimits.NODES_MAX);
        return words.stream()
                .distinct()
                .flatMap(word -> DomainNames.isDomain(word)
                        ? members(word).filter(filter).map(Node::getName)
                        : Stream.of(word))
                .distinct()
                .toList();
    }

    /** Returns the names of nodes that these names of nodes and domains stand for. */
    public List<String> resolve(List<String> words) {
        return hasDomain(words) ? resolve(words, any -> true) : words;
    }

    public AdvanceReservation resolve(AdvanceReservation reservation) {
        return hasDomain(reservation.getNodesList())
                ? reservation.toBuilder()
                        .clearNodes()
                        .addAllNodes(resolve(reservation.getNodesList()))
                        .build()
                : reservation;
    }

    /** A reservation or a maintenance gets the nodes of its domains. A budget or a fabric pool gets the id of an NVLink domain instead of its name. */
    public ConfigResource resolve(ConfigResource resource) {
        if (!namesDomain(resource)) {
            return resource;
        }
        ConfigResource.Builder resolved = resource.toBuilder();
        if (resource.hasReservation()) {
            return resolved.setReservation(resolve(resource.getReservation())).build();
        }
        if (resource.hasMaintenance()) {
            resolved.getMaintenanceBuilder()
                    .clearNodes()
                    .addAllNodes(resolve(resource.getMaintenance().getNodesList(), DomainNames::takesCordon));
            return resolved.build();
        }
        Members.Builder members = resource.hasBudget()
                ? resolved.getBudgetBuilder().getMembersBuilder()
                : resolved.getFabricpoolBuilder().getMembersBuilder();
        for (Domain.Builder domain : members.getDomainBuilderList()) {
            if (domain.getLevel().equals(Supernodes.NVLINK)) {
                domain.setName(state.shortNames().idOf(domain.getName()));
            }
        }
        return resolved.build();
    }

    /** Returns whether {@link #resolve(ConfigResource)} may change the resource. */
    public static boolean namesDomain(ConfigResource resource) {
        return hasDomain(resource.getReservation().getNodesList())
                || hasDomain(resource.getMaintenance().getNodesList())
                || Stream.of(
                                resource.getBudget().getMembers(),
                                resource.getFabricpool().getMembers())
                        .flatMap(members -> members.getDomainList().stream())
                        .anyMatch(domain -> domain.getLevel().equals(Supernodes.NVLINK));
    }

    private Stream<Node> members(String domain) {
        DomainNames domains = index.orElseGet(() ->
                new DomainNames(state.nodes().stream().map(NodeEntry::node).toList()));
        index = Optional.of(domains);
        Problems.require(domains.problem("nodes", domain));
        return domains.nodes(domain).stream();
    }
}
