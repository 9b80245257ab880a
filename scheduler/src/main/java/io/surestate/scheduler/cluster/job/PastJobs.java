package io.surestate.scheduler.cluster.job;

import io.surestate.api.JobClasses;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.queue.RunHistory;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Learns run times and usage from finished jobs. Not thread-safe. */
public final class PastJobs {
    private final ClusterState state;
    private final QuotaMeter meter;
    private final long now;
    private final DecayedUsage usage;
    private final List<Run> runs = new ArrayList<>();

    private record Run(long finished, QueuedJob job, long ran) {}

    /** @param now a timestamp */
    public PastJobs(ClusterState state, long now) {
        this.state = state;
        this.meter = new QuotaMeter(state.meta().getAcceleratorsList());
        this.now = now;
        this.usage = new DecayedUsage(JobFacts.settings(state.meta()).getHalfLifeMillis());
    }

    /** Adds a finished job, in any order. Its usage is its minimum request for the duration of its last attempt. */
    public void add(Job finished) {
        long started = JobFacts.startedAt(finished);
        if (started == 0
                || finished.getStatus().hasArray()
                || finished.getSpec().getGroupsCount() == 0) {
            return;
        }
        long ended = finished.getStatus().getFinishedMillis();
        Quantities request = JobFacts.request(state, meter, finished.getSpec());
        usage.charge(finished.getTenant(), request, started, ended, now);
        if (state.meta().getQueueSettings().getUserFairShare()) {
            usage.charge(
                    QuotaAccounts.share(finished.getTenant(), JobClasses.user(finished)), request, started, ended, now);
        }
        JobFacts.runTime(finished)
                .ifPresent(ran -> runs.add(new Run(ended, JobFacts.queued(0, finished, request), ran)));
    }

    public DecayedUsage usage() {
        return usage;
    }

    public RunHistory runTimes() {
        RunHistory history = new RunHistory();
        runs.stream()
                .sorted(Comparator.comparingLong(Run::finished))
                .forEach(run -> history.ended(run.job(), run.ran()));
        return history;
    }
}
