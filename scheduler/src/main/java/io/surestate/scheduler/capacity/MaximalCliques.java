package io.surestate.scheduler.capacity;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Finds the maximal cliques of linked devices. It follows Bron and Kerbosch, "Algorithm 457: finding all cliques of an
 * undirected graph", 1973, and uses a pivot, so that fully linked devices take one step each.
 */
final class MaximalCliques {
    /** The search stops after this many cliques. Real machines have only a few. */
    private static final int CLIQUES_MAX = 64;

    private final List<BitSet> neighbours;
    private final List<BitSet> found = new ArrayList<>();

    private MaximalCliques(List<BitSet> neighbours) {
        this.neighbours = neighbours;
    }

    /** @param neighbours the linked positions of each position; the relation must be symmetric */
    static List<BitSet> of(List<BitSet> neighbours) {
        MaximalCliques cliques = new MaximalCliques(neighbours);
        BitSet all = new BitSet();
        all.set(0, neighbours.size());
        cliques.grow(new BitSet(), all, new BitSet());
        return List.copyOf(cliques.found);
    }

    /**
     * @param open candidates to extend the clique
     * @param done candidates already explored
     */
    private void grow(BitSet clique, BitSet open, BitSet done) {
        if (open.isEmpty() && done.isEmpty()) {
            found.add((BitSet) clique.clone());
        }
        if (open.isEmpty()) {
            return;
        }
        BitSet next = (BitSet) open.clone();
        next.andNot(neighbours.get(pivot(open)));
        for (int one = next.nextSetBit(0); one >= 0 && found.size() < CLIQUES_MAX; one = next.nextSetBit(one + 1)) {
            BitSet larger = (BitSet) clique.clone();
            larger.set(one);
            grow(larger, common(open, one), common(done, one));
            open.clear(one);
            done.set(one);
        }
    }

    private int pivot(BitSet open) {
        int best = open.nextSetBit(0);
        for (int one = best; one >= 0; one = open.nextSetBit(one + 1)) {
            if (common(open, one).cardinality() > common(open, best).cardinality()) {
                best = one;
            }
        }
        return best;
    }

    private BitSet common(BitSet of, int one) {
        BitSet common = (BitSet) of.clone();
        common.and(neighbours.get(one));
        return common;
    }
}
