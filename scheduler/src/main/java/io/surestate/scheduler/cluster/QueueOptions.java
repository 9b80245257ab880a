package io.surestate.scheduler.cluster;

import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What a {@link ClusterQueue} is made with.
 *
 * @param learns whether it learns from the jobs that it sees
 * @param monotonicNanos measures passes for their deadline; with a constant, they have none
 */
record QueueOptions(
        QueueOrder order,
        Backfill backfill,
        boolean learns,
        Supplier<DefaultScheduler> scheduler,
        LongSupplier monotonicNanos,
        Supplier<Memory> memory) {
    /** An estimate has the servers' order, but learns nothing. */
    static final QueueOptions ESTIMATING = new QueueOptions(
            QueueOrder.AREA_LEARNED, Backfill.EASY, false, DefaultScheduler::probing, () -> 0, Memory::new);

    /** This differs from the servers only in its packing policy. */
    static final QueueOptions BEST_FIT = new QueueOptions(
            QueueOrder.AREA_LEARNED, Backfill.EASY, true, DefaultScheduler::probing, () -> 0, Memory::new);

    static QueueOptions learning(RandomGenerator random, QueueOrder order, Backfill backfill, LongSupplier nanos) {
        return new QueueOptions(order, backfill, true, () -> DefaultScheduler.placing(random), nanos, Memory::new);
    }

    QueueOptions withMemory(Supplier<Memory> other) {
        return new QueueOptions(order, backfill, learns, scheduler, monotonicNanos, other);
    }
}
