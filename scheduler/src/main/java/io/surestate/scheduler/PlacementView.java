package io.surestate.scheduler;

import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.DomainOffers;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.rule.Rules;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The scheduler's input: the free resources of the schedulable nodes at one revision.
 *
 * @param nodes the nodes, whose names are distinct
 * @param consumables cluster-wide consumable resources
 * @param rules the default placement rules of each job type
 * @param domains the power budgets and fabric pools, or empty if they limit nothing
 */
public record PlacementView(
        long revision,
        List<NodeOffer> nodes,
        ClusterConsumables consumables,

        Rules rules,
        Optional<DomainOffers> domains) {
    /** The nodes and resources of a backfill reservation, by name. Immutable. */
    public record Reserved(Set<String> nodes, Set<String> consumables) {
        public static final Reserved NOTHING = new Reserved(Set.of(), Set.of());

        public Reserved {
            nodes = Collections.unmodifiableSet(new LinkedHashSet<>(new TreeSet<>(nodes)));
            consumables = Collections.unmodifiableSet(new TreeSet<>(consumables));
        }
    }

    public PlacementView {
        nodes = List.copyOf(nodes);
    }

    public PlacementView withDomains(Optional<DomainOffers> offers) {
        return new PlacementView(revision, nodes, consumables, rules, offers);
    }

    /** Creates a view without cluster-wide resources. */
    public PlacementView(long revision, List<NodeOffer> nodes) {
        this(revision, nodes, ClusterConsumables.NONE, Rules.STANDARD, Optional.empty());
    }

    /**
     * A node with its free resources.
     *
     * @param version equals that in an earlier view only if the node has not changed, in which case its row is reused
     * @param domains the node's topology domains, outermost first
     * @param row makes a new row each time, and is called only during {@link DefaultScheduler#show}
     * @param telemetry what is recorded with placements on the node, or the default instance if it is unknown
     */
    public record NodeOffer(
            String name, Object version, List<Domain> domains, Supplier<NodeRow> row, Telemetry telemetry) {
        public NodeOffer {
            domains = List.copyOf(domains);
        }

        /** Creates the offer of a node without telemetry. */
        public NodeOffer(String name, Object version, List<Domain> domains, Supplier<NodeRow> row) {
            this(name, version, domains, row, Telemetry.getDefaultInstance());
        }
    }
}
