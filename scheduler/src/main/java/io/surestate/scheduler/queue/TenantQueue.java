package io.surestate.scheduler.queue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The jobs of one tenant, or of one of its users, at one priority. A job that keeps its turn or is overdue changes the order only in its
 * own part of the cluster, as {@link Parts} finds it among these jobs. Not thread-safe.
 */
final class TenantQueue {
    /** After each overdue job, this many small ones may start before the next. */
    private static final int PASSES_MAX = 8;

    /** A job is small if its sort key is below this fraction of the next overdue job's. */
    private static final double SMALL = 0.1;

    final String tenant;
    final String share;

    /** Records when one of its overdue jobs last started. */
    long overdueStart = Long.MIN_VALUE;

    private final boolean backfillsInOrder;
    private final Map<Key, Group> groups = new LinkedHashMap<>();

    /** Holds the last window of each part, the newest first. */
    private final Deque<PassingWindow> windows = new ArrayDeque<>();

    private record Key(Object group, Supplier<BitSet> nodes, boolean keepsItsTurn) {
        Key(SortedJob entry) {
            this(entry.group, entry.nodes, entry.keepsItsTurn);
        }
    }

    /** The start of an overdue job opens this for the small jobs of its part. */
    private static final class PassingWindow {
        final BitSet nodes;
        final long opened;
        int passesLeft = PASSES_MAX;

        PassingWindow(BitSet nodes, long opened) {
            this.nodes = nodes;
            this.opened = opened;
        }
    }

    /** Holds the jobs that were added with the same {@link SortedJob#group}. */
    private final class Group {
        final JobTree byArrival = new JobTree(SortedJob.BY_ARRIVAL);
        final JobTree byOrder = new JobTree(SortedJob.BY_ORDER);
        final JobTree byBackfill = backfillsInOrder ? byOrder : new JobTree(SortedJob.BY_BACKFILL);
        final List<JobTree> trees =
                backfillsInOrder ? List.of(byArrival, byOrder) : List.of(byArrival, byOrder, byBackfill);

        SortedJob oldest() {
            return Objects.requireNonNull(byArrival.first()).entry;
        }
    }

    /** @param backfillsInOrder whether both keys of each job are equal */
    TenantQueue(String tenant, String share, boolean backfillsInOrder) {
        this.share = share;
        this.tenant = tenant;
        this.backfillsInOrder = backfillsInOrder;
    }

    void add(SortedJob entry) {
        groups.computeIfAbsent(new Key(entry), absent -> new Group()).trees.forEach(tree -> tree.add(entry));
    }

    void remove(SortedJob entry) {
        Group group = Objects.requireNonNull(groups.get(new Key(entry)));
        group.trees.forEach(tree -> tree.remove(entry));
        if (group.byArrival.first() == null) {
            groups.remove(new Key(entry));
            windows.removeIf(window -> groups.keySet().stream()
                    .noneMatch(key -> window.nodes.intersects(key.nodes().get())));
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

    private Parts parts() {
        return new Parts(groups.keySet().stream().map(key -> key.nodes().get()));
    }

    private static JobCursor merged(
            Collection<Group> groups,
            Function<Group, JobTree> tree,
            Comparator<SortedJob> order,
            Function<SortedJob, Predicate<JobRange>> skipped) {
        MergedTrees merged = new MergedTrees(order, skipped);
        groups.forEach(group -> merged.add(tree.apply(group)));
        return merged;
    }

    /** Returns the overdue jobs and all up to the last that keeps its turn, oldest first, followed by the others in queue order. */
    JobCursor inOrder(long overdueBefore, Function<SortedJob, Predicate<JobRange>> skipped) {
        boolean keepsTurns = groups.keySet().stream().anyMatch(Key::keepsItsTurn);
        if (!keepsTurns
                && groups.values().stream().allMatch(group -> group.oldest().job.submitted() >= overdueBefore)) {
            return merged(groups.values(), group -> group.byOrder, SortedJob.BY_ORDER, skipped);
        }
        ToLongFunction<SortedJob> byArrivalBefore = keepsTurns ? afterLastTurn(overdueBefore) : any -> overdueBefore;
        Function<SortedJob, Predicate<JobRange>> young = entry -> {
            long before = byArrivalBefore.applyAsLong(entry);
            Predicate<JobRange> later = range -> range.submittedMin() >= before;
            return later.or(skipped.apply(entry));
        };
        Function<SortedJob, Predicate<JobRange>> old = entry -> {
            long before = byArrivalBefore.applyAsLong(entry);
            Predicate<JobRange> earlier = range -> range.submittedMax() < before;
            return earlier.or(skipped.apply(entry));
        };
        return merged(groups.values(), group -> group.byArrival, SortedJob.BY_ARRIVAL, young)
                .then(merged(groups.values(), group -> group.byOrder, SortedJob.BY_ORDER, old));
    }

    /** Gives the time after the arrival of the last job that keeps its turn in a job's part, and at least this one. */
    private ToLongFunction<SortedJob> afterLastTurn(long least) {
        Parts parts = parts();
        Map<BitSet, Long> byPart = new LinkedHashMap<>();
        groups.forEach((key, group) -> {
            if (key.keepsItsTurn()) {
                byPart.merge(
                        parts.of(key.nodes().get()), group.byArrival.range().submittedMax() + 1, Math::max);
            }
        });
        return entry -> Math.max(least, byPart.getOrDefault(parts.of(entry.nodes.get()), least));
    }

    /**
     * Returns the small jobs that may pass the overdue ones, followed by {@link #inOrder}. It marks the small jobs,
     * which appear again in their own place. Without this, a backlog of overdue jobs would make short jobs wait for
     * days.
     *
     * @param passingSince small jobs may pass only if an overdue job has started since then
     */
    JobCursor withPassing(
            long overdueBefore, long passingSince, long pass, Function<SortedJob, Predicate<JobRange>> skipped) {
        JobCursor inOrder = inOrder(overdueBefore, skipped);
        windows.removeIf(window -> window.opened < passingSince);
        if (windows.isEmpty()) {
            return inOrder;
        }
        Parts parts = parts();
        Map<BitSet, List<Group>> byPart = new LinkedHashMap<>();
        groups.forEach(
                (key, group) -> byPart.computeIfAbsent(parts.of(key.nodes().get()), first -> new ArrayList<>())
                        .add(group));
        List<SortedJob> small = new ArrayList<>();
        byPart.forEach((nodes, own) ->
                windowOf(nodes).ifPresent(window -> small.addAll(small(own, window.passesLeft, overdueBefore))));
        small.forEach(entry -> entry.passingIn = pass);
        return JobCursor.of(small).then(inOrder);
    }

    private Optional<PassingWindow> windowOf(BitSet part) {
        return windows.stream().filter(window -> window.nodes.intersects(part)).findFirst();
    }

    /** Returns those of the first jobs of a part that are small beside its oldest one, if that is overdue. */
    private static List<SortedJob> small(List<Group> part, int first, long overdueBefore) {
        SortedJob oldest =
                part.stream().map(Group::oldest).min(SortedJob.BY_ARRIVAL).orElseThrow();
        if (oldest.job.submitted() >= overdueBefore) {
            return List.of();
        }
        return merged(part, group -> group.byOrder, SortedJob.BY_ORDER, any -> JobRange.NONE).take(first).stream()
                .filter(entry -> entry.job.hasLimit() && entry.orderKey < SMALL * oldest.orderKey)
                .toList();
    }

    void started(SortedJob entry, boolean passing, boolean overdue, long now) {
        if (passing) {
            windowOf(parts().of(entry.nodes.get())).ifPresent(window -> window.passesLeft--);
        } else if (overdue) {
            overdueStart = now;
            BitSet part = parts().of(entry.nodes.get());
            windows.removeIf(window -> window.nodes.intersects(part));
            windows.addFirst(new PassingWindow(part, now));
        }
    }

    /** The jobs that keep their turn come first, since a whole domain is seldom free and any other job would break it. */
    JobCursor inBackfillOrder(Function<SortedJob, Predicate<JobRange>> skipped) {
        MergedTrees first = new MergedTrees(SortedJob.BY_BACKFILL, skipped);
        MergedTrees others = new MergedTrees(SortedJob.BY_BACKFILL, skipped);
        groups.forEach((key, group) -> (key.keepsItsTurn() ? first : others).add(group.byBackfill));
        return first.then(others);
    }
}
