package io.surestate.agent.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.supervision.RealProcesses;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkQueueTest {
    private final AtomicInteger threads = new AtomicInteger();
    private final CompletableFuture<Void> outage = new CompletableFuture<>();
    private final WorkQueue queue = new WorkQueue(worker -> {
        threads.incrementAndGet();
        RealProcesses.THREADS.execute(worker);
    });

    @AfterEach
    void end() {
        outage.complete(null);
    }

    @Test
    void aBurstRunsInOrderOnOneThread() throws InterruptedException {
        List<Integer> ran = new CopyOnWriteArrayList<>();
        queue.execute(outage::join);
        IntStream.range(0, 100).forEach(number -> queue.execute(() -> ran.add(number)));
        outage.complete(null);
        assertThat(queue.awaitIdle(60_000)).isTrue();
        assertThat(ran).hasSize(100).isSorted();
        assertThat(threads).hasValue(1);
    }

    @Test
    void workOvertakesAllThatHangs() {
        IntStream.range(0, 50).forEach(number -> queue.execute(outage::join));
        CompletableFuture<String> last = CompletableFuture.supplyAsync(() -> "ran", queue);
        RealProcesses.await("the last work", () -> {
            queue.replaceStalled();
            return last.isDone();
        });
        assertThat(last).isCompletedWithValue("ran");
    }
}
