package io.surestate.scheduler.queue;

import java.util.Comparator;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A sorted set of jobs in which a search skips whole ranges of them. It is a treap whose nodes know the {@link JobRange} of their
 * subtree, and are also linked in order. Not thread-safe.
 */
final class JobTree {
    private final Comparator<SortedJob> order;
    private @Nullable Node root;
    private @Nullable Node first;

    /** The position of a job, which is valid until the tree changes. */
    static final class Node {
        final SortedJob entry;
        private final long weight;
        private @Nullable Node left;
        private @Nullable Node right;
        private @Nullable Node next;
        private final JobRange own;
        private JobRange range;

        private Node(SortedJob entry) {
            this.entry = entry;
            this.weight = mixed(entry.job.id());
            this.own = JobRange.of(entry.job);
            this.range = own;
        }

        /** Spreads consecutive ids, which balances the tree without randomness. */
        private static long mixed(long id) {
            long hash = id * 0x9E3779B97F4A7C15L;
            return (hash ^ (hash >>> 32)) * 0x9E3779B97F4A7C15L;
        }

        @Nullable
        Node next() {
            return next;
        }

        private Node with(@Nullable Node newLeft, @Nullable Node newRight) {
            left = newLeft;
            right = newRight;
            range = own.union(left == null ? own : left.range, right == null ? own : right.range);
            return this;
        }
    }

    JobTree(Comparator<SortedJob> order) {
        this.order = order;
    }

    @Nullable
    Node first() {
        return first;
    }

    /** Returns the range of its jobs, of which it must have one. */
    JobRange range() {
        return Objects.requireNonNull(root).range;
    }

    /** Adds a job that the tree does not have. */
    void add(SortedJob entry) {
        Node node = new Node(entry);
        Node before = before(entry);
        node.next = before == null ? first : before.next;
        link(before, node);
        root = insert(root, node);
    }

    /** Removes a job that the tree has. */
    void remove(SortedJob entry) {
        Node before = before(entry);
        link(before, Objects.requireNonNull(before == null ? first : before.next).next);
        root = delete(Objects.requireNonNull(root), entry);
    }

    /** Returns the first job from this one on that is not skipped, or null if there is none. */
    @Nullable
    Node seek(Node from, Predicate<JobRange> skipped) {
        return skipped.test(from.own) ? after(root, from.entry, skipped) : from;
    }

    private @Nullable Node after(@Nullable Node top, SortedJob entry, Predicate<JobRange> skipped) {
        if (top == null || skipped.test(top.range)) {
            return null;
        }
        if (order.compare(top.entry, entry) > 0) {
            Node earlier = after(top.left, entry, skipped);
            if (earlier != null) {
                return earlier;
            }
            if (!skipped.test(top.own)) {
                return top;
            }
        }
        return after(top.right, entry, skipped);
    }

    private @Nullable Node before(SortedJob entry) {
        Node before = null;
        Node at = root;
        while (at != null) {
            boolean less = order.compare(at.entry, entry) < 0;
            before = less ? at : before;
            at = less ? at.right : at.left;
        }
        return before;
    }

    private void link(@Nullable Node before, @Nullable Node next) {
        if (before == null) {
            first = next;
        } else {
            before.next = next;
        }
    }

    private Node insert(@Nullable Node top, Node node) {
        if (top == null) {
            return node;
        }
        if (order.compare(node.entry, top.entry) < 0) {
            Node left = insert(top.left, node);
            return left.weight > top.weight
                    ? left.with(left.left, top.with(left.right, top.right))
                    : top.with(left, top.right);
        }
        Node right = insert(top.right, node);
        return right.weight > top.weight
                ? right.with(top.with(top.left, right.left), right.right)
                : top.with(top.left, right);
    }

    private @Nullable Node delete(Node top, SortedJob entry) {
        int side = order.compare(entry, top.entry);
        if (side == 0) {
            return join(top.left, top.right);
        }
        return side < 0
                ? top.with(delete(Objects.requireNonNull(top.left), entry), top.right)
                : top.with(top.left, delete(Objects.requireNonNull(top.right), entry));
    }

    private static @Nullable Node join(@Nullable Node left, @Nullable Node right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        return left.weight > right.weight
                ? left.with(left.left, join(left.right, right))
                : right.with(join(left, right.left), right.right);
    }
}
