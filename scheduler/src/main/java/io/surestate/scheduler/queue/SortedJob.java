package io.surestate.scheduler.queue;

import java.util.BitSet;
import java.util.Comparator;
import java.util.function.Supplier;

/** A job in a queue with its sort keys, which change only while it is in no sorted set. */
final class SortedJob {
    static final Comparator<SortedJob> BY_ARRIVAL = (one, other) -> one.job.submitted() != other.job.submitted()
            ? Long.compare(one.job.submitted(), other.job.submitted())
            : Long.compare(one.job.id(), other.job.id());
    static final Comparator<SortedJob> BY_ORDER = (one, other) -> compare(one.orderKey, other.orderKey, one, other);
    static final Comparator<SortedJob> BY_BACKFILL =
            (one, other) -> compare(one.backfillKey, other.backfillKey, one, other);

    /** Jobs with an equal group differ only in their times, as far as the capacity is concerned. */
    final Object group;

    /** Gives the nodes that it could ever use. Jobs of one group have equal suppliers. */
    final Supplier<BitSet> nodes;

    /** Tells whether later jobs of its line may pass it only by backfill. */
    final boolean keepsItsTurn;

    QueuedJob job;
    double orderKey;
    double backfillKey;
    /** Tells whether the present pass has started the job. The pass removes it at its end. */
    boolean started;
    /** Holds the number of the pass that offers the job ahead of overdue ones. It gets no reservation there. */
    long passingIn;

    SortedJob(QueuedJob job, Object group, Supplier<BitSet> nodes, boolean keepsItsTurn) {
        this.nodes = nodes;
        this.keepsItsTurn = keepsItsTurn;
        this.job = job;
        this.group = group;
    }

    private static int compare(double key, double otherKey, SortedJob one, SortedJob other) {
        int byKey = Double.compare(key, otherKey);
        return byKey != 0 ? byKey : BY_ARRIVAL.compare(one, other);
    }
}
