package io.surestate.scheduler.cluster.job;

import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.queue.RunHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Learns run times from finished jobs. Not thread-safe. */
public final class PastJobs {
    private final List<Run> runs = new ArrayList<>();

    private record Run(long finished, QueuedJob job, long ran) {}

    /** Adds a finished job, in any order. */
    public void add(Job finished) {
        if (finished.getSpec().getGroupsCount() > 0) {
            long ended = finished.getStatus().getFinishedMillis();
            JobFacts.runTime(finished)
                    .ifPresent(ran -> runs.add(new Run(ended, JobFacts.queued(0, finished, Quantities.ZERO), ran)));
        }
    }

    public RunHistory runTimes() {
        RunHistory history = new RunHistory();
        runs.stream()
                .sorted(Comparator.comparingLong(Run::finished))
                .forEach(run -> history.ended(run.job(), run.ran()));
        return history;
    }
}
