package io.surestate.testkit.example;

import io.surestate.client.scheduler.PendingJob;
import io.surestate.client.scheduler.Round;
import io.surestate.client.scheduler.RunningJob;
import io.surestate.client.scheduler.Scheduler;

/** Lets a new job preempt those that have had the GPU hours of its argument, as {@code tiresias.py} does with two queues. */
public final class PreemptingScheduler {
    private static final double GPU_HOUR = 1_000 * 3_600_000.0;

    private PreemptingScheduler() {}

    public static void main(String[] args) {
        double limit = Double.parseDouble(args[0]) * GPU_HOUR;
        Scheduler.run(
                "tiresias",
                round -> round.jobs().forEach(job -> {
                    if (!round.placeBuiltin(job) && job.runMillis() == 0) {
                        preemptFor(round, job, limit);
                    }
                }));
    }

    private static void preemptFor(Round round, PendingJob job, double limit) {
        for (RunningJob victim : round.preemptible()) {
            long left = (long) Math.ceil(limit / victim.deviceMilli()) - victim.runMillis();
            if (left > 0) {
                round.wakeAfter(left);
            } else {
                round.preempt(victim, job.name() + " has had less GPU time");
            }
        }
        round.placeBuiltin(job);
        round.preemptible().forEach(round::reprieve);
    }
}
