package io.surestate.scheduler.queue;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Joins sets of nodes that overlap, directly or through others, into parts that share no node. Single use. */
final class Parts {
    private final List<BitSet> parts = new ArrayList<>();
    private final Map<BitSet, BitSet> bySet = new LinkedHashMap<>();

    Parts(Stream<BitSet> sets) {
        BitSet all = new BitSet();
        sets.distinct().forEach(set -> {
            BitSet part = (BitSet) set.clone();
            if (all.intersects(set)) {
                parts.stream().filter(set::intersects).forEach(part::or);
                parts.removeIf(set::intersects);
            }
            all.or(set);
            parts.add(part);
        });
    }

    /** Returns the nodes of the part that has one of the sets. */
    BitSet of(BitSet set) {
        return bySet.computeIfAbsent(
                set, first -> parts.stream().filter(set::intersects).findFirst().orElse(set));
    }
}
