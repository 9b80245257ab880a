package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.inject.FaultKind.Layer;
import io.surestate.bench.faults.load.Tasks;
import io.surestate.bench.faults.testbed.Testbed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A kind of fault with its target. */
public record PlannedFault(FaultKind kind, String target) {
    /** Layers are drawn before kinds, so that those with few kinds are not rare. */
    private static final List<Layer> WEIGHTED = Stream.of(
                    Collections.nCopies(10, Layer.HOST),
                    Collections.nCopies(8, Layer.NETWORK),
                    Collections.nCopies(3, Layer.SHARE),
                    Collections.nCopies(3, Layer.MEMBERS),
                    List.of(Layer.DATA, Layer.CLIENT))
            .flatMap(List::stream)
            .toList();

    private static final int DRAWS_MAX = 1_000;
    private static final String QUORUM = "quorum";

    public static PlannedFault of(FaultKind kind, String leader, Random random) {
        return new PlannedFault(kind, kind.target().choose(leader, random));
    }

    /** Draws up to so many faults that can be in force together, in the order of their injection. */
    public static List<PlannedFault> overlapping(int count, List<FaultKind> kinds, String leader, Random random) {
        List<PlannedFault> drawn = new ArrayList<>();
        for (int draw = 0; draw < DRAWS_MAX && drawn.size() < count; draw++) {
            Layer layer = WEIGHTED.get(random.nextInt(WEIGHTED.size()));
            List<FaultKind> choices =
                    kinds.stream().filter(kind -> kind.layer() == layer).toList();
            if (!choices.isEmpty()) {
                PlannedFault next = of(choices.get(random.nextInt(choices.size())), leader, random);
                if (drawn.stream().noneMatch(next::excludes)) {
                    boolean first = layer == Layer.DATA || layer == Layer.CLIENT;
                    drawn.add(first ? 0 : drawn.size(), next);
                }
            }
        }
        return drawn;
    }

    /** Returns whether it can be healed only after the others. */
    public boolean needsQuorum() {
        return needs().contains(QUORUM);
    }

    private boolean excludes(PlannedFault other) {
        return equals(other) || !Collections.disjoint(needs(), other.needs());
    }

    /** Returns what it needs for itself. A frozen process cannot be stopped, and a cluster that loses the data of two servers cannot recover. */
    private List<String> needs() {
        return switch (kind.layer()) {
            case NETWORK, SHARE -> List.of();
            case DATA, MEMBERS, CLIENT -> List.of(QUORUM, target);
            case HOST ->
                switch (kind.target()) {
                    case JOB -> List.of(Tasks.nodeOf(target));
                    case OTHER -> Testbed.SERVERS;
                    default -> List.of(target);
                };
        };
    }
}
