package io.surestate.server.subsystem.queue;

import io.surestate.api.JobGates;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.estimate.QueueForecast;
import io.surestate.scheduler.queue.RunHistory;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes snapshots of the whole queue. The scheduler makes them between two passes. If it is in a long pass, or has not
 * loaded its queue yet, the jobs of the state are sorted here, with the run times and the past usage of its last snapshot.
 * Thread-safe.
 */
final class QueueSnapshots {
    static final long SCHEDULER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ControllerContext context;
    private final SchedulingLoop scheduling;
    private final ForecastThreads threads;
    private final AtomicLong schedulerNanos = new AtomicLong();
    private volatile Learned learned = new Learned(new RunHistory(), new DecayedUsage(1));

    /** Tells whether the scheduler has yet to answer, so that requests do not pile up behind a long pass. */
    private final AtomicBoolean asked = new AtomicBoolean();

    /** What the scheduler knows beside the state. */
    private record Learned(RunHistory history, DecayedUsage past) {}

    QueueSnapshots(ControllerContext context, SchedulingLoop scheduling, ForecastThreads threads) {
        this.context = context;
        this.scheduling = scheduling;
        this.threads = threads;
    }

    /** Calls the receiver once, on one of the forecast threads, where the supplier may then take long or throw. */
    void take(Consumer<Supplier<QueueSnapshot>> receiver) {
        if (asked.getAndSet(true)) {
            threads.after(0, () -> receiver.accept(this::rebuild));
            return;
        }
        AtomicBoolean received = new AtomicBoolean();
        Consumer<Supplier<QueueSnapshot>> once = snapshot -> {
            if (!received.getAndSet(true)) {
                receiver.accept(snapshot);
            }
        };
        threads.after(SCHEDULER_WAIT_NANOS, () -> once.accept(this::rebuild));
        var _ = scheduling.snapshot(this::read).whenComplete((snapshot, failure) -> {
            asked.set(false);
            threads.after(0, () -> once.accept(failure == null ? () -> snapshot : this::rebuild));
        });
    }

    /** Returns the processor time that the scheduler has spent on snapshots since the last call. */
    long takeSchedulerNanos() {
        return schedulerNanos.getAndSet(0);
    }

    private QueueSnapshot read(ClusterQueue queue) {
        long began = threads.cpuNanos();
        QueueSnapshot snapshot = QueueForecast.snapshot(queue);
        learned = new Learned(snapshot.history(), snapshot.past());
        schedulerNanos.addAndGet(threads.cpuNanos() - began);
        return snapshot;
    }

    private QueueSnapshot rebuild() {
        ClusterState state = context.views().newest().state();
        Learned last = learned;
        ClusterQueue queue = ClusterQueue.continuing(new QueueSnapshot(
                state,
                context.clock().millis(),
                last.history(),
                last.past(),
                BackfillReservations.NONE,
                scheduling.preallocated(),
                List.of(),
                List.of(),
                0,
                List.of()));
        state.jobs().stream().map(JobEntry::job).filter(JobGates::isSchedulable).forEach(queue::update);
        return QueueForecast.snapshot(queue);
    }
}
