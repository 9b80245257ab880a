package io.surestate.scheduler.placer;

import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.ResourceSelector;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.policy.Policy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.function.Supplier;

/**
 * Finds the best placement of a shape under a policy. It caches scores by shape and updates them from the capacity's
 * changes, so it is kept across scheduling passes together with its capacity, and belongs to the same thread.
 *
 * <p>{@link #best} takes no resources, but {@link #placeUpTo} does. A gang search places group after group within a
 * {@link NodeSet}, and calls {@link #undo} if a later group does not fit.
 */
public final class Placer {
    private final ClusterCapacity capacity;
    private final Policy policy;
    private final Scorer scorer;
    private final Rankings rankings;

    /** Creates a placer. Several, one for each policy, may share a capacity. */
    public Placer(ClusterCapacity capacity, Policy policy) {
        this.capacity = capacity;
        this.policy = policy;
        this.scorer = new Scorer(policy);
        this.rankings = new Rankings(capacity, policy, scorer);
    }

    /** Returns the best placement among all nodes, or empty if the shape fits nowhere now. */
    public Optional<ScoredPlacement> best(Shape shape) {
        return policy.cacheable()
                ? at(shape, rankings.of(shape).best())
                : scan(shape, NodeSet.range(0, capacity.size()));
    }

    /** Returns the best placement among those nodes, or empty if the shape fits on none of them now. */
    public Optional<ScoredPlacement> best(Shape shape, NodeSet within) {
        return policy.cacheable() ? at(shape, rankings.of(shape).best(within)) : scan(shape, within);
    }

    /** Returns the node of the best placement among those nodes, or -1. */
    public int bestNode(Shape shape, NodeSet within) {
        if (!policy.cacheable()) {
            return scan(shape, within).map(ScoredPlacement::node).orElse(-1);
        }
        return within.size() == capacity.size()
                ? rankings.of(shape).best()
                : rankings.of(shape).best(within);
    }

    /** Returns those of the nodes on which the shape fits now, the best one first. */
    public int[] bestFirst(Shape shape, NodeSet within) {
        record Scored(int node, int rank, double score) {}
        IntToDoubleFunction score =
                policy.cacheable() ? rankings.of(shape)::score : node -> scorer.score(shape, capacity.node(node));
        return candidates(shape, within).stream()
                .mapToObj(node -> new Scored(node, capacity.rank(node, shape), score.applyAsDouble(node)))
                .filter(one -> one.score() != Scorer.UNFIT)
                .sorted(Comparator.comparingInt(Scored::rank).thenComparingDouble(one -> -one.score()))
                .mapToInt(Scored::node)
                .toArray();
    }

    /** Leaves out the nodes on which the shape is known not to fit now. If the policy's scores are not cached, it keeps all. */
    public NodeSet candidates(Shape shape, NodeSet within) {
        return policy.cacheable() ? rankings.of(shape).fitting(within) : within;
    }

    /** Returns whether there are any such {@link #candidates}. */
    public boolean hasCandidates(Shape shape, NodeSet within) {
        return policy.cacheable() ? rankings.of(shape).fitsAny(within) : within.size() > 0;
    }

    private Optional<ScoredPlacement> at(Shape shape, int node) {
        return node < 0 ? Optional.empty() : on(shape, node);
    }

    /**
     * Scores every node of the set exactly once and in order, since the policy may draw random numbers or count its
     * calls.
     */
    private Optional<ScoredPlacement> scan(Shape shape, NodeSet within) {
        double highest = Scorer.UNFIT;
        int rank = Integer.MAX_VALUE;
        Optional<ScoredPlacement> best = Optional.empty();
        for (int i = 0; i < within.size(); i++) {
            NodeRow row = capacity.node(within.get(i));
            double score = scorer.score(shape, row);
            int its = capacity.rank(within.get(i), shape);
            boolean better = its < rank && score != Scorer.UNFIT;
            if (better || (its == rank && score > highest)) {
                highest = score;
                rank = its;
                int node = within.get(i);
                best = ResourceSelector.fit(row, shape, scorer.choice())
                        .map(fit -> new ScoredPlacement(node, fit, score));
            }
        }
        return best;
    }

    /** Returns the best placement on that node, or empty if the shape does not fit there now. */
    public Optional<ScoredPlacement> on(Shape shape, int node) {
        NodeRow row = capacity.node(node);
        double score = scorer.score(shape, row);
        return score == Scorer.UNFIT
                ? Optional.empty()
                : ResourceSelector.fit(row, shape, scorer.choice()).map(fit -> new ScoredPlacement(node, fit, score));
    }

    /** Takes the best placements for up to {@code count} tasks of one shape, one at a time. */
    public List<ScoredPlacement> placeUpTo(Shape shape, int count) {
        return capacity.domains().limits(shape)
                ? takeWithinDomains(shape, count, NodeSet.range(0, capacity.size()))
                : take(count, () -> best(shape));
    }

    /** Takes the best placements for up to {@code count} tasks among these nodes. */
    public List<ScoredPlacement> placeUpTo(Shape shape, int count, NodeSet within) {
        return capacity.domains().limits(shape)
                ? takeWithinDomains(shape, count, within)
                : take(count, () -> best(shape, within));
    }

    /**
     * Places tasks within budgets and fabric pools. When one runs short, the nodes for which it does not suffice are
     * left out.
     */
    private List<ScoredPlacement> takeWithinDomains(Shape shape, int count, NodeSet within) {
        List<ScoredPlacement> placements = new ArrayList<>();
        DomainAccount domains = capacity.domains();
        NodeSet open = within;
        while (placements.size() < count) {
            Optional<ScoredPlacement> next = best(shape, open).map(found -> charged(shape, found));
            if (next.isEmpty()) {
                break;
            }
            Optional<String> lacking = domains.lacking(next.get().fit());
            if (lacking.isEmpty()) {
                capacity.take(next.get().node(), next.get().fit());
                placements.add(next.get());
            } else {
                open = open.filter(node -> node != next.get().node()
                        && (!domains.concerns(lacking.get(), capacity.node(node))
                                || on(shape, node)
                                        .filter(found -> domains.lacking(
                                                        charged(shape, found).fit())
                                                .isEmpty())
                                        .isPresent()));
            }
        }
        return placements;
    }

    private ScoredPlacement charged(Shape shape, ScoredPlacement found) {
        return new ScoredPlacement(
                found.node(),
                capacity.domains().charged(capacity.node(found.node()), shape, found.fit()),
                found.score());
    }

    private List<ScoredPlacement> take(int count, Supplier<Optional<ScoredPlacement>> best) {
        List<ScoredPlacement> placements = new ArrayList<>();
        Optional<ScoredPlacement> next = count > 0 ? best.get() : Optional.empty();
        while (next.isPresent()) {
            capacity.take(next.get().node(), next.get().fit());
            placements.add(next.get());
            next = placements.size() < count ? best.get() : Optional.empty();
        }
        return placements;
    }

    /** Returns taken placements to the capacity, in reverse order. */
    public void undo(List<ScoredPlacement> placements) {
        for (int i = placements.size() - 1; i >= 0; i--) {
            capacity.release(placements.get(i).node(), placements.get(i).fit());
        }
    }
}
