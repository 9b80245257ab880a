package io.surestate.server.subsystem.queue;

import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a follower run the scheduler a few times without using its plans, so that the JVM has compiled it before that server leads.
 * Compiled code stays, so the rounds are repeated only when the queue has doubled. One thread calls it.
 */
final class WarmUp {
    static final long PAUSE_SECONDS = 10;
    static final int ROUNDS = 5;

    /** A shorter queue is quick even without compiled code. */
    static final int JOBS_MIN = 200;

    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    private final IntSupplier waitingJobs;
    private final Runnable round;
    private long jobsForMoreRounds = JOBS_MIN;
    private int roundsLeft;

    WarmUp(IntSupplier waitingJobs, Runnable round) {
        this.waitingJobs = waitingJobs;
        this.round = round;
    }

    /** Runs a round if one is due. */
    void poll() {
        int jobs = waitingJobs.getAsInt();
        if (jobs >= jobsForMoreRounds) {
            jobsForMoreRounds = 2L * jobs;
            roundsLeft = ROUNDS;
        }
        if (roundsLeft > 0 && jobs >= JOBS_MIN) {
            roundsLeft--;
            try {
                round.run();
            } catch (RuntimeException | StackOverflowError | AssertionError defect) {
                LOG.warn("The warm-up of the scheduler failed", defect);
            }
        }
    }
}
