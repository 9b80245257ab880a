package io.surestate.server.subsystem.queue;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.surestate.api.v1.ErrorCode;
import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.estimate.QueueForecast;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one forecast of the queue for all readers. Thread-safe.
 *
 * <ul>
 *   <li>Only a reader causes a renewal, and one runs at a time. A forecast that nobody renews is dropped.
 *   <li>Renewals take at most a fifth of a core on average, and a twentieth of the scheduler's thread.
 *   <li>A reader waits for a forecast of its revision, but briefly unless the cluster is small and its forecasts come in time. Then it gets the older
 *       one, or else the one whose simulation is still running.
 *   <li>A reader that asks for the present gets its renewal at once, beyond those shares. The simulation ends in time for it.
 * </ul>
 */
final class SharedForecast {
    /** The scheduler's findings and the time change without a new revision, so a forecast is renewed at this age. */
    static final long FRESH_NANOS = SECONDS.toNanos(1);

    /** A forecast is dropped this long after it could have been renewed. */
    static final long KEPT_NANOS = SECONDS.toNanos(10);

    /** The simulation ends once a reader of the present has waited this long, since clients give an attempt five seconds. */
    static final long PRESENT_WAIT_NANOS = MILLISECONDS.toNanos(2_500);

    static final long LONG_WAIT_NANOS = SECONDS.toNanos(2);
    static final long SHORT_WAIT_NANOS = MILLISECONDS.toNanos(250);

    /** A cluster is small if it has at most this many nodes and jobs together. */
    static final int SMALL_CLUSTER_MAX = 1_000;

    /** A renewal pays for this many times the processor time that it takes. */
    private static final int NANOS_PER_CPU_NANO = 5;

    private static final int SCHEDULER_TIME_WEIGHT = 4;

    /** Time without renewals is credited up to this amount, so that a burst of them needs no rest. */
    private static final long CREDIT_NANOS_MAX = SECONDS.toNanos(10);

    private static final long SIMULATION_CPU_NANOS_MAX = SECONDS.toNanos(2);
    private static final Logger LOG = LoggerFactory.getLogger(SharedForecast.class);

    private final QueueSnapshots snapshots;
    private final ForecastThreads threads;
    private final boolean simulates;
    private final List<Reader> readers = new ArrayList<>();
    private Optional<Made> finished = Optional.empty();
    private Optional<Made> unfinished = Optional.empty();
    private boolean renewing;

    /** Tells whether a renewal waits for the end of a rest. */
    private boolean resting;

    private long rests;
    private long renewals;
    private long paidUntilNanos;
    private long lastCostNanos;

    /**
     * What a reader gets.
     *
     * @param ageMillis 0 if the forecast has the reader's revision
     * @param cheap whether the reader may afford a simulation of its own
     */
    record Answer(CachedForecast forecast, long ageMillis, boolean cheap) {}

    private record Made(CachedForecast forecast, long revision, long takenNanos) {}

    private static final class Reader {
        final CompletableFuture<Answer> answer = new CompletableFuture<>();
        final long revision;
        final boolean small;
        final boolean needsPresent;
        final long cameNanos;
        boolean patient = true;

        Reader(ClusterState state, boolean needsPresent, long cameNanos) {
            this.needsPresent = needsPresent;
            this.revision = state.revision();
            this.small = state.counts().liveJobs() + state.nodes().size() <= SMALL_CLUSTER_MAX;
            this.cameNanos = cameNanos;
        }

        boolean isServedBy(Made made) {
            return made.revision() >= revision && cameNanos - made.takenNanos() < FRESH_NANOS;
        }
    }

    /** @param simulates false for readers that need no expected starts, and that can therefore afford to wait */
    SharedForecast(QueueSnapshots snapshots, ForecastThreads threads, boolean simulates) {
        this.snapshots = snapshots;
        this.threads = threads;
        this.simulates = simulates;
        this.paidUntilNanos = threads.nanos() - CREDIT_NANOS_MAX;
    }

    /** Returns the forecast for a reader that has seen this state. */
    CompletableFuture<Answer> get(ClusterState seen) {
        return get(seen, false);
    }

    /** Returns a forecast that includes this state. Only if the renewal fails is it an older one. */
    CompletableFuture<Answer> getPresent(ClusterState seen) {
        return get(seen, true);
    }

    private CompletableFuture<Answer> get(ClusterState seen, boolean present) {
        Reader reader = new Reader(seen, present, threads.nanos());
        synchronized (this) {
            readers.add(reader);
            if (answerFor(reader).isEmpty()) {
                long wait = waitNanos(reader);
                reader.patient = present || wait > 0;
                if (!present && wait > 0) {
                    threads.after(wait, () -> stopWaiting(reader));
                }
                renewSoon();
            }
        }
        answerReaders();
        return reader.answer;
    }

    private long waitNanos(Reader reader) {
        long expectedNanos = Math.max(0, paidUntilNanos - threads.nanos()) + lastCostNanos;
        if ((reader.small && expectedNanos < LONG_WAIT_NANOS) || !simulates) {
            return LONG_WAIT_NANOS;
        }
        return finished.isEmpty() || isCheap() ? SHORT_WAIT_NANOS : 0;
    }

    private boolean isCheap() {
        return finished.isPresent() && lastCostNanos < SHORT_WAIT_NANOS;
    }

    private void stopWaiting(Reader reader) {
        synchronized (this) {
            reader.patient = false;
        }
        answerReaders();
    }

    private Optional<Answer> answerFor(Reader reader) {
        Optional<Made> usable = reader.patient ? finished.filter(reader::isServedBy) : finished.or(() -> unfinished);
        return usable.map(made -> new Answer(
                made.forecast(),
                made.revision() >= reader.revision
                        ? 0
                        : Math.max(1, NANOSECONDS.toMillis(threads.nanos() - made.takenNanos())),
                (reader.small && finished.isPresent() && lastCostNanos < LONG_WAIT_NANOS) || isCheap()));
    }

    /** Completes the futures outside of the lock, since the readers' code runs then. */
    private void answerReaders() {
        List<Runnable> answers = new ArrayList<>();
        synchronized (this) {
            readers.removeIf(reader -> {
                Optional<Answer> answer = answerFor(reader);
                answer.ifPresent(found -> answers.add(() -> reader.answer.complete(found)));
                return answer.isPresent();
            });
        }
        answers.forEach(Runnable::run);
    }

    private void renewSoon() {
        if (renewing) {
            return;
        }
        if (readers.stream()
                .anyMatch(reader -> reader.needsPresent && answerFor(reader).isEmpty())) {
            renewNow();
        } else if (!resting) {
            resting = true;
            long rest = ++rests;
            threads.after(Math.max(0, paidUntilNanos - threads.nanos()), () -> endRest(rest));
        }
    }

    private synchronized void endRest(long rest) {
        if (resting && rest == rests) {
            renewNow();
        }
    }

    private void renewNow() {
        resting = false;
        renewing = true;
        threads.after(0, () -> snapshots.take(this::renew));
    }

    /** A reader that needs the next forecast keeps half of its time for that one. */
    private synchronized boolean isOverdue() {
        Made running = unfinished.orElseThrow();
        long now = threads.nanos();
        return readers.stream()
                .anyMatch(reader -> reader.needsPresent
                        && now - reader.cameNanos
                                >= (reader.isServedBy(running) ? PRESENT_WAIT_NANOS : PRESENT_WAIT_NANOS / 2));
    }

    private void renew(Supplier<QueueSnapshot> snapshot) {
        long began = threads.nanos();
        long beganCpu = threads.cpuNanos();
        try {
            QueueForecast forecast = forecastOf(snapshot.get());
            synchronized (this) {
                unfinished = Optional.of(new Made(
                        new CachedForecast(forecast),
                        forecast.snapshot().state().revision(),
                        began));
            }
            answerReaders();
            if (simulates) {
                forecast.simulate(() -> threads.cpuNanos() - beganCpu < SIMULATION_CPU_NANOS_MAX && !isOverdue());
            }
        } catch (RuntimeException | StackOverflowError | AssertionError defect) {
            // A simulation that fails leaves the order of the queue, and the starts that it has found.
            LOG.error("The forecast of the queue failed", defect);
        } finally {
            finish(began, threads.cpuNanos() - beganCpu + SCHEDULER_TIME_WEIGHT * snapshots.takeSchedulerNanos());
        }
    }

    private synchronized QueueForecast forecastOf(QueueSnapshot snapshot) {
        return finished.map(last -> last.forecast().forecast().next(snapshot))
                .orElseGet(() -> new QueueForecast(snapshot));
    }

    private void finish(long beganNanos, long costNanos) {
        List<Reader> unserved = new ArrayList<>();
        synchronized (this) {
            lastCostNanos = costNanos;
            // A rest that was skipped is not made up for, or other readers would get no renewal for a long time.
            paidUntilNanos = Math.max(Math.min(paidUntilNanos, beganNanos), beganNanos - CREDIT_NANOS_MAX)
                    + NANOS_PER_CPU_NANO * costNanos;
            if (unfinished.isPresent()) {
                finished = unfinished;
                unfinished = Optional.empty();
                long renewal = ++renewals;
                threads.after(Math.max(0, paidUntilNanos - threads.nanos()) + KEPT_NANOS, () -> drop(renewal));
            } else if (finished.isPresent()) {
                readers.forEach(reader -> reader.patient = false);
            } else {
                unserved.addAll(readers);
                readers.clear();
            }
            renewing = false;
            if (readers.stream().anyMatch(reader -> answerFor(reader).isEmpty())) {
                renewSoon();
            }
        }
        answerReaders();
        unserved.forEach(reader -> reader.answer.completeExceptionally(
                Refused.of(ErrorCode.ERROR_CODE_INTERNAL, "internal error: the forecast of the queue failed")));
    }

    private synchronized void drop(long renewal) {
        if (renewal == renewals) {
            finished = Optional.empty();
        }
    }
}
