package io.surestate.scheduler;

import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.DomainOffers;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.rule.Rules;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The scheduler's input: free resources of the schedulable nodes at one revision.
 *
 * @param nodes with distinct names
 * @param consumables cluster-wide consumable resources
 * @param reserved available only to gangs that {@link PendingGang#mayUseReservation}
 * @param rules default placement rules per job type
 * @param domains amounts that sets of nodes share; empty = they limit nothing
 */
public record PlacementView(
        long revision,
        List<NodeOffer> nodes,
        ClusterConsumables consumables,
        Reserved reserved,
        Rules rules,
        Optional<DomainOffers> domains) {
    /** The nodes and resources of a backfill reservation, by name. Immutable. */
    public record Reserved(Set<String> nodes, Set<String> consumables) {
        public static final Reserved NOTHING = new Reserved(Set.of(), Set.of());

        public Reserved {
            nodes = Collections.unmodifiableSet(new TreeSet<>(nodes));
            consumables = Collections.unmodifiableSet(new TreeSet<>(consumables));
        }
    }

    public PlacementView {
        nodes = List.copyOf(nodes);
    }

    /** A view in which no budget or fabric pool limits anything. */
    public PlacementView(
            long revision, List<NodeOffer> nodes, ClusterConsumables consumables, Reserved reserved, Rules rules) {
        this(revision, nodes, consumables, reserved, rules, Optional.empty());
    }

    public PlacementView withDomains(Optional<DomainOffers> offers) {
        return new PlacementView(revision, nodes, consumables, reserved, rules, offers);
    }

    /** A view without a reservation or cluster-wide resources. */
    public PlacementView(long revision, List<NodeOffer> nodes) {
        this(revision, nodes, ClusterConsumables.NONE, Reserved.NOTHING, Rules.STANDARD);
    }

    /**
     * A node with what is free on it.
     *
     * @param version equal to that of an earlier view only if nothing of the node changed since then: its row is not
     *     asked for again
     * @param domains the node's topology domains, outermost first
     * @param row makes a new row each time; called during {@link Scheduler#place} alone
     * @param telemetry recorded with placements on it; the default instance = unknown
     */
    public record NodeOffer(
            String name, Object version, List<Domain> domains, Supplier<NodeRow> row, Telemetry telemetry) {
        public NodeOffer {
            domains = List.copyOf(domains);
        }

        /** A node without telemetry. */
        public NodeOffer(String name, Object version, List<Domain> domains, Supplier<NodeRow> row) {
            this(name, version, domains, row, Telemetry.getDefaultInstance());
        }
    }
}
