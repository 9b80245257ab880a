package io.surestate.scheduler.cluster.backfill;

import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Countable;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.gang.Bisection;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.scheduler.view.DomainViews;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.ConsumableTable;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the nodes that a blocked job will get, and when. Not thread-safe. */
final class BackfillPlanner {
    /** One search looks past at most this many advance reservations. */
    private static final int WINDOWS_MAX = 8;

    private static final Key<Void, TenantUsage> STAYING = new Key<>(Dependency.SERVICES);

    private final UsageTracker tracker;
    private final Future byLimits;
    private final Future byPredictions;
    private final DefaultScheduler openEnded;

    private final DefaultScheduler reservedOnly;

    /** Allocations that end by a timestamp. */
    static final class End implements Supplier<List<Allocation>> {
        private final long time;
        private final Supplier<List<Allocation>> lookup;
        private @Nullable List<Allocation> allocations;

        End(long time, Supplier<List<Allocation>> lookup) {
            this.time = time;
            this.lookup = lookup;
        }

        long time() {
            return time;
        }

        /** Returns the allocations, which it looks up once. */
        @Override
        public List<Allocation> get() {
            if (allocations == null) {
                allocations = lookup.get();
            }
            return allocations;
        }
    }

    /** Keeps the views and rows of one kind of reservation. The two kinds rank nodes differently, and would evict each other's rows. */
    private static final class Future {
        final DefaultScheduler scheduler;
        private final boolean tentative;
        private Optional<FutureViews> last = Optional.empty();

        Future(DefaultScheduler scheduler, boolean tentative) {
            this.scheduler = scheduler;
            this.tentative = tentative;
        }

        FutureViews views(UsageTracker tracker, List<Allocation> planned) {
            ClusterState state = tracker.state();
            // Without the nodes that pools can start, small jobs would keep a large one from ever fitting.
            last = Optional.of(
                    new FutureViews(state, tracker.nodes(), planned, tentative, PoolMembers.dormant(state), last));
            return last.get();
        }
    }

    BackfillPlanner(UsageTracker tracker) {
        this.tracker = tracker;
        this.byLimits = new Future(tracker.probing(), false);
        this.byPredictions = new Future(tracker.probing(), true);
        this.openEnded = tracker.probing();
        this.reservedOnly = tracker.probing();
    }

    /**
     * Reserves nodes for the job's earliest start, given when running jobs and advance reservations end.
     *
     * @param ends the ends of running jobs, earliest first
     */
    Optional<BackfillReservation> timed(
            PendingJobs.Entry job, List<End> ends, List<Allocation> planned, long now, boolean tentative) {
        FutureViews views = future(tentative).views(tracker, planned);
        long from = now;
        for (int round = 0; round < WINDOWS_MAX; round++) {
            List<Window> closed = closedTo(job, from);
            Optional<BackfillReservation> found =
                    earliest(job, views, ends, NodeScope.outside(closed), from, tentative);
            long start =
                    found.map(reservation -> reservation.start().orElseThrow()).orElse(Long.MAX_VALUE);
            long reopens = closed.stream().mapToLong(Window::end).min().orElse(Long.MAX_VALUE);
            if (found.isPresent() && start <= reopens && isClear(found.get(), closedTo(job, start))) {
                return found;
            }
            from = Math.min(start, reopens);
            if (from == Long.MAX_VALUE) {
                break;
            }
        }
        return Optional.empty();
    }

    private Future future(boolean tentative) {
        return tentative ? byPredictions : byLimits;
    }

    List<Window> closedTo(PendingJobs.Entry job, long start) {
        return OpenNodes.at(tracker, start).closedTo(job.requests(), JobFacts.limit(job.job()));
    }

    private static boolean isClear(BackfillReservation reservation, List<Window> closed) {
        return reservation.reserved().nodes().stream()
                .noneMatch(node -> closed.stream().anyMatch(window -> window.hasNode(node)));
    }

    private Optional<BackfillReservation> earliest(
            PendingJobs.Entry job, FutureViews views, List<End> ends, NodeScope scope, long from, boolean tentative) {
        PendingGang gang = job.gang(tracker).smallest();
        DefaultScheduler scheduler = future(tentative).scheduler;
        Predicate<String> eligible =
                tracker.eligibleNodes().contains(job.requests().nodes(tracker));
        IntFunction<PlacementView> viewAfter = count -> {
            List<Allocation> ended = new ArrayList<>();
            ends.subList(0, count).forEach(end -> ended.addAll(end.get()));
            // An end in another part of the cluster matters only if it frees something that the parts share.
            ended.removeIf(one -> !eligible.test(one.getNode())
                    && !ConsumableTable.in(one)
                    && tracker.state().domains().isEmpty());
            return views.after(ended);
        };
        IntFunction<Set<String>> nodesAfter =
                count -> scheduler.show(viewAfter.apply(count)).probe(gang, scope);
        int over = (int) ends.stream().takeWhile(end -> end.time() <= from).count();
        Map<Integer, Set<String>> probes = new LinkedHashMap<>();
        IntFunction<Set<String>> cachedProbe = count -> probes.computeIfAbsent(count, nodesAfter::apply);
        OptionalInt needed = Bisection.first(
                Math.max(over, views.fewestEnds(gang, ends, views.positionsOf(eligible))),
                ends.size() + 1,
                count -> !cachedProbe.apply(count).isEmpty());
        if (needed.isEmpty()) {
            return Optional.empty();
        }
        int count = needed.getAsInt();
        long start = count == over ? from : ends.get(count - 1).time();
        Set<String> names = clusterWide(job);
        names.addAll(scarce(scheduler, () -> viewAfter.apply(count), gang, scope));
        Reserved reserved = new Reserved(probes.getOrDefault(count, Set.of()), names);
        return Optional.of(new BackfillReservation(job.job(), reserved, OptionalLong.of(start), tentative));
    }

    /**
     * Reserves the least loaded nodes on which the job fits once their jobs have ended. While the job lacks
     * cluster-wide resources, which may take days to return, only those are reserved.
     */
    Optional<BackfillReservation> openEnded(PendingJobs.Entry job, long now) {
        ClusterState state = tracker.state();
        PendingGang gang = job.gang(tracker).smallest();
        NodeScope scope = NodeScope.outside(closedTo(job, now));
        Set<String> names = clusterWide(job);
        PlacementView emptied =
                PlacementViews.emptied(state, state.consumables().free());
        Set<String> nodes = openEnded.show(emptied).probe(gang, scope);
        if (nodes.isEmpty()
                && (names.isEmpty()
                        || openEnded
                                .show(PlacementViews.emptied(
                                        state, state.consumables().capacity()))
                                .probe(gang, scope)
                                .isEmpty())) {
            return Optional.empty();
        }
        names.addAll(scarce(openEnded, () -> emptied, gang, scope));
        return Optional.of(new BackfillReservation(job.job(), new Reserved(nodes, names), OptionalLong.empty(), false));
    }

    /**
     * Returns whether the job can still start on the nodes of its open-ended reservation. While it can, it must keep
     * them, or they would never drain.
     */
    boolean probeReservedNodes(BackfillReservation reservation, PendingJobs.Entry job, long now) {
        Reserved reserved = reservation.reserved();
        if (reserved.nodes().isEmpty() || !isClear(reservation, closedTo(job, now))) {
            return false;
        }
        PlacementView emptied = PlacementViews.emptied(tracker.state(), reserved.nodes());
        PendingGang gang = job.gang(tracker).smallest();
        return reserved.consumables().containsAll(scarce(reservedOnly, () -> emptied, gang, NodeScope.ALL))
                && !reservedOnly.show(emptied).probe(gang, NodeScope.ALL).isEmpty();
    }

    /** Returns whether the tenant's quota suffices once all allocations that will ever end have ended. */
    boolean quotaWillSuffice(String tenant, Quantities request) {
        return staying().violation(tenant, request).isEmpty();
    }

    /** Returns the same for the quota and the limits of the job's classes. */
    boolean limitsWillSuffice(QuotaAccounts accounts, Quantities request) {
        return staying().violation(accounts, request).isEmpty();
    }

    private TenantUsage staying() {
        return tracker.memory().get(STAYING, () -> {
            TenantUsage staying = new TenantUsage(tracker.tree());
            ClusterState state = tracker.state();
            tracker.allocations()
                    .filter(allocation -> !PlacementViews.ends(state, allocation))
                    .forEach(allocation -> staying.add(
                            state.job(allocation.getTask().getJobUid())
                                    .map(service -> tracker.rules().accounts(service.job()))
                                    .orElse(QuotaAccounts.of(allocation.getTenant())),
                            tracker.held(List.of(allocation)),
                            1,
                            0));
            return staying;
        });
    }

    /**
     * Places the gang in this view, and returns the budgets and fabric pools of which it needs more than is free now.
     */
    private List<String> scarce(
            DefaultScheduler scheduler, Supplier<PlacementView> view, PendingGang gang, NodeScope scope) {
        ClusterState state = tracker.state();
        if (state.domains().isEmpty()) {
            return List.of();
        }
        scheduler.show(view.get());
        Map<String, Long> needs = state.domains()
                .needs(
                        state,
                        scheduler
                                .take(gang, scope)
                                .map(placed -> DomainViews.allocations(state, placed))
                                .orElse(List.of()));
        return state.domains().all().stream()
                .filter(amount -> needs.getOrDefault(amount.label(), 0L) > amount.free())
                .map(DomainAmount::label)
                .toList();
    }

    private Set<String> clusterWide(PendingJobs.Entry job) {
        return job.job().getSpec().getGroupsList().stream()
                .flatMap(group -> group.getResources().getCountablesList().stream())
                .map(Countable::getName)
                .filter(tracker.state().consumables()::counts)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
