package io.surestate.scheduler.cluster;

import io.surestate.api.limits.DemandLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Tenant;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.cluster.job.JobArrivals;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.recurring.RecurringJob;
import io.surestate.scheduler.recurring.RecurringJobs;
import io.surestate.scheduler.tenant.TenantTree;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Keeps nodes free for the recurring jobs of tenants that opted in, as windows in the reservation calendar. This is
 * soft state, which a new leader derives again. Times are timestamps. Not thread-safe, except where a method says
 * otherwise.
 */
final class Preallocator {
    /** Running jobs and nodes change, so the choice of nodes is checked this often. */
    private static final long REFRESH_MILLIS = 60_000;
    /** A change of the runs or the inventory causes a refresh within this time. */
    private static final long REFRESH_MILLIS_MIN = 1_000;
    /** This many jobs of each tenant and priority are checked for starvation. */
    private static final int OVERDUE_PER_QUEUE = 4;

    private static final int OVERDUE_MAX = 16;

    /** This is there while the last refresh has seen the present inventory. */
    private static final Key<Void, Boolean> REFRESHED = new Key<>(Dependency.INVENTORY);

    private final UsageTracker tracker;
    private final PendingJobs pending;
    private final PreallocationPlanner planner;
    private final RecurringJobs recurring;
    private TenantTree tree = new TenantTree(List.of());
    private Set<String> tenants = Set.of();
    private long refreshedAt;
    private long refreshAt = Long.MAX_VALUE;
    private long refreshedAtRunUpdate;

    private List<PreallocatedNodes> published = List.of();

    Preallocator(UsageTracker tracker, PendingJobs pending, RecurringJobs recurring) {
        this.recurring = recurring;
        this.tracker = tracker;
        this.pending = pending;
        this.planner = new PreallocationPlanner(tracker);
    }

    /** Any thread may call this. */
    RecurringJobs recurringJobs() {
        return recurring;
    }

    List<PreallocatedNodes> published() {
        return published;
    }

    /** Updates which tenants have opted in. Call it after the tracker has followed a state. */
    void followTenants() {
        if (tree.equals(tracker.tree())) {
            return;
        }
        tree = tracker.tree();
        Set<String> before = tenants;
        tenants = tracker.state().policy().tenants().stream()
                .filter(Tenant::getPreallocate)
                .map(Tenant::getName)
                .collect(Collectors.toCollection(TreeSet::new));
        recurring.watch(tenants);
        if (!before.containsAll(tenants)) {
            tracker.state().jobs().forEach(entry -> update(entry.job()));
        }
        refreshAt = before.isEmpty() && tenants.isEmpty() ? refreshAt : 0;
    }

    void update(Job job) {
        if (tenants.contains(job.getTenant())) {
            JobArrivals.of(job).ifPresent(recurring::add);
        }
    }

    /** Returns when {@link #refresh} next has work, or {@link Long#MAX_VALUE} if it never has. */
    long dueAt() {
        boolean news = !tenants.isEmpty()
                && (refreshedAtRunUpdate != recurring.runUpdateCount()
                        || (!published.isEmpty()
                                && tracker.memory().find(REFRESHED).isEmpty()));
        return news ? Math.min(refreshAt, refreshedAt + REFRESH_MILLIS_MIN) : refreshAt;
    }

    void refresh(long now) {
        refreshedAtRunUpdate = recurring.runUpdateCount();
        if (tracker.memory().find(REFRESHED).isEmpty()) {
            planner.searchAgain();
            tracker.memory().put(REFRESHED, true);
        }
        refreshedAt = now;
        List<RecurringJob> expected = limited(recurring.expected(now));
        List<PreallocatedNodes> next = withoutStarving(planner.plan(expected, published, now), now);
        published = next;
        tracker.setPreallocated(
                next.stream().filter(kept -> !kept.names().isEmpty()).toList());
        long interval = planner.isUnfinished() ? REFRESH_MILLIS_MIN : REFRESH_MILLIS;
        refreshAt = expected.stream()
                .mapToLong(job -> Math.min(now + interval, job.rhythm().end()))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Tenants take turns, so that one with many jobs does not use up the cluster's limit. */
    private static List<RecurringJob> limited(List<RecurringJob> expected) {
        Map<String, Integer> counts = new TreeMap<>();
        return expected.stream()
                .map(job -> Map.entry(counts.merge(job.tenant(), 1, Integer::sum), job))
                .toList()
                .stream()
                .filter(turn -> turn.getKey() <= DemandLimits.PREALLOCATIONS_PER_TENANT_MAX)
                .sorted(Map.Entry.comparingByKey())
                .limit(DemandLimits.PREALLOCATIONS_MAX)
                .map(Map.Entry::getValue)
                .toList();
    }

    /**
     * Opens nodes to the overdue jobs of other tenants that cannot do without them. A job that fits between two runs
     * first gets one more period to find that gap.
     */
    private List<PreallocatedNodes> withoutStarving(List<PreallocatedNodes> planned, long now) {
        if (planned.stream().allMatch(kept -> kept.names().isEmpty())) {
            return planned;
        }
        long limit = JobFacts.settings(tracker.state().meta()).getStarvationLimitMillis();
        long overdueBefore = now - limit;
        List<PendingJobs.Entry> overdue = pending.queue().firstOf(any -> true, OVERDUE_PER_QUEUE, now).stream()
                .filter(job -> job.submitted() < overdueBefore)
                .sorted(Comparator.comparingLong(QueuedJob::submitted))
                .map(pending::of)
                .filter(entry -> !entry.requests().wasInfeasible()
                        && entry.requests()
                                .lastFailure()
                                .flatMap(SearchFailure::violation)
                                .isEmpty())
                .limit(OVERDUE_MAX)
                .toList();
        List<PreallocatedNodes> kept = planned;
        for (PendingJobs.Entry job : overdue) {
            long overdueFor = overdueBefore
                    - Math.max(
                            job.job().getCreatedMillis(), job.job().getStatus().getRequeuedMillis());
            List<PreallocatedNodes> blocking = planner.blocking(job, kept, now).stream()
                    .filter(one -> JobFacts.limit(job.job()) > one.job().gap()
                            || overdueFor > one.job().rhythm().period())
                    .toList();
            kept = kept.stream()
                    .map(one -> blocking.contains(one) ? yielding(one, job, overdueFor > 2 * limit) : one)
                    .toList();
        }
        return kept;
    }

    /**
     * Lets an overdue job use the nodes, or gives them up wholly. That is the last resort, since recurring jobs can
     * start ahead of the overdue one as long as the nodes are kept.
     */
    private static PreallocatedNodes yielding(PreallocatedNodes kept, PendingJobs.Entry overdue, boolean wholly) {
        return wholly
                ? PreallocatedNodes.none(kept.job(), "an overdue job needs the nodes")
                : kept.yieldingTo(overdue.requests().traits.needs());
    }
}
