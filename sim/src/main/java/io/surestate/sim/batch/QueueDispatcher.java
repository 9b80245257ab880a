package io.surestate.sim.batch;

import io.surestate.scheduler.queue.JobQueue;
import io.surestate.scheduler.queue.QueuedJob;
import java.util.List;

/** Starts jobs as the built-in queue does. */
record QueueDispatcher(JobQueue queue, Machine machine) implements Dispatcher {
    @Override
    public int total() {
        return machine.total();
    }

    @Override
    public int free() {
        return machine.free();
    }

    @Override
    public int pending() {
        return queue.size();
    }

    @Override
    public void submit(QueuedJob job) {
        queue.add(job);
    }

    @Override
    public Pass pass(long now) {
        return new Pass(List.of(), queue.pass(now, machine));
    }

    @Override
    public void release(QueuedJob job, long now) {
        machine.release(job, now);
    }

    @Override
    public void ended(QueuedJob job, long ran) {
        queue.ended(job, ran);
    }
}
