package io.surestate.scheduler.queue;

import java.util.Iterator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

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

    private final TreeSet<SortedJob> byArrival = new TreeSet<>(SortedJob.BY_ARRIVAL);
    private final TreeSet<SortedJob> byOrder = new TreeSet<>(SortedJob.BY_ORDER);
    private final TreeSet<SortedJob> byBackfill;

    /** @param backfillsInOrder whether both keys of each job are equal */
    TenantQueue(String tenant, String share, boolean backfillsInOrder) {
        this.share = share;
        this.tenant = tenant;
        this.byBackfill = backfillsInOrder ? byOrder : new TreeSet<>(SortedJob.BY_BACKFILL);
    }

    void add(SortedJob entry) {
        byArrival.add(entry);
        byOrder.add(entry);
        byBackfill.add(entry);
    }

    void remove(SortedJob entry) {
        byArrival.remove(entry);
        byOrder.remove(entry);
        byBackfill.remove(entry);
    }

    boolean isEmpty() {
        return byArrival.isEmpty();
    }

    /** Returns the jobs submitted before {@code overdueBefore}, oldest first, followed by the others in queue order. */
    Iterator<SortedJob> inOrder(long overdueBefore) {
        return byArrival.first().job.submitted() >= overdueBefore
                ? byOrder.iterator()
                : ordered(overdueBefore).iterator();
    }

    private Stream<SortedJob> ordered(long overdueBefore) {
        return Stream.concat(
                byArrival.stream().takeWhile(entry -> entry.job.submitted() < overdueBefore),
                byOrder.stream().filter(entry -> entry.job.submitted() >= overdueBefore));
    }

    /**
     * Returns the small jobs that may pass the overdue ones, followed by {@link #inOrder}. It marks the small jobs,
     * which appear again in their own place. Without this, a backlog of overdue jobs would make short jobs wait for
     * days.
     *
     * @param passingSince small jobs may pass only if an overdue job has started since then
     */
    Iterator<SortedJob> withPassing(long overdueBefore, long passingSince, long pass) {
        SortedJob oldest = byArrival.first();
        if (oldest.job.submitted() >= overdueBefore || overdueStart < passingSince) {
            return inOrder(overdueBefore);
        }
        List<SortedJob> small = byOrder.stream()
                .limit(passesLeft)
                .filter(entry -> entry.job.hasLimit() && entry.orderKey < SMALL * oldest.orderKey)
                .toList();
        small.forEach(entry -> entry.passingIn = pass);
        return Stream.concat(small.stream(), ordered(overdueBefore)).iterator();
    }

    void started(boolean passing, boolean overdue, long now) {
        if (passing) {
            passesLeft--;
        } else if (overdue) {
            overdueStart = now;
            passesLeft = PASSES_MAX;
        }
    }

    Iterator<SortedJob> inBackfillOrder() {
        return byBackfill.iterator();
    }
}
