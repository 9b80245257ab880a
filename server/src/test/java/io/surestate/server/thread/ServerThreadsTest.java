package io.surestate.server.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ServerThreadsTest {
    private static final long PATIENCE_SECONDS = 30;

    private final BlockingQueue<Throwable> faults = new LinkedBlockingQueue<>();
    private final ServerThreads threads = new ServerThreads(faults::add, () -> "");

    @AfterEach
    void stop() {
        threads.beginShutdown();
        threads.stopBackground();
        threads.close();
    }

    @Test
    void anErrorInThePollOfTheLeaderLoopIsFatal() throws InterruptedException {
        Error error = new StackOverflowError();

        threads.repeat(
                () -> {
                    throw error;
                },
                1);

        assertThat(faults.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isSameAs(error);
    }

    @Test
    void aPeriodicTaskThatThrowsIsFatal() throws InterruptedException {
        RuntimeException defect = new IllegalStateException();
        Error error = new NoClassDefFoundError();
        ScheduledExecutorService timers = threads.timers("test", 1);

        var unused = timers.scheduleWithFixedDelay(
                () -> {
                    throw defect;
                },
                0,
                1,
                TimeUnit.MILLISECONDS);
        assertThat(faults.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isSameAs(defect);

        unused = timers.scheduleAtFixedRate(
                () -> {
                    throw error;
                },
                0,
                1,
                TimeUnit.MILLISECONDS);
        assertThat(faults.poll(PATIENCE_SECONDS, TimeUnit.SECONDS)).isSameAs(error);
    }

    @Test
    void aSingleTaskThatThrowsLeavesThePoolAndTheServerRunning() throws Exception {
        ScheduledExecutorService timers = threads.timers("test", 1);

        timers.execute(() -> {
            throw new IllegalStateException("injected");
        });

        assertThat(timers.submit(() -> "next").get()).isEqualTo("next");
        assertThat(faults).isEmpty();
    }
}
