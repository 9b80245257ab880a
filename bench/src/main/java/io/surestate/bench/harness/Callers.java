package io.surestate.bench.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;

/** Runs concurrent callers that each send requests sequentially. */
public final class Callers {
    private Callers() {}

    /**
     * Distributes the indexes below {@code requests} over the callers and waits for all responses.
     *
     * @param request must enforce its own timeout
     * @throws BenchmarkFailed if a request fails
     */
    public static void run(ExecutorService threads, int callers, int requests, IntConsumer request)
            throws InterruptedException {
        List<Future<?>> running = new ArrayList<>();
        for (int caller = 0; caller < callers; caller++) {
            int first = caller;
            running.add(threads.submit(() -> {
                for (int number = first; number < requests; number += callers) {
                    request.accept(number);
                }
            }));
        }
        for (Future<?> each : running) {
            try {
                each.get();
            } catch (ExecutionException failed) {
                Throwable cause = failed.getCause() == null ? failed : failed.getCause();
                throw new BenchmarkFailed("a call failed: " + cause.getMessage(), cause);
            }
        }
    }
}
