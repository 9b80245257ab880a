package io.surestate.scheduler.cluster;

import io.surestate.api.TimeLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFailure;
import io.surestate.scheduler.cluster.memory.Change;
import io.surestate.scheduler.cluster.pending.LimitedRequest;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.queue.Capacity;
import io.surestate.scheduler.queue.JobRange;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.queue.Reservation;
import io.surestate.scheduler.tenant.FairShare;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.statemachine.job.limits.SubmissionLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Offers the nodes of a cluster as the capacity for one pass of the queue, and collects the plan. {@link PassSearch} finds the placements
 * on what is open, {@link PassReservations} protects the jobs that find none, and {@link BlockedJobs} spares the searches that would fail.
 * Single use.
 */
final class SchedulingPass implements Capacity {
    static final int GANGS_PER_PLAN_MAX = 256;
    private static final int LOWER_LIMITS_TRIED = 4;

    private final PassParts parts;
    private final UsageTracker tracker;
    private final long now;
    private final Optional<OpenNodes> yielding;
    private final FairShare shares;
    /** Holds the tenants' usage, including this pass's placements and reserved quota. */
    private final TenantUsage quota;

    private final PassReservations reservations;

    private final PassSearch search;
    private final BlockedJobs blocked;
    private final List<PlannedGang> planned = new ArrayList<>();
    private final Set<String> plannedUids = new LinkedHashSet<>();

    /** This counts, by partition, the jobs that this pass has moved there. */
    private final Map<String, Integer> moved = new LinkedHashMap<>();
    /** During backfill, this holds the classes of which a job may still start. */
    private final Set<RequestClass> open = new LinkedHashSet<>();

    private Optional<GangPlacement> found = Optional.empty();
    private int placements;
    private boolean full;
    private boolean backfills;
    private Optional<Job> waitingBorrower = Optional.empty();

    /**
     * What a pass has done.
     *
     * @param endedEarly whether it may have left out some jobs, because its plan must be committed first
     * @param waitingBorrower the borrower that has yielded to the guarantees of other tenants, if one has
     */
    record Result(
            List<PlannedGang> planned,
            PassReservations reservations,
            boolean endedEarly,
            Optional<Job> waitingBorrower) {}

    /**
     * @param yielding is what the last pass has left open. If it is given, a borrower with a minimum run time waits, and only the
     *     guarantees of other tenants are served after it
     */
    SchedulingPass(PassParts parts, OpenNodes windows, NodeSignals signals, Optional<OpenNodes> yielding) {
        this.yielding = yielding;
        this.parts = parts;
        this.tracker = parts.tracker();
        this.now = windows.calendar().now();
        this.shares = parts.pending().fairShare(now);
        this.quota = tracker.usage().overlay();
        this.reservations = new PassReservations(parts, windows, quota);
        this.blocked = new BlockedJobs(parts, windows, quota, reservations);
        this.search = new PassSearch(parts, signals, quota, reservations, blocked);
    }

    Result run() {
        parts.budget().beginPass(tracker.nodes().size(), parts.pending().classesCreated());
        parts.heads().beginPass();
        parts.pending().queue().pass(now, this, shares);
        return new Result(planned, reservations, full || waitingBorrower.isPresent(), waitingBorrower);
    }

    @Override
    public boolean acceptsMore() {
        return !full && (!backfills || !open.isEmpty());
    }

    @Override
    public boolean hasPartWithoutHead() {
        return reservations.hasPartWithoutHead();
    }

    @Override
    public boolean awaitsBackfill(QueuedJob job) {
        return reservations.isClosed(parts.pending().of(job).requests());
    }

    @Override
    public void beginBackfill() {
        backfills = true;
        parts.pending().classes().stream()
                .filter(other -> !blocked.isBlocked(other))
                .forEach(open::add);
    }

    @Override
    public Predicate<JobRange> skipped(Object group) {
        if (!(group instanceof LimitedRequest limited)) {
            return JobRange.NONE;
        }
        RequestClass requests = limited.requests();
        return (!backfills && reservations.isClosed(requests)) || followsWaitingBorrower(requests)
                ? JobRange.ALL
                : blocked.skipped(limited, backfills || !reservations.mayReserve(requests));
    }

    private boolean followsWaitingBorrower(RequestClass requests) {
        return waitingBorrower
                .filter(borrower -> borrower.getTenant().equals(requests.tenant())
                        || !new GuaranteedQuota(tracker, quota).hasRoomToStart(requests))
                .isPresent();
    }

    @Override
    public boolean tryPlace(QueuedJob job) {
        PendingJobs.Entry entry = parts.pending().of(job);
        return JobFailure.attribute(entry.job(), () -> tryLimits(entry, job));
    }

    /** Tries the job with its time limit, and then with the lower ones that it accepts. */
    private boolean tryLimits(PendingJobs.Entry entry, QueuedJob job) {
        if (isPassedOver(entry) || followsWaitingBorrower(entry.requests())) {
            return false;
        }
        if (tryPlace(entry, job)) {
            return true;
        }
        JobSpec spec = entry.job().getSpec();
        if (!TimeLimits.canBeLowered(spec)) {
            return false;
        }
        for (long limit : lowerLimits(entry.requests(), job, spec)) {
            if (tryPlace(entry, job.withLimit(limit))) {
                found = found.map(
                        gang -> gang.toBuilder().setTimeLimitMillis(limit).build());
                return true;
            }
        }
        return false;
    }

    /** Returns the limits, the longest first, with which the job would end before a reservation that is in its way. */
    private List<Long> lowerLimits(RequestClass requests, QueuedJob job, JobSpec spec) {
        OpenNodes nodes = reservations.openTo(requests);
        return Stream.concat(
                        nodes.closedTo(requests, job.requested()).stream().map(Window::start),
                        nodes.reservations().all().stream()
                                .flatMap(reservation ->
                                        reservation.start().stream().boxed()))
                .map(start -> Math.min(start - now, JobLimits.TIME_LIMIT_MILLIS_MAX))
                .filter(gap -> TimeLimits.canBeLoweredTo(spec, gap))
                .map(gap -> TimeLimits.within(spec, gap))
                .distinct()
                .sorted(Comparator.reverseOrder())
                .limit(LOWER_LIMITS_TRIED)
                .toList();
    }

    /** Returns whether this pass has placed the job in another of its partitions, or this further one has its submitted jobs already. */
    private boolean isPassedOver(PendingJobs.Entry entry) {
        Job job = entry.job();
        if (job.getSpec().getClassChoicesCount() == 0) {
            return false;
        }
        String partition = job.getSpec().getJobClass();
        return plannedUids.contains(job.getUid())
                || (entry.alternative()
                        && !SubmissionLimits.partitionHasRoom(
                                tracker.state(), job, 1 + moved.getOrDefault(partition, 0)));
    }

    private boolean tryPlace(PendingJobs.Entry entry, QueuedJob job) {
        RequestClass requests = entry.requests();
        if (blocked.isHeldBack(entry.limited()) || blocked.isBlocked(requests, blocked.restrictions(requests, job))) {
            return false;
        }
        full = !planned.isEmpty()
                && (placements + requests.places > LedgerLimits.PLACEMENTS_PER_PLAN_MAX
                        || parts.budget().isCommitDue());
        boolean withinBudget = parts.budget().allows(requests);
        if (!full && !withinBudget) {
            parts.budget().skipped();
        }
        found = !full && withinBudget ? search.search(entry, job) : Optional.empty();
        if (found.isPresent() && yielding.isPresent() && waitingBorrower.isEmpty() && isProtectedBorrower(entry)) {
            waitingBorrower = Optional.of(entry.job());
        }
        if (found.isPresent()
                && ((waitingBorrower.isPresent() && !passesBorrower(entry.job(), found.get()))
                        || !isCurrent(entry.job())
                        || parts.missedTurns().holdsBack(entry.job()))) {
            parts.scheduler().undo();
            found = Optional.empty();
        }
        if (found.isEmpty() && blocked.isBlocked(requests)) {
            open.remove(requests);
        }
        return found.isPresent();
    }

    /** Behind a waiting borrower the pass reserves nothing, so a job must keep off all that the last one has reserved. */
    private boolean passesBorrower(Job job, GangPlacement gang) {
        int level = new GuaranteedQuota(tracker, quota).level(job, tracker.measure(gang));
        OpenNodes last = yielding.orElseThrow().forPreemptionBy(job, level).without(job.getUid());
        Reserved reserved = last.reservations().reserved();
        return level > 0
                && last.quota().isEmpty()
                && reserved.consumables().isEmpty()
                && gang.getPlacementsList().stream()
                        .noneMatch(task -> reserved.nodes().contains(task.getNode()));
    }

    private boolean isProtectedBorrower(PendingJobs.Entry entry) {
        Job job = entry.job();
        return tracker.rules().minRunMillis(job) > 0
                && !new GuaranteedQuota(tracker, quota).hasRoomToStart(entry)
                && tracker.tree().created().stream()
                        .anyMatch(member -> !member.guaranteed().isEmpty());
    }

    /**
     * Returns whether the queue has the job's present revision. It is notified of a change a moment after the state has
     * it.
     */
    private boolean isCurrent(Job job) {
        return tracker.state()
                .job(job.getUid())
                .filter(entry -> entry.job().getRevision() == job.getRevision())
                .isPresent();
    }

    @Override
    public void take(QueuedJob queued, long time) {
        JobFailure.run(parts.pending().of(queued).job(), () -> take(queued));
    }

    private void take(QueuedJob queued) {
        GangPlacement placement = found.orElseThrow();
        QueuedJob job = placement.getTimeLimitMillis() == 0 ? queued : queued.withLimit(placement.getTimeLimitMillis());
        TenantUsage.Held taken = tracker.held(placement);
        QuotaAccounts accounts = parts.pending().of(job).accounts();
        shares.charge(accounts, taken.amounts());
        quota.add(accounts, taken, 1, 1);
        planned.add(new PlannedGang(job, placement));
        plannedUids.add(placement.getJobUid());
        tracker.memory().changed(Change.START);
        Optional.of(parts.pending().of(job))
                .filter(PendingJobs.Entry::alternative)
                .ifPresent(entry -> moved.merge(entry.job().getSpec().getJobClass(), 1, Integer::sum));
        placements += placement.getPlacementsCount();
        full = planned.size() >= GANGS_PER_PLAN_MAX
                || parts.pending().endsPlan(parts.pending().of(job).job(), plannedUids::contains, now)
                || reservations.isPartlyLent(parts.pending().of(job).requests(), job, placement)
                || tracker.imex().endsPlan(tracker.state(), placement, planned.size());
    }

    @Override
    public Optional<Reservation> reserve(QueuedJob job, long time, boolean tentative) {
        PendingJobs.Entry entry = parts.pending().of(job);
        return JobFailure.attribute(entry.job(), () -> reserve(entry, job, tentative));
    }

    private Optional<Reservation> reserve(PendingJobs.Entry entry, QueuedJob job, boolean tentative) {
        if (isPassedOver(entry) || waitingBorrower.isPresent() || !reservations.mayReserve(entry.requests())) {
            return Optional.empty();
        }
        Optional<TenantUsage.Violation> exceeded = entry.limited().violation();
        if (exceeded.isPresent()) {
            // A job that exceeds a limit of its class holds back no nodes.
            reservations.overLimit(entry, exceeded.get());
            return Optional.empty();
        }
        RequestClass requests = entry.requests();
        Optional<SearchFailure> failure = blocked.failure(requests, blocked.restrictions(requests, job));
        full |= parts.budget().isCommitDue();
        if (full || failure.isEmpty() || blocked.isInfeasible(requests)) {
            return Optional.empty();
        }
        return reservations.reserve(entry, failure.get(), planned, tentative)
                ? Optional.of(Reservation.ENFORCED_BY_CAPACITY)
                : Optional.empty();
    }
}
