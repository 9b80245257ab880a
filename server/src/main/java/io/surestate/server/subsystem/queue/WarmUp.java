package io.surestate.server.subsystem.queue;

import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.estimate.QueueForecast;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the scheduler and the forecast a few times without using their results, so that the JVM has compiled them before a new leader or
 * the first reader needs them. Compiled code stays, so the rounds are repeated only when the queue has doubled. They give way to a
 * change of the leader, which needs the processors. One thread calls it.
 */
final class WarmUp {
    static final long PAUSE_SECONDS = 10;
    static final int ROUNDS = 5;

    /** A shorter queue is quick even without compiled code. */
    static final int JOBS_MIN = 200;

    private static final long SIMULATION_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    private final IntSupplier waitingJobs;
    private final LongSupplier term;
    private final Consumer<BooleanSupplier> round;
    private long lastTerm;
    private long jobsForMoreRounds = JOBS_MIN;
    private int roundsLeft;

    /** @param round is told whether it may go on */
    WarmUp(IntSupplier waitingJobs, LongSupplier term, Consumer<BooleanSupplier> round) {
        this.term = term;
        this.waitingJobs = waitingJobs;
        this.round = round;
    }

    /** Runs a round if one is due. */
    void poll() {
        long termBefore = lastTerm;
        lastTerm = term.getAsLong();
        BooleanSupplier sameTerm = () -> term.getAsLong() == termBefore;
        int jobs = waitingJobs.getAsInt();
        if (jobs >= jobsForMoreRounds) {
            jobsForMoreRounds = 2L * jobs;
            roundsLeft = ROUNDS;
        }
        if (roundsLeft > 0 && jobs >= JOBS_MIN && sameTerm.getAsBoolean()) {
            roundsLeft--;
            try {
                round.accept(sameTerm);
            } catch (RuntimeException | StackOverflowError | AssertionError defect) {
                LOG.warn("The warm-up of the scheduler failed", defect);
            }
        }
    }

    /** A leader's scheduler is running anyway, so there a round takes its queue instead of loading a second one. */
    static void round(SchedulingLoop scheduling, ForecastThreads clock, BooleanSupplier goOn) {
        QueueSnapshot snapshot = scheduling.published().isPresent()
                ? scheduling.snapshot(QueueForecast::snapshot).join()
                : scheduling.dryRun(QueueForecast::snapshot);
        QueueForecast forecast = new QueueForecast(snapshot);
        long began = clock.cpuNanos();
        forecast.simulate(() -> goOn.getAsBoolean() && clock.cpuNanos() - began < SIMULATION_NANOS_MAX);
        if (goOn.getAsBoolean() && !snapshot.first().isEmpty()) {
            var _ = forecast.explain(
                    snapshot.state(), snapshot.first().getFirst().job());
        }
    }
}
