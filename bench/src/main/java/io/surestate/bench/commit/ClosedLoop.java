package io.surestate.bench.commit;

import io.grpc.stub.StreamObserver;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.StallTimeout;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Keeps a fixed number of gRPC calls in flight and measures their rate and latency. Single use. */
public final class ClosedLoop {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final long LATENCY_MICROS_MAX = 60_000_000;

    /** Sends one call after another. */
    public interface Worker {
        /** Starts the next call, which must have a deadline. */
        void call(Completion completion);

        /** Whether it can stop without leaving anything behind. */
        default boolean canStop() {
            return true;
        }
    }

    /** Of the calls that succeeded while the loop measured. */
    public record Result(
            int inFlight, long perSecond, double p50Millis, double p99Millis, double p999Millis, long failures) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "in-flight %d commands/s %d p50 %.2f ms p99 %.2f ms p99.9 %.2f ms failures %d",
                    inFlight,
                    perSecond,
                    p50Millis,
                    p99Millis,
                    p999Millis,
                    failures);
        }
    }

    private final Supplier<Worker> workers;
    private final AtomicLong succeeded = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final Histogram micros = new ConcurrentHistogram(LATENCY_MICROS_MAX, 3);
    private final AtomicReference<String> firstFailure = new AtomicReference<>("");
    private volatile boolean measuring;
    private volatile boolean stopping;

    public ClosedLoop(Supplier<Worker> workers) {
        this.workers = workers;
    }

    /** Runs in the background until {@link #stop}; the latch counts the workers that have not ended. */
    public CountDownLatch start(int inFlight) {
        CountDownLatch ended = new CountDownLatch(inFlight);
        for (int worker = 0; worker < inFlight; worker++) {
            next(workers.get(), ended);
        }
        return ended;
    }

    public void stop() {
        stopping = true;
    }

    /** Calls so far, with those of the warm-up. */
    public long succeeded() {
        return succeeded.get();
    }

    void requireNoFailure() {
        if (failures.get() > 0) {
            throw new BenchmarkFailed(failures.get() + " commands failed" + firstFailure.get());
        }
    }

    private void countFailure(String cause) {
        if (failures.incrementAndGet() == 1) {
            firstFailure.set(", the first with " + cause);
        }
    }

    public Result run(int inFlight, int seconds, int warmUpSeconds) throws InterruptedException {
        CountDownLatch ended = start(inFlight);
        TimeUnit.SECONDS.sleep(warmUpSeconds);
        measuring = true;
        TimeUnit.SECONDS.sleep(seconds);
        measuring = false;
        stop();
        StallTimeout.ORDINARY.awaitNone(
                ended::getCount, POLL_INTERVAL, () -> ended.getCount() + " of " + inFlight + " calls are not answered");
        if (micros.getTotalCount() == 0) {
            throw new BenchmarkFailed(
                    "no command succeeded in " + seconds + " s; " + failures.get() + " failed" + firstFailure.get());
        }
        return new Result(
                inFlight,
                micros.getTotalCount() / seconds,
                micros.getValueAtPercentile(50) / 1e3,
                micros.getValueAtPercentile(99) / 1e3,
                micros.getValueAtPercentile(99.9) / 1e3,
                failures.get());
    }

    private void next(Worker worker, CountDownLatch ended) {
        if (stopping && worker.canStop()) {
            ended.countDown();
        } else {
            worker.call(new Completion(() -> next(worker, ended)));
        }
    }

    /** Counts the response to one call, then goes on. */
    public final class Completion {
        private final Runnable next;
        private final long sentNanos = System.nanoTime();

        private Completion(Runnable next) {
            this.next = next;
        }

        public <R> StreamObserver<R> observer() {
            return observer(response -> true);
        }

        /** A response that is no success, such as a conflict, counts as a failure. */
        public <R> StreamObserver<R> observer(Predicate<R> isSuccess) {
            return new StreamObserver<>() {
                @Override
                public void onNext(R response) {
                    if (!isSuccess.test(response)) {
                        countFailure(String.valueOf(response));
                        return;
                    }
                    succeeded.incrementAndGet();
                    if (measuring) {
                        micros.recordValue(Math.min(LATENCY_MICROS_MAX, (System.nanoTime() - sentNanos) / 1_000));
                    }
                }

                @Override
                public void onError(Throwable failure) {
                    countFailure(String.valueOf(failure.getMessage()));
                    next.run();
                }

                @Override
                public void onCompleted() {
                    next.run();
                }
            };
        }
    }
}
