package io.surestate.scheduler.cluster;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantStatus;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.queue.RunHistory;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A copy of what an estimate needs of a queue, for use on another thread.
 *
 * @param clusterMillis when it was taken
 * @param history the run times, which are shared with the queue and only read
 * @param past a private copy of the past usage
 * @param first the first jobs in queue order, at most {@link SchedulingLimits#ESTIMATED_JOBS_MAX}
 * @param selected the first of the jobs that were asked for
 * @param selectedJobs how many such jobs are queued
 */
public record QueueSnapshot(
        ClusterState state,
        long clusterMillis,
        RunHistory history,
        DecayedUsage past,
        BackfillReservations reservations,
        List<PreallocatedNodes> preallocated,
        List<Position> first,
        List<Position> selected,
        int selectedJobs,
        List<TenantStatus> tenants) {
    /**
     * A queued job.
     *
     * @param position its place in the queue, counted from 1
     * @param workAhead the sum of size times predicted run time of the jobs before it; infinite if one has no
     *     prediction, or if the job does not fit the empty cluster
     * @param excluded nodes on which it has failed, and that it waits to avoid
     */
    public record Position(Job job, int position, double workAhead, Set<String> excluded) {}

    /** Returns the same queue on a later state. */
    public QueueSnapshot withState(ClusterState later) {
        return new QueueSnapshot(
                later,
                clusterMillis,
                history,
                past,
                reservations,
                preallocated,
                first,
                selected,
                selectedJobs,
                tenants);
    }

    /** Returns the same queue with other jobs selected. */
    public QueueSnapshot withSelected(List<Position> jobs) {
        return new QueueSnapshot(
                state, clusterMillis, history, past, reservations, preallocated, first, jobs, jobs.size(), tenants);
    }

    /** Returns the timestamp at which the snapshot was taken. */
    public long now() {
        return new ClusterTime(clusterMillis).timestamp(state);
    }

    /** Returns a job's expected run time in milliseconds, if it is known. */
    public OptionalLong predict(Job job) {
        return JobFacts.predict(history, job);
    }

    /** Returns the tenants that have recent usage, but were not created and have no jobs. */
    public List<TenantStatus> idleTenants() {
        Set<String> listed = tenants.stream()
                .map(status -> status.getTenant().getName())
                .collect(Collectors.toCollection(TreeSet::new));
        return past.shares().stream()
                .filter(name -> !QuotaAccounts.isOfUser(name) && !listed.contains(name))
                .map(name -> TenantStatus.newBuilder()
                        .setTenant(Tenant.newBuilder().setName(name))
                        .setDecayedCpuSeconds(DecayedUsage.cpuSeconds(past.of(name, now())))
                        .build())
                .toList();
    }
}
