package io.surestate.scheduler.cluster;

import io.surestate.api.GroupSize;
import io.surestate.api.TimeLimits;
import io.surestate.api.WaitReasons;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.WaitCode;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.filter.NodeFilters;
import io.surestate.scheduler.queue.Capacity;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.queue.Reservation;
import io.surestate.scheduler.tenant.FairShare;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Offers the nodes of a cluster as the capacity for one pass of the queue. Single use. */
final class SchedulingPass implements Capacity, Reservation {
    private static final int GANGS_PER_PLAN_MAX = 256;
    private static final int LOWER_LIMITS_TRIED = 4;

    /**
     * The collaborators that outlive a pass.
     *
     * @param explains whether failures get a reason and a code
     */
    record Parts(
            UsageTracker tracker,
            PendingJobs pending,
            DefaultScheduler scheduler,
            BackfillPlanner planner,
            HeadReservations heads,
            SearchBudget budget,
            WaitClassifier waits,
            boolean explains) {}

    /**
     * What a job may not use. It is the key under which failures are cached.
     *
     * @param backfill identifies the excluded backfill reservation, or is 0
     * @param quota identifies the jobs for which quota is reserved
     */
    private record Restrictions(List<String> windows, long backfill, long quota) {}

    private final Parts parts;
    private final UsageTracker tracker;
    private final ReservationCalendar calendar;
    private final NodeSignals signals;
    private final ImageLocality imageLocality;
    private final PlacementFailures failures;
    private final long now;
    private final FairShare shares;
    /** Holds the tenants' usage, including this pass's placements and reserved quota. */
    private final TenantUsage quota;

    private final List<PlannedGang> planned = new ArrayList<>();
    private final Map<Restrictions, NodeScope> scopes = new LinkedHashMap<>();
    private final Map<List<Object>, NodeScope> preferredScopes = new LinkedHashMap<>();
    private final Set<String> tenantsWithReservedQuota = new LinkedHashSet<>();
    /** During backfill, this holds the classes of which a job may still start. */
    private final Set<RequestClass> open = new LinkedHashSet<>();

    private Optional<BackfillReservation> head = Optional.empty();
    private Optional<RequestClass.Failure> headFailure = Optional.empty();
    private long headKey;
    private long quotaKey;
    private Optional<GangPlacement> found = Optional.empty();
    private boolean shown;
    private int placements;
    private boolean full;

    SchedulingPass(Parts parts, ReservationCalendar calendar, NodeSignals signals) {
        this.parts = parts;
        this.tracker = parts.tracker();
        this.calendar = calendar;
        this.signals = signals;
        this.imageLocality = new ImageLocality(tracker.state(), signals);
        this.failures = new PlacementFailures(tracker, parts.scheduler(), parts.waits());
        this.now = calendar.now();
        this.shares = tracker.fairShare(now);
        this.quota = tracker.usage().overlay();
    }

    /** Runs the pass. */
    List<PlannedGang> run() {
        parts.budget()
                .beginPass(
                        tracker.releaseCount(),
                        tracker.state().nodes().size(),
                        parts.pending().classesCreated());
        parts.heads().beginPass();
        parts.pending().queue().pass(now, this, shares);
        return planned;
    }

    Optional<BackfillReservation> head() {
        return head;
    }

    Optional<RequestClass.Failure> headFailure() {
        return headFailure;
    }

    /** Returns whether nodes or quota were kept for a job, so that the order of the queue decided who starts. */
    boolean hasReserved() {
        return head.isPresent() || !tenantsWithReservedQuota.isEmpty();
    }

    /** Returns whether the pass ended early, because its plan must be committed first. */
    boolean isFull() {
        return full;
    }

    @Override
    public boolean acceptsMore() {
        return !full && (head.isEmpty() || !open.isEmpty());
    }

    @Override
    public boolean tryPlace(QueuedJob job) {
        PendingJobs.Entry entry = parts.pending().of(job);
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
        return Stream.concat(
                        closedTo(requests, job.requested()).stream().map(Window::start),
                        head.stream()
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

    private boolean tryPlace(PendingJobs.Entry entry, QueuedJob job) {
        RequestClass requests = entry.requests();
        if (entry.limited().isHeldBack(tracker, quota, planned.size())
                || isBlocked(requests, restrictions(requests, job))) {
            return false;
        }
        full = !planned.isEmpty()
                && placements + GroupSize.places(requests.key.needs()) > LedgerLimits.PLACEMENTS_PER_PLAN_MAX;
        boolean withinBudget = parts.budget().allows(requests);
        if (!full && !withinBudget) {
            parts.budget().skipped();
        }
        found = !full && withinBudget && isCurrent(entry.job())
                ? search(entry, job.requested(), restrictions(requests, job))
                : Optional.empty();
        if (found.isEmpty() && isBlocked(requests)) {
            open.remove(requests);
        }
        return found.isPresent();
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

    /** Returns whether even the class's job with the shortest time limit is known not to fit. */
    private boolean isBlocked(RequestClass requests) {
        return isBlocked(requests, restrictions(requests, requests.shortestLimit(), 1));
    }

    private boolean isBlocked(RequestClass requests, Restrictions restrictions) {
        return requests.infeasibleAtInventory == tracker.inventoryChangeCount()
                || requests.failure(tracker.releaseCount(), restrictions).isPresent();
    }

    private List<Window> closedTo(RequestClass requests, long limit) {
        return calendar.closedTo(tracker.tree().path(requests.tenant()), limit, requests.key.needs());
    }

    private Restrictions restrictions(RequestClass requests, QueuedJob job) {
        return restrictions(requests, job.requested(), job.predicted());
    }

    private Restrictions restrictions(RequestClass requests, long limit, long predicted) {
        List<Window> closed = closedTo(requests, limit);
        boolean excluded = head.isPresent() && !head.get().lendsTo(limit, predicted, now);
        return new Restrictions(
                closed.isEmpty() ? List.of() : closed.stream().map(Window::name).toList(),
                excluded ? headKey : 0,
                quotaKey);
    }

    private Optional<GangPlacement> search(PendingJobs.Entry entry, long limit, Restrictions restrictions) {
        if (!shown) {
            shown = true;
            parts.scheduler().show(PlacementViews.of(tracker.state(), signals, Reserved.NOTHING));
        }
        RequestClass requests = entry.requests();
        NodeScope permitted = scopes.computeIfAbsent(
                restrictions,
                same -> NodeScope.of(NodeFilters.ofJob(
                        closedTo(requests, limit),
                        // Jobs share this scope; each gang brings its own failed nodes.
                        Set.of(),
                        head.filter(reservation -> restrictions.backfill() != 0)
                                .map(reservation -> reservation.filterFor(entry.job())))));
        NodeScope scope = tracker.imex().narrow(tracker.state(), entry.job(), permitted);
        QuotaPlacer placer = new QuotaPlacer(parts.scheduler(), tracker);
        parts.planner().excludeSuspects(entry, now);
        PendingGang gang = entry.gang(tracker);
        List<NodeScope> first = new ArrayList<>();
        if (gang.isRigid() && gang.avoided().disfavored().isEmpty()) {
            preferred(requests, restrictions, scope).ifPresent(first::add);
            first.addAll(imageLocality.preferred(entry.job().getSpec(), scope));
        }
        QuotaPlacer.Result result = first.stream()
                .map(nodes -> placer.place(gang, entry.accounts(), quota, nodes))
                .filter(tried -> tried.placement().isPresent())
                .findFirst()
                .orElseGet(() -> placer.place(gang, entry.accounts(), quota, scope));
        if (result.placement().isEmpty() && restrictions.backfill() != 0) {
            result = preallocated(requests, limit)
                    .map(nodes -> tracker.imex().narrow(tracker.state(), entry.job(), nodes))
                    .map(nodes -> placer.place(gang, entry.accounts(), quota, nodes))
                    .filter(tried -> tried.placement().isPresent())
                    .orElse(result);
        }
        if (result.violation().flatMap(TenantUsage.Violation::limit).isPresent()) {
            // The jobs of other users may well fit.
            parts.budget().failed(requests);
            entry.limited().holdBack(result.violation().orElseThrow(), tracker);
        } else if (result.placement().isEmpty()) {
            failed(entry, restrictions, permitted, result.violation());
        } else {
            requests.placed(tracker.inventoryChangeCount());
        }
        return result.placement();
    }

    /**
     * Returns the nodes of the tenant's active pre-allocations. They are within its guarantee, which overrides the
     * backfill reservation of another tenant.
     */
    private Optional<NodeScope> preallocated(RequestClass requests, long limit) {
        List<Window> own = calendar.active().stream()
                .filter(window -> window.preallocated() && window.admits(List.of(requests.tenant())))
                .toList();
        return head.filter(other -> !own.isEmpty() && !other.job().getTenant().equals(requests.tenant()))
                .map(other -> NodeScope.outside(closedTo(requests, limit))
                        .without(new Reserved(Set.of(), other.reserved().consumables()))
                        .filter(node -> own.stream().anyMatch(window -> window.hasNode(node))));
    }

    /**
     * Returns the reserved nodes that this job may use and most others may not. It tries them first, so that the others
     * find free nodes.
     */
    private Optional<NodeScope> preferred(RequestClass requests, Restrictions restrictions, NodeScope scope) {
        List<Window> own = calendar.active().stream()
                .filter(window -> window.admits(tracker.tree().path(requests.tenant())))
                .toList();
        Set<String> lent = head.filter(reservation -> restrictions.backfill() == 0)
                .map(reservation -> reservation.reserved().nodes())
                .orElse(Set.of());
        if (own.isEmpty() && lent.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(preferredScopes.computeIfAbsent(
                List.of(scope, own.stream().map(Window::name).toList(), lent.size()),
                same -> scope.filter(
                        node -> lent.contains(node) || own.stream().anyMatch(window -> window.hasNode(node)))));
    }

    private void failed(
            PendingJobs.Entry entry,
            Restrictions restrictions,
            NodeScope scope,
            Optional<TenantUsage.Violation> violation) {
        RequestClass requests = entry.requests();
        parts.budget().failed(requests);
        if (requests.feasibilityCheckedAtInventory != tracker.inventoryChangeCount()) {
            requests.feasibilityCheckedAtInventory = tracker.inventoryChangeCount();
            requests.infeasibleAtInventory =
                    parts.planner().probeEmptyCluster(entry) ? -1 : tracker.inventoryChangeCount();
        }
        boolean behindHead = restrictions.backfill() != 0;
        requests.failed(
                tracker.releaseCount(),
                restrictions,
                parts.explains()
                        ? violation
                                .map(exceeded -> quotaFailure(exceeded, behindHead))
                                .orElseGet(() -> failures.explain(
                                        entry, scope, closedTo(requests, JobFacts.limit(entry.job())), behindHead))
                        : new RequestClass.Failure("", WaitReasons.NONE, violation, behindHead));
    }

    private RequestClass.Failure quotaFailure(TenantUsage.Violation exceeded, boolean behindHead) {
        boolean byRunningJobs = quotaKey == 0
                || tracker.usage().total(exceeded.tenant()).clamped(exceeded.resource()) == exceeded.used();
        return new RequestClass.Failure(
                exceeded.describe() + (byRunningJobs ? "" : ", counting jobs ahead of it"),
                exceeded.waitReason(),
                Optional.of(exceeded),
                behindHead);
    }

    @Override
    public void take(QueuedJob queued, long time) {
        GangPlacement placement = found.orElseThrow();
        QueuedJob job = placement.getTimeLimitMillis() == 0 ? queued : queued.withLimit(placement.getTimeLimitMillis());
        Quantities taken = tracker.measure(placement);
        QuotaAccounts accounts = parts.pending().of(job).accounts();
        shares.charge(accounts, taken);
        quota.add(accounts, taken, placement.getPlacementsCount(), 1);
        planned.add(new PlannedGang(job, placement));
        placements += placement.getPlacementsCount();
        full = planned.size() >= GANGS_PER_PLAN_MAX
                || isPartlyLent(job, placement)
                || tracker.imex().endsPlan(tracker.state(), placement, planned.size());
    }

    /**
     * Returns whether the gang backfills reserved nodes and also takes others. The head could then reserve those
     * instead of free ones, so the pass ends and the next one reserves again.
     */
    private boolean isPartlyLent(QueuedJob job, GangPlacement placement) {
        return placement.getPlacementsCount() > 1
                && head.filter(reservation -> reservation.lendsTo(job.requested(), job.predicted(), now))
                        .filter(reservation -> !placement.getPlacementsList().stream()
                                .allMatch(task -> reservation.reserved().nodes().contains(task.getNode())))
                        .isPresent();
    }

    @Override
    public Optional<Reservation> reserve(QueuedJob job, long time, boolean tentative) {
        PendingJobs.Entry entry = parts.pending().of(job);
        if (entry.limited().violation().isPresent()) {
            // It holds back nobody else.
            return Optional.empty();
        }
        RequestClass requests = entry.requests();
        Optional<RequestClass.Failure> failure = requests.failure(tracker.releaseCount(), restrictions(requests, job));
        if (full || failure.isEmpty() || requests.infeasibleAtInventory == tracker.inventoryChangeCount()) {
            return Optional.empty();
        }
        if (failure.get().violation().isPresent()) {
            overQuota(entry, failure.get().violation().get());
            return Optional.empty();
        }
        if (failure.get().code().getCode() == WaitCode.WAIT_CODE_IMEX_CHANNEL) {
            // Reserving nodes would not give the job a channel.
            return Optional.empty();
        }
        head = parts.heads().reserve(entry, planned, now, tentative);
        if (head.isEmpty()) {
            return Optional.empty();
        }
        headFailure = failure;
        headKey = head.get().reserved().hashCode() | 1L << Integer.SIZE;
        if (tracker.tree().ancestry(job.tenant()).stream()
                .anyMatch(member -> !member.max().isEmpty())) {
            reserveQuota(entry, requests.request(tracker));
        }
        parts.pending().classes().stream().filter(other -> !isBlocked(other)).forEach(open::add);
        return Optional.of(this);
    }

    /**
     * Reserves quota for a job that exceeds its own. Such a job blocks no nodes, but smaller jobs of its tenant must
     * not starve it.
     */
    private void overQuota(PendingJobs.Entry entry, TenantUsage.Violation violation) {
        if (tenantsWithReservedQuota.contains(violation.tenant())) {
            return;
        }
        Quantities known = entry.requests().request(tracker);
        Quantities request = known.plus(
                Quantities.of(violation.resource(), violation.requested() - known.clamped(violation.resource())));
        if (parts.heads().tryReserveQuota(entry, request, now)) {
            tenantsWithReservedQuota.add(violation.tenant());
            reserveQuota(entry, request);
        }
    }

    private void reserveQuota(PendingJobs.Entry entry, Quantities request) {
        quota.add(entry.job().getTenant(), request);
        quotaKey = 31 * quotaKey + entry.id() + 1;
    }

    @Override
    public int freeAtMost() {
        return Integer.MAX_VALUE;
    }

    /** Admits every job to {@link #tryPlace}, which keeps the long ones off the reserved nodes. */
    @Override
    public long at() {
        return Long.MAX_VALUE;
    }

    @Override
    public long endOf(QueuedJob job, long time) {
        return time + job.requested();
    }

    @Override
    public boolean spares(QueuedJob job) {
        return true;
    }

    @Override
    public long spareAtMost() {
        return Integer.MAX_VALUE;
    }

    @Override
    public void spend(QueuedJob job) {
        // The placement has already taken the nodes.
    }
}
