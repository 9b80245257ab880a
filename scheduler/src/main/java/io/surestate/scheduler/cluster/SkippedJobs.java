package io.surestate.scheduler.cluster;

import io.surestate.scheduler.cluster.pending.LimitedRequest;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.queue.JobRange;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.function.Predicate;

/**
 * Tells the queue which jobs one {@link SchedulingPass} would turn down by what it already knows, so that a pass costs time for each
 * {@link LimitedRequest} and not for each job. Single use.
 */
final class SkippedJobs {
    private final PassParts parts;
    private final UsageTracker tracker;
    private final TenantUsage quota;
    private final PassReservations reservations;
    private final PassRestrictions restrictions;
    private final long now;

    SkippedJobs(
            PassParts parts,
            TenantUsage quota,
            PassReservations reservations,
            PassRestrictions restrictions,
            long now) {
        this.parts = parts;
        this.tracker = parts.tracker();
        this.quota = quota;
        this.reservations = reservations;
        this.restrictions = restrictions;
        this.now = now;
    }

    /**
     * Returns the test for the jobs of one request.
     *
     * @param backfills whether they are behind a head, and so reserve nothing
     */
    Predicate<JobRange> of(LimitedRequest limited, boolean backfills) {
        if (limited.isKnownHeldBack(tracker, reservations.limitKey(limited.key.accounts()))) {
            return backfills ? JobRange.ALL : heldBack(limited);
        }
        if (!limited.hasPassedIn(quota)) {
            return JobRange.NONE;
        }
        if (!backfills && !reservations.hasAllLimits(limited.key.accounts())) {
            // One of these jobs may yet exceed a class limit, and reserve its part.
            return JobRange.NONE;
        }
        RequestClass requests = limited.key.requests();
        if (!limited.key.accounts().limits().isEmpty() && mayPreempt(requests.tenant())) {
            // A later start may fill their class limit, and preemption depends on whether an offer has noticed that.
            return JobRange.NONE;
        }
        if (requests.infeasibleAtInventory == tracker.inventoryChangeCount()) {
            return JobRange.ALL;
        }
        boolean failed = requests.failedAtRelease() == tracker.releaseCount();
        if ((backfills || !failed)
                && parts.budget().exceeded()
                && !parts.budget().allows(requests)) {
            return JobRange.ALL;
        }
        if (!failed) {
            return JobRange.NONE;
        }
        return backfills ? restrictions.blocked(requests) : range -> isOverQuota(requests, range);
    }

    /** Before there is a head, a job that a class limit holds back may still reserve its part of that limit. */
    private Predicate<JobRange> heldBack(LimitedRequest limited) {
        if (!limited.isKnownHeldBack(tracker, 0) && !reservations.hasAllLimits(limited.key.accounts())) {
            // A further reservation would have its limits checked again.
            return JobRange.NONE;
        }
        return reservations.isReservable(limited.violation().orElseThrow())
                ? range -> parts.heads().isTooEarlyForLimits(range.submittedMin(), now)
                : JobRange.ALL;
    }

    private boolean mayPreempt(String tenant) {
        return tracker.rules().hasPreemption()
                || tracker.tree().ancestry(tenant).stream()
                        .anyMatch(member -> !member.guaranteed().isEmpty()
                                || member.tenant().getPreemptLowerPriority());
    }

    /** Further reservations may make a job exceed another of the maxima above it. */
    private boolean hasAllQuotas(String tenant) {
        return tracker.tree().ancestry(tenant).stream()
                .allMatch(member -> member.max().isEmpty() || reservations.hasQuota(member.name()));
    }

    /** Returns whether the jobs exceed their tenant's maximum, and none of them would reserve quota. */
    private boolean isOverQuota(RequestClass requests, JobRange range) {
        return restrictions
                .failure(requests, range)
                .flatMap(SearchFailure::violation)
                // A violation that shows only in a placement may give way to a lack of nodes.
                .filter(violation -> !requests.exclusive && !QuotaPlacer.isDeviceClass(violation.resource()))
                .filter(violation -> hasAllQuotas(requests.tenant())
                        || parts.heads().isTooEarlyForQuota(requests, range.submittedMin(), now))
                .isPresent();
    }
}
