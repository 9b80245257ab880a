package io.surestate.scheduler.queue;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Merges trees of one order, and leaves out the jobs that are skipped. Single use. */
final class MergedTrees implements JobCursor {
    private final Function<SortedJob, Predicate<JobRange>> skipped;
    private final PriorityQueue<Position> positions;

    private record Position(JobTree tree, JobTree.Node node) {}

    /** @param skipped gives the test for the jobs of the group that this one is in */
    MergedTrees(Comparator<SortedJob> order, Function<SortedJob, Predicate<JobRange>> skipped) {
        this.skipped = skipped;
        this.positions = new PriorityQueue<>((one, other) -> order.compare(one.node().entry, other.node().entry));
    }

    void add(JobTree tree) {
        add(tree, tree.first());
    }

    private void add(JobTree tree, JobTree.@Nullable Node node) {
        if (node != null) {
            positions.add(new Position(tree, node));
        }
    }

    @Override
    public @Nullable SortedJob next() {
        for (Position first = positions.poll(); first != null; first = positions.poll()) {
            JobTree.Node node = first.node();
            JobTree.Node wanted = first.tree().seek(node, skipped.apply(node.entry));
            if (node.equals(wanted)) {
                add(first.tree(), node.next());
                return node.entry;
            }
            add(first.tree(), wanted);
        }
        return null;
    }
}
