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
    private final Function<TenantQueue, JobCursor> jobs;
    private final long overdueBefore;
    private final PriorityQueue<Position> positions;
    /** Its tenant advances only at the next call, when more may be known of what can be skipped. */
    private @Nullable Position last;

    /** The next job of one tenant. */
    private record Position(TenantQueue queue, SortedJob entry, JobCursor rest) {}

    /**
     * @param priorities the queues by tenant, highest priority first
     * @param jobs the order within a tenant
     * @param ties the order among tenants whose shares are equal
     */
    QueueCursor(
            Collection<Map<String, TenantQueue>> priorities,
            Function<TenantQueue, JobCursor> jobs,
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

    private long starvingSince(Position position) {
        long since = Math.max(position.entry().job.submitted(), position.queue().overdueStart);
        return since < overdueBefore ? since : Long.MAX_VALUE;
    }

    /** Returns the next job, or null at the end. */
    @Nullable
    SortedJob next() {
        if (last != null) {
            advance(last.queue(), last.rest());
        }
        while (positions.isEmpty() && priorities.hasNext()) {
            priorities.next().values().forEach(queue -> advance(queue, jobs.apply(queue)));
        }
        last = positions.poll();
        return last == null ? null : last.entry();
    }

    private void advance(TenantQueue queue, JobCursor rest) {
        SortedJob entry = rest.next();
        if (entry != null) {
            positions.add(new Position(queue, entry, rest));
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
