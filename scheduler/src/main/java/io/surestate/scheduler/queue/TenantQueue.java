package io.surestate.scheduler.queue;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** The jobs of one tenant, or of one of its users, at one priority. Not thread-safe. */
final class TenantQueue {
    /** After each overdue job, this many small ones may start before the next. */
    private static final int PASSES_MAX = 8;
    /** A job is small if its sort key is below this fraction of the next overdue job's. */
    private static final double SMALL = 0.1;

    final String tenant;
    final String share;
    /** Records when one of its overdue jobs last started. */
    long overdueStart = Long.MIN_VALUE;

    private int passesLeft;

    private final boolean backfillsInOrder;
    private final Map<Key, Group> groups = new LinkedHashMap<>();
    private final NavigableSet<SortedJob> keepingTheirTurn = new TreeSet<>(SortedJob.BY_ARRIVAL);

    private record Key(Object group, boolean keepsItsTurn) {
        Key(SortedJob entry) {
            this(entry.group, entry.keepsItsTurn);
        }
    }

    /** Holds the jobs that were added with the same {@link SortedJob#group}. */
    private final class Group {
        final JobTree byArrival = new JobTree(SortedJob.BY_ARRIVAL);
        final JobTree byOrder = new JobTree(SortedJob.BY_ORDER);
        final JobTree byBackfill = backfillsInOrder ? byOrder : new JobTree(SortedJob.BY_BACKFILL);
        final List<JobTree> trees =
                backfillsInOrder ? List.of(byArrival, byOrder) : List.of(byArrival, byOrder, byBackfill);
    }

    /** @param backfillsInOrder whether both keys of each job are equal */
    TenantQueue(String tenant, String share, boolean backfillsInOrder) {
        this.share = share;
        this.tenant = tenant;
        this.backfillsInOrder = backfillsInOrder;
    }

    void add(SortedJob entry) {
        if (entry.keepsItsTurn) {
            keepingTheirTurn.add(entry);
        }
        groups.computeIfAbsent(new Key(entry), absent -> new Group()).trees.forEach(tree -> tree.add(entry));
    }

    void remove(SortedJob entry) {
        keepingTheirTurn.remove(entry);
        Group group = Objects.requireNonNull(groups.get(new Key(entry)));
        group.trees.forEach(tree -> tree.remove(entry));
        if (group.byArrival.first() == null) {
            groups.remove(new Key(entry));
        }
    }

    /**
     * Moves a job whose prediction and keys this action changes. The order of arrival stays, with outdated ranges of predictions. Only
     * backfill looks at those, and it does not use that order.
     */
    void resort(SortedJob entry, Runnable change) {
        List<JobTree> trees = Objects.requireNonNull(groups.get(new Key(entry))).trees;
        List<JobTree> byKeys = trees.subList(1, trees.size());
        byKeys.forEach(tree -> tree.remove(entry));
        change.run();
        byKeys.forEach(tree -> tree.add(entry));
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    private SortedJob oldest() {
        SortedJob oldest = null;
        for (Group group : groups.values()) {
            SortedJob first = Objects.requireNonNull(group.byArrival.first()).entry;
            oldest = oldest == null || SortedJob.BY_ARRIVAL.compare(first, oldest) < 0 ? first : oldest;
        }
        return Objects.requireNonNull(oldest);
    }

    private JobCursor merged(
            Function<Group, JobTree> tree, Comparator<SortedJob> order, Function<Object, Predicate<JobRange>> skipped) {
        MergedTrees merged = new MergedTrees(order, skipped);
        groups.values().forEach(group -> merged.add(tree.apply(group)));
        return merged;
    }

    /** Returns the overdue jobs and all up to the last that keeps its turn, oldest first, followed by the others in queue order. */
    JobCursor inOrder(long overdueBefore) {
        return inOrder(oldest(), overdueBefore, any -> JobRange.NONE);
    }

    private JobCursor inOrder(SortedJob oldest, long overdueBefore, Function<Object, Predicate<JobRange>> skipped) {
        long byArrivalBefore = keepingTheirTurn.isEmpty()
                ? overdueBefore
                : Math.max(overdueBefore, keepingTheirTurn.last().job.submitted() + 1);
        if (oldest.job.submitted() >= byArrivalBefore) {
            return merged(group -> group.byOrder, SortedJob.BY_ORDER, skipped);
        }
        Predicate<JobRange> young = range -> range.submittedMin() >= byArrivalBefore;
        Predicate<JobRange> old = range -> range.submittedMax() < byArrivalBefore;
        return merged(group -> group.byArrival, SortedJob.BY_ARRIVAL, group -> young.or(skipped.apply(group)))
                .then(merged(group -> group.byOrder, SortedJob.BY_ORDER, group -> old.or(skipped.apply(group))));
    }

    /**
     * Returns the small jobs that may pass the overdue ones, followed by {@link #inOrder}. It marks the small jobs,
     * which appear again in their own place. Without this, a backlog of overdue jobs would make short jobs wait for
     * days.
     *
     * @param passingSince small jobs may pass only if an overdue job has started since then
     */
    JobCursor withPassing(
            long overdueBefore, long passingSince, long pass, Function<Object, Predicate<JobRange>> skipped) {
        SortedJob oldest = oldest();
        JobCursor inOrder = inOrder(oldest, overdueBefore, skipped);
        if (oldest.job.submitted() >= overdueBefore || overdueStart < passingSince) {
            return inOrder;
        }
        List<SortedJob> small =
                merged(group -> group.byOrder, SortedJob.BY_ORDER, any -> JobRange.NONE).take(passesLeft).stream()
                        .filter(entry -> entry.job.hasLimit() && entry.orderKey < SMALL * oldest.orderKey)
                        .toList();
        small.forEach(entry -> entry.passingIn = pass);
        return JobCursor.of(small).then(inOrder);
    }

    void started(boolean passing, boolean overdue, long now) {
        if (passing) {
            passesLeft--;
        } else if (overdue) {
            overdueStart = now;
            passesLeft = PASSES_MAX;
        }
    }

    /** The jobs that keep their turn come first, since a whole domain is seldom free and any other job would break it. */
    JobCursor inBackfillOrder(Function<Object, Predicate<JobRange>> skipped) {
        MergedTrees first = new MergedTrees(SortedJob.BY_BACKFILL, skipped);
        MergedTrees others = new MergedTrees(SortedJob.BY_BACKFILL, skipped);
        groups.forEach((key, group) -> (key.keepsItsTurn() ? first : others).add(group.byBackfill));
        return first.then(others);
    }
}
