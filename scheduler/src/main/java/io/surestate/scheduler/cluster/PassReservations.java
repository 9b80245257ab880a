package io.surestate.scheduler.cluster;

import io.surestate.api.JobClasses;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.cluster.backfill.BackfillReservation;
import io.surestate.scheduler.cluster.backfill.HeadReservations;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Reserves nodes and quota for the jobs that are blocked in one {@link SchedulingPass}. Single use. */
final class PassReservations {
    private final HeadReservations heads;
    private final UsageTracker tracker;
    private final TenantUsage quota;
    private final long now;
    private final Set<String> tenantsWithReservedQuota = new LinkedHashSet<>();

    /** This identifies, by the holder of a class limit, the job for which a part of it is reserved. */
    private final Map<String, Long> reservedLimits = new LinkedHashMap<>();

    private Optional<BackfillReservation> head = Optional.empty();
    private Optional<SearchFailure> headFailure = Optional.empty();
    private long headKey;
    private long quotaKey;

    /** Creates reservations that add the quota they reserve to {@code quota}, the usage as the pass sees it. */
    PassReservations(PassParts parts, TenantUsage quota, long now) {
        this.heads = parts.heads();
        this.tracker = parts.tracker();
        this.quota = quota;
        this.now = now;
    }

    Optional<BackfillReservation> head() {
        return head;
    }

    Optional<SearchFailure> headFailure() {
        return headFailure;
    }

    /** Returns a number other than 0 that identifies what is reserved for the head, if there is a head. */
    long headKey() {
        return headKey;
    }

    /** Returns a number that identifies the jobs for which quota is reserved, or 0 if there are none. */
    long quotaKey() {
        return quotaKey;
    }

    /** Returns whether neither nodes nor quota are reserved. If any are, the order of the queue decides who starts. */
    boolean isEmpty() {
        return head.isEmpty() && tenantsWithReservedQuota.isEmpty() && reservedLimits.isEmpty();
    }

    /** Returns a number that identifies the jobs for which these class limits are reserved, or 0 if there are none. */
    long limitKey(QuotaAccounts accounts) {
        long key = 0;
        for (ClassLimit limit : accounts.limits()) {
            key = 31 * key + reservedLimits.getOrDefault(limit.holder(), 0L);
        }
        return key;
    }

    /**
     * Reserves a job's part of the class limit that it exceeds, once it has waited long, so that smaller jobs do not keep the limit full.
     * Of the limits that it shares with other users, it reserves only those that it exceeds.
     */
    void overLimit(PendingJobs.Entry entry, TenantUsage.Violation violation) {
        if (isReservable(violation) && heads.mayReserveLimits(entry, now)) {
            Quantities request = withViolated(entry.requests().grant(tracker).least(), violation);
            reserveLimits(
                    entry,
                    request,
                    limit -> limit.scope() == JobClasses.Scope.USER
                            || quota.violation(entry.accounts(), limit, request).isPresent());
        }
    }

    /** Returns whether a job with this violation may still reserve a part of the class limit. */
    boolean isReservable(TenantUsage.Violation violation) {
        return !reservedLimits.containsKey(violation.holder())
                && !violation.resource().equals(ClassLimit.JOBS);
    }

    /** Returns whether a part of each of these class limits is reserved. */
    boolean hasAllLimits(QuotaAccounts accounts) {
        return accounts.limits().isEmpty()
                || accounts.limits().stream().allMatch(limit -> reservedLimits.containsKey(limit.holder()));
    }

    /** Returns whether quota of this tenant is reserved for a job that exceeds it. */
    boolean hasQuota(String tenant) {
        return tenantsWithReservedQuota.contains(tenant);
    }

    private void reserveLimits(PendingJobs.Entry entry, Quantities request, Predicate<ClassLimit> wanted) {
        for (ClassLimit limit : entry.accounts().limits()) {
            if (wanted.test(limit) && reservedLimits.putIfAbsent(limit.holder(), entry.id() + 1) == null) {
                quota.reserve(limit, request);
            }
        }
    }

    /** A placement may have shown that the job gets more than was known. */
    private static Quantities withViolated(Quantities known, TenantUsage.Violation violation) {
        return known.plus(Quantities.of(
                violation.resource(), Math.max(0, violation.requested() - known.clamped(violation.resource()))));
    }

    /** Reserves what a job lacked when its search failed, and returns whether that makes it the head. */
    boolean reserve(PendingJobs.Entry entry, SearchFailure failure, List<PlannedGang> planned, boolean tentative) {
        if (failure.violation().isPresent()) {
            overQuota(entry, failure.violation().get());
            return false;
        }
        if (failure.is(WaitCode.WAIT_CODE_IMEX_CHANNEL)) {
            // Reserving nodes would not give the job a channel.
            return false;
        }
        head = heads.reserve(entry, planned, now, tentative);
        if (head.isEmpty()) {
            return false;
        }
        headFailure = Optional.of(failure);
        headKey = head.get().reserved().hashCode() | 1L << Integer.SIZE;
        if (tracker.tree().hasMaximum(entry.job().getTenant())) {
            reserveQuota(entry, entry.requests().grant(tracker).least());
        }
        if (!entry.accounts().limits().isEmpty() && heads.mayReserveLimits(entry, now)) {
            reserveLimits(entry, entry.requests().grant(tracker).least(), any -> true);
        }
        return true;
    }

    /**
     * Reserves quota for a job that exceeds its own. Such a job blocks no nodes, but smaller jobs of its tenant must
     * not starve it.
     */
    private void overQuota(PendingJobs.Entry entry, TenantUsage.Violation violation) {
        if (hasQuota(violation.tenant())) {
            return;
        }
        Quantities request = withViolated(entry.requests().grant(tracker).least(), violation);
        if (heads.tryReserveQuota(entry, request, now)) {
            tenantsWithReservedQuota.add(violation.tenant());
            reserveQuota(entry, request);
        }
    }

    private void reserveQuota(PendingJobs.Entry entry, Quantities request) {
        quota.add(entry.job().getTenant(), request);
        quotaKey = 31 * quotaKey + entry.id() + 1;
    }

    /**
     * Returns whether the gang backfills reserved nodes and also takes others. The head could then reserve those
     * instead of free ones, so the pass ends and the next one reserves again.
     */
    boolean isPartlyLent(QueuedJob job, GangPlacement placement) {
        return placement.getPlacementsCount() > 1
                && head.filter(reservation -> reservation.lendsTo(job.requested(), job.predicted(), now))
                        .filter(reservation -> !placement.getPlacementsList().stream()
                                .allMatch(task -> reservation.reserved().nodes().contains(task.getNode())))
                        .isPresent();
    }
}
