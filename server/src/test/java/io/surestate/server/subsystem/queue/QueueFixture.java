package io.surestate.server.subsystem.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.server.federation.RegionChannels;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.fixture.BatchCluster;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The queries of a lone server, whose threads work and whose clocks move only when a test says so. */
class QueueFixture implements ForecastThreads {
    final BatchCluster cluster = new BatchCluster();
    final QueueQueries queries = new QueueQueries(
            cluster.server.core().controllerContext(),
            cluster.server.core().scheduling(),
            new RemoteJobs(new RegionChannels(() -> cluster.view().state(), Optional.empty())),
            this,
            Runnable::run,
            Runnable::run);

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::nanos).thenComparingLong(Task::order));
    private long added;
    private long nanos;
    private long cpuNanos;

    /** Each reading of the processor time advances it by this much. */
    long cpuNanosPerReading;

    /** Each reading of the processor time lets this much time pass, as on a busy machine. */
    long nanosPerReading;

    private record Task(long nanos, long order, Runnable work) {}

    @Override
    public void after(long delay, Runnable work) {
        tasks.add(new Task(nanos + delay, added++, work));
    }

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public long cpuNanos() {
        cpuNanos += cpuNanosPerReading;
        nanos += nanosPerReading;
        return cpuNanos;
    }

    /** Lets this much time pass for the forecast, and does all that is due. */
    void run(long millis) {
        long until = nanos + TimeUnit.MILLISECONDS.toNanos(millis);
        cluster.server.settle();
        while (!tasks.isEmpty() && tasks.element().nanos() <= until) {
            Task task = tasks.remove();
            nanos = Math.max(nanos, task.nanos());
            task.work().run();
            cluster.server.settle();
        }
        nanos = until;
    }

    boolean isIdle() {
        return tasks.isEmpty();
    }

    /** Returns an answer that needs no time. */
    <R> R answer(CompletableFuture<R> answer) {
        run(0);
        assertThat(answer).isDone();
        return answer.join();
    }
}
