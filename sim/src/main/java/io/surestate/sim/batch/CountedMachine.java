package io.surestate.sim.batch;

import io.surestate.scheduler.queue.ProcessorCapacity;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.queue.Reservation;
import java.util.Optional;

/** Equal processors that are only counted. Not thread-safe. */
final class CountedMachine implements Machine {
    private final ProcessorCapacity capacity;

    CountedMachine(ProcessorCapacity capacity) {
        this.capacity = capacity;
    }

    @Override
    public int total() {
        return capacity.total();
    }

    @Override
    public int free() {
        return capacity.free();
    }

    @Override
    public boolean tryPlace(QueuedJob job) {
        return capacity.tryPlace(job);
    }

    @Override
    public void take(QueuedJob job, long now) {
        capacity.take(job, now);
    }

    @Override
    public Optional<Reservation> reserve(QueuedJob head, long now, boolean tentative) {
        return capacity.reserve(head, now, tentative);
    }

    @Override
    public void release(QueuedJob job, long now) {
        capacity.release(job.id());
    }
}
