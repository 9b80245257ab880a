package io.surestate.scheduler.queue;

import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Merges the queues of all tenants: by priority, then by fair share, then by the order within a tenant. An overdue job
 * overrides fair share, but only one of each tenant per starvation limit: otherwise a tenant with a long backlog would
 * take everything. The queues must not change meanwhile. Single use.
 */
final class QueueCursor {
    private final Iterator<Map<String, TenantQueue>> priorities;
    private final Function<TenantQueue, Iterator<SortedJob>> jobs;
    private final long overdueBefore;
    private final PriorityQueue<Position> positions;

    /** The next job of one tenant. */
    private record Position(TenantQueue queue, SortedJob entry, Iterator<SortedJob> rest) {}

    private QueueCursor(
            Collection<Map<String, TenantQueue>> priorities,
            Function<TenantQueue, Iterator<SortedJob>> jobs,
            long overdueBefore,
            Comparator<String> fairShare,
            Comparator<SortedJob> ties) {
        this.priorities = priorities.iterator();
        this.jobs = jobs;
        this.overdueBefore = overdueBefore;
        this.positions = new PriorityQueue<>(Comparator.comparingLong(this::starvingSince)
                .thenComparing(position -> position.queue().share, fairShare)
                .thenComparing(Position::entry, ties));
    }

    /**
     * Returns a cursor in queue order.
     *
     * @param priorities the queues by tenant, highest priority first
     * @param jobs the order within a tenant
     */
    static QueueCursor inOrder(
            Collection<Map<String, TenantQueue>> priorities,
            Function<TenantQueue, Iterator<SortedJob>> jobs,
            long overdueBefore,
            Comparator<String> fairShare) {
        return new QueueCursor(priorities, jobs, overdueBefore, fairShare, SortedJob.BY_ORDER);
    }

    static QueueCursor forBackfill(Collection<Map<String, TenantQueue>> priorities, Comparator<String> fairShare) {
        return new QueueCursor(
                priorities, TenantQueue::inBackfillOrder, Long.MIN_VALUE, fairShare, SortedJob.BY_BACKFILL);
    }

    private long starvingSince(Position position) {
        long since = Math.max(position.entry().job.submitted(), position.queue().overdueStart);
        return since < overdueBefore ? since : Long.MAX_VALUE;
    }

    /** Returns the next job, or null at the end. */
    @Nullable
    SortedJob next() {
        while (positions.isEmpty() && priorities.hasNext()) {
            priorities.next().values().forEach(queue -> advance(queue, jobs.apply(queue)));
        }
        Position first = positions.poll();
        if (first == null) {
            return null;
        }
        advance(first.queue(), first.rest());
        return first.entry();
    }

    private void advance(TenantQueue queue, Iterator<SortedJob> rest) {
        if (rest.hasNext()) {
            positions.add(new Position(queue, rest.next(), rest));
        }
    }

    /** Sorts the tenants again. Call it after the shares have changed. */
    void reorder() {
        if (positions.size() > 1) {
            List<Position> all = List.copyOf(positions);
            positions.clear();
            positions.addAll(all);
        }
    }
}
