package io.surestate.scheduler.cluster;

import io.surestate.api.JobClasses;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.cluster.backfill.HeadReservations;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.claim.ReservedQuota;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.QuotaPlacer;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.ArrayList;
import java.util.BitSet;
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
    private final PendingJobs pending;
    private final TenantUsage quota;
    private final OpenNodes windows;
    private final long now;
    private final Set<String> tenantsWithReservedQuota = new LinkedHashSet<>();

    /** This identifies, by the holder of a class limit, the job for which a part of it is reserved. */
    private final Map<String, Long> reservedLimits = new LinkedHashMap<>();

    private final List<Head> made = new ArrayList<>();

    /** Holds the nodes of the parts that have a head. */
    private final BitSet closed = new BitSet();

    /** Once there is a head, this holds the nodes of the jobs that may still become one. */
    private final BitSet open = new BitSet();

    private final Set<String> tried = new LinkedHashSet<>();
    private final List<ReservedQuota> reservedQuota = new ArrayList<>();
    private long quotaKey;

    /**
     * The first blocked job of a part.
     *
     * @param nodes those that it could ever use
     * @param key a number other than 0 that identifies the job and what is reserved for it
     */
    record Head(BackfillReservation reservation, SearchFailure failure, BitSet nodes, long key) {
        boolean concerns(BitSet others) {
            return nodes.intersects(others)
                    || !reservation.reserved().consumables().isEmpty();
        }
    }

    /** Creates reservations that add the quota they reserve to {@code quota}, the usage as the pass sees it. */
    PassReservations(PassParts parts, OpenNodes windows, TenantUsage quota) {
        this.heads = parts.heads();
        this.tracker = parts.tracker();
        this.pending = parts.pending();
        this.quota = quota;
        this.windows = windows;
        this.now = windows.calendar().now();
    }

    List<Head> heads() {
        return made;
    }

    /** Returns the heads whose reservations can be in the way of these jobs. */
    List<Head> headsOf(RequestClass requests) {
        if (made.isEmpty()) {
            return made;
        }
        BitSet nodes = requests.nodes(tracker);
        return made.size() == 1 && made.get(0).concerns(nodes)
                ? made
                : made.stream().filter(head -> head.concerns(nodes)).toList();
    }

    /** Returns what the windows and those heads leave to these jobs. */
    OpenNodes openTo(RequestClass requests) {
        return windows.withReservations(new BackfillReservations(
                headsOf(requests).stream().map(Head::reservation).toList()));
    }

    /** Returns whether these jobs may still get a reservation, since they share no node with a head. */
    boolean mayReserve(RequestClass requests) {
        return made.isEmpty() || !closed.intersects(requests.nodes(tracker));
    }

    /** Returns whether the pass has not tried to reserve for this job, and found neither a class limit in its way nor another head of its part. */
    boolean isUndecided(PendingJobs.Entry entry) {
        return !tried.contains(entry.job().getUid())
                && entry.limited().violation().isEmpty()
                && mayReserve(entry.requests());
    }

    /** Returns whether these jobs are behind a head, and share no node with a job that may still become one. */
    boolean isClosed(RequestClass requests) {
        return !made.isEmpty() && !open.intersects(requests.nodes(tracker));
    }

    /** Returns whether a further job may become a head. */
    boolean hasPartWithoutHead() {
        return made.isEmpty() || (made.size() < HeadReservations.PARTS_MAX && !open.isEmpty());
    }

    /** Returns the quota and the parts of class limits that are reserved. */
    List<ReservedQuota> reservedQuota() {
        return reservedQuota;
    }

    /** Returns a number that identifies the jobs for which quota is reserved, or 0 if there are none. */
    long quotaKey() {
        return quotaKey;
    }

    /** Returns whether neither nodes nor quota are reserved. If any are, the order of the queue decides who starts. */
    boolean isEmpty() {
        return made.isEmpty() && tenantsWithReservedQuota.isEmpty() && reservedLimits.isEmpty();
    }

    /** Returns a number that identifies the jobs for which these class limits are reserved, or 0 if there are none. */
    long limitKey(QuotaAccounts accounts) {
        long key = 0;
        for (ClassLimit limit : accounts.limits()) {
            key = Fingerprints.with(key, reservedLimits.getOrDefault(limit.holder(), 0L));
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
                add(new ReservedQuota(entry.job(), Optional.of(limit), request));
            }
        }
    }

    /** A placement may have shown that the job gets more than was known. Of a device class, its minimum size takes at most all its devices. */
    private static Quantities withViolated(Quantities known, TenantUsage.Violation violation) {
        long requested = QuotaPlacer.isDeviceClass(violation.resource())
                        && known.devices().signum() > 0
                ? Math.min(violation.requested(), known.devices().longValue())
                : violation.requested();
        return known.plus(
                Quantities.of(violation.resource(), Math.max(0, requested - known.clamped(violation.resource()))));
    }

    /** Reserves what a job lacked when its search failed, and returns whether that makes it the head of its part. */
    boolean reserve(PendingJobs.Entry entry, SearchFailure failure, List<PlannedGang> planned, boolean tentative) {
        tried.add(entry.job().getUid());
        if (failure.violation().isPresent()) {
            overQuota(entry, failure.violation().get());
            return false;
        }
        if (failure.is(WaitCode.WAIT_CODE_IMEX_CHANNEL)) {
            // Reserving nodes would not give the job a channel.
            return false;
        }
        Optional<BackfillReservation> head = heads.reserve(entry, planned, now, tentative);
        if (head.isEmpty()) {
            return false;
        }
        BitSet nodes = entry.requests().nodes(tracker);
        made.add(new Head(
                head.get(),
                failure,
                nodes,
                Fingerprints.of(entry.id(), head.get().reserved())));
        closed.or(nodes);
        open.clear();
        pending.classes().stream()
                .filter(requests -> mayReserve(requests) && !requests.wasInfeasible())
                .forEach(requests -> open.or(requests.nodes(tracker)));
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
        add(new ReservedQuota(entry.job(), Optional.empty(), request));
        quotaKey = Fingerprints.with(quotaKey, entry.id() + 1);
    }

    private void add(ReservedQuota reserved) {
        reserved.addTo(quota);
        reservedQuota.add(reserved);
    }

    /**
     * Returns whether the gang backfills reserved nodes and also takes others. The head could then reserve those
     * instead of free ones, so the pass ends and the next one reserves again.
     */
    boolean isPartlyLent(RequestClass requests, QueuedJob job, GangPlacement placement) {
        return placement.getPlacementsCount() > 1
                && openTo(requests).lentTo(job).all().stream()
                        .anyMatch(reservation -> !placement.getPlacementsList().stream()
                                .allMatch(task -> reservation.reserved().nodes().contains(task.getNode())));
    }
}
