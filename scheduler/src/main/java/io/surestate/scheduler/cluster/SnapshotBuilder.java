package io.surestate.scheduler.cluster;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.pending.Feasibility;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.queue.RunHistory;
import io.surestate.scheduler.tenant.FairShare;
import io.surestate.scheduler.tenant.TenantReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Builds a {@link QueueSnapshot}, which lists the jobs in the order in which they would start if the cluster had
 * unlimited capacity. Single use.
 */
final class SnapshotBuilder {
    private final UsageTracker tracker;
    private final PendingJobs pending;
    private final long now;
    private final List<QueueSnapshot.Position> first = new ArrayList<>();
    private final List<QueueSnapshot.Position> firstSelected = new ArrayList<>();
    private final Map<String, Integer> queuedByUser = new TreeMap<>();
    private int queuePosition;
    private int selectedJobs;
    private double workAhead;

    /** @param now a timestamp */
    SnapshotBuilder(UsageTracker tracker, PendingJobs pending, long now) {
        this.tracker = tracker;
        this.pending = pending;
        this.now = now;
    }

    QueueSnapshot build(
            long clusterMillis,
            RunHistory history,
            BackfillReservations reservations,
            Predicate<Job> selected,
            int limit) {
        FairShare shares = pending.fairShare(now);
        pending.queue()
                .visit(now, shares, SchedulingLimits.ESTIMATED_JOBS_MAX, job -> visit(job, shares, selected, limit));
        TenantReport report = new TenantReport(tracker.usage(), tracker.fairShare(now));
        pending.classes()
                .forEach(requests -> report.addPending(requests.tenant(), requests.request(tracker), requests.jobs()));
        if (tracker.rules().userFairShare()) {
            report.listUsers(queuedByUser);
        }
        return new QueueSnapshot(
                tracker.state(),
                clusterMillis,
                history,
                tracker.past().released(),
                reservations,
                tracker.preallocated(),
                List.copyOf(first),
                List.copyOf(firstSelected),
                selectedJobs,
                report.statuses());
    }

    private void visit(QueuedJob queued, FairShare shares, Predicate<Job> selected, int limit) {
        PendingJobs.Entry entry = pending.of(queued);
        if (entry.alternative()) {
            return;
        }
        boolean feasible = !Feasibility.isKnownInfeasible(tracker, entry.requests())
                || entry.job().getSpec().getClassChoicesCount() > 0;
        queuePosition++;
        if (tracker.rules().userFairShare()) {
            queuedByUser.merge(queued.share(), 1, Integer::sum);
        }
        if (feasible && first.size() < SchedulingLimits.ESTIMATED_JOBS_MAX) {
            first.add(position(entry, true));
            shares.charge(entry.accounts(), entry.requests().request(tracker));
        }
        if (selected.test(entry.job())) {
            selectedJobs++;
            if (firstSelected.size() < limit) {
                firstSelected.add(position(entry, feasible));
            }
        }
        if (feasible) {
            workAhead += queued.predicted() < QueuedJob.UNLIMITED
                    ? (double) queued.predicted() * queued.processors()
                    : Double.POSITIVE_INFINITY;
        }
    }

    private QueueSnapshot.Position position(PendingJobs.Entry entry, boolean feasible) {
        Job job = entry.job();
        return new QueueSnapshot.Position(
                job,
                queuePosition,
                feasible ? workAhead : Double.POSITIVE_INFINITY,
                entry.requests().excluded());
    }
}
