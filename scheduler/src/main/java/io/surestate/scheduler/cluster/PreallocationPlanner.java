package io.surestate.scheduler.cluster;

import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.gang.Bisection;
import io.surestate.scheduler.recurring.RecurringJob;
import io.surestate.scheduler.view.FutureViews;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Chooses the nodes that are kept for recurring jobs. Times are timestamps. Not thread-safe. */
final class PreallocationPlanner {
    /** One plan runs at most this many searches, each of which takes time in proportion to the nodes. */
    private static final int SEARCHES_MAX = 4;
    /** A search for the same run of a job is repeated no sooner than this. */
    private static final long SEARCH_INTERVAL_MILLIS = 60_000;

    private static final String NOT_SEARCHED = "its nodes are not chosen yet";

    private final UsageTracker tracker;
    private final DefaultScheduler scheduler = DefaultScheduler.probing();
    private final Map<RecurringJob, Long> searchedAt = new LinkedHashMap<>();

    private int searches;

    PreallocationPlanner(UsageTracker tracker) {
        this.tracker = tracker;
    }

    /** Lets the next plan repeat all searches. */
    void searchAgain() {
        searchedAt.clear();
    }

    /** Returns whether the last plan postponed some searches. */
    boolean isUnfinished() {
        return searches > SEARCHES_MAX;
    }

    /** Returns one result for each expected job. A job keeps its nodes as long as they will be free in time. */
    List<PreallocatedNodes> plan(List<RecurringJob> expected, List<PreallocatedNodes> before, long now) {
        searches = 0;
        searchedAt.values().removeIf(last -> last + SEARCH_INTERVAL_MILLIS <= now);
        List<PreallocatedNodes> planned = new ArrayList<>();
        for (RecurringJob job : expected) {
            planned.add(before.stream()
                    .filter(old -> old.job().isSameJob(job))
                    .findFirst()
                    .map(old -> old.names().isEmpty()
                                    || !old.job()
                                            .latest()
                                            .needs()
                                            .equals(job.latest().needs())
                            ? PreallocatedNodes.none(job, old.names().isEmpty() ? old.reason() : NOT_SEARCHED)
                            : PreallocatedNodes.of(job, old.names()))
                    .orElseGet(() -> PreallocatedNodes.none(job, NOT_SEARCHED)));
        }
        Map<String, List<Allocation>> allocations = new TreeMap<>();
        expected.forEach(job -> allocations.put(job.tenant(), new ArrayList<>()));
        if (!expected.isEmpty()) {
            tracker.allocations()
                    .filter(allocation -> allocations.containsKey(allocation.getTenant()))
                    .forEach(allocation -> allocations
                            .getOrDefault(allocation.getTenant(), List.of())
                            .add(allocation));
        }
        for (int i = 0; i < planned.size(); i++) {
            List<PreallocatedNodes> others = new ArrayList<>(planned);
            PreallocatedNodes old = others.remove(i);
            planned.set(i, plan(old, others, allocations.getOrDefault(old.job().tenant(), List.of()), now));
        }
        return List.copyOf(planned);
    }

    /** @param own the allocations of its tenant */
    private PreallocatedNodes plan(
            PreallocatedNodes old, List<PreallocatedNodes> others, List<Allocation> own, long now) {
        RecurringJob job = old.job();
        if (job.runTime() < job.rhythm().margin()) {
            return PreallocatedNodes.none(job, "it runs for less time than the nodes would wait for it");
        }
        Set<String> taken = takenFrom(job, others, now);
        boolean usable = old.names().stream()
                .allMatch(node -> !taken.contains(node)
                        && tracker.state()
                                .node(node)
                                .filter(NodeEntry::schedulable)
                                .isPresent());
        PreallocatedNodes kept = usable ? withinGuarantee(old, others, own) : PreallocatedNodes.none(job, NOT_SEARCHED);
        if (isFreeInTime(kept) || searchedAt.containsKey(job)) {
            return kept;
        }
        searches++;
        if (searches > SEARCHES_MAX) {
            return kept;
        }
        searchedAt.put(job, now);
        Set<String> preferred = nodesOfTenant(job, others);
        preferred.addAll(old.names());
        Set<String> nodes = search(job, NodeScope.ALL.filter(node -> !taken.contains(node)), preferred);
        return nodes.isEmpty()
                ? PreallocatedNodes.none(job, "no nodes are available for it")
                : withinGuarantee(PreallocatedNodes.of(job, nodes), others, own);
    }

    /**
     * Returns the nodes that the job cannot have: those pre-allocated for other tenants or for overlapping runs of its
     * own, and those of reservations that do not admit it.
     */
    private Set<String> takenFrom(RecurringJob job, List<PreallocatedNodes> others, long now) {
        Set<String> taken = new TreeSet<>();
        others.stream()
                .filter(other -> !other.job().tenant().equals(job.tenant())
                        || (other.job().rhythm().start() < job.rhythm().end() + job.runTime()
                                && job.rhythm().start()
                                        < other.job().rhythm().end()
                                                + other.job().runTime()))
                .forEach(other -> taken.addAll(other.names()));
        tracker.reservations(Math.max(now, job.rhythm().start()))
                .closedTo(
                        tracker.tree().path(job.tenant()),
                        2 * job.rhythm().margin() + job.latest().limit())
                .forEach(window -> taken.addAll(window.reservation().getNodesList()));
        return taken;
    }

    private static Set<String> nodesOfTenant(RecurringJob job, List<PreallocatedNodes> others) {
        return others.stream()
                .filter(other -> other.job().tenant().equals(job.tenant()))
                .flatMap(other -> other.names().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the pre-allocation if the tenant's guarantee covers it, or else one without nodes. Each kept node counts
     * in full, in addition to what the tenant will still run elsewhere.
     */
    private PreallocatedNodes withinGuarantee(
            PreallocatedNodes wanted, List<PreallocatedNodes> others, List<Allocation> own) {
        RecurringJob job = wanted.job();
        if (wanted.names().isEmpty()) {
            return wanted;
        }
        Set<String> nodes = nodesOfTenant(job, others);
        nodes.addAll(wanted.names());
        Quantities kept = capacity(nodes);
        Quantities total = own.stream()
                .filter(allocation -> nodes.contains(allocation.getNode())
                        || end(allocation) <= job.rhythm().start())
                .map(tracker::measure)
                .reduce(tracker.usage().total(job.tenant()).plus(kept), Quantities::minus);
        return tracker.tree().member(job.tenant()).guarantees(kept, total)
                ? wanted
                : PreallocatedNodes.none(job, "its nodes would exceed the tenant's guarantee");
    }

    private boolean isFreeInTime(PreallocatedNodes kept) {
        return !kept.names().isEmpty()
                && kept.names().stream()
                        .flatMap(node -> tracker.state().node(node).stream())
                        .flatMap(node -> node.allocations().stream())
                        .allMatch(allocation ->
                                end(allocation) <= kept.job().rhythm().start());
    }

    /** Returns nodes for the job that time limits free in time, or else those that they free soonest. */
    private Set<String> search(RecurringJob job, NodeScope scope, Set<String> preferred) {
        ClusterState state = tracker.state();
        PendingGang gang = new PendingGang(
                        "recurring",
                        0,
                        1,
                        state.accelerators().alternatives(job.latest().needs()),
                        List.of())
                .smallest();
        List<Map.Entry<Long, Allocation>> ends = tracker.allocations()
                .filter(allocation -> PlacementViews.ends(state, allocation))
                .map(allocation -> Map.entry(end(allocation), allocation))
                .sorted(Map.Entry.comparingByKey())
                .toList();
        List<Allocation> ending = ends.stream().map(Map.Entry::getValue).toList();
        int inTime = (int) ends.stream()
                .filter(end -> end.getKey() <= job.rhythm().start())
                .count();
        FutureViews views = new FutureViews(state, List.of(), false);
        Set<String> same = preferred.isEmpty()
                ? preferred
                : nodes(views.after(ending.subList(0, inTime)), gang, scope.filter(preferred::contains));
        if (!same.isEmpty()) {
            return same;
        }
        Map<Integer, Set<String>> probes = new LinkedHashMap<>();
        IntFunction<Set<String>> cachedProbe = count ->
                probes.computeIfAbsent(count, any -> nodes(views.after(ending.subList(0, count)), gang, scope));
        OptionalInt needed = Bisection.first(
                inTime, ending.size() + 1, count -> !cachedProbe.apply(count).isEmpty());
        return probes.getOrDefault(needed.orElse(-1), Set.of());
    }

    /** Returns the pre-allocations of other tenants whose nodes a queued job cannot do without. */
    List<PreallocatedNodes> blocking(PendingJobs.Entry entry, List<PreallocatedNodes> kept, long now) {
        List<String> path = tracker.tree().path(entry.job().getTenant());
        List<PreallocatedNodes> closed = kept.stream()
                .filter(one -> !one.names().isEmpty() && !one.window(now).admits(path))
                .toList();
        if (closed.isEmpty()) {
            return List.of();
        }
        PlacementView emptied = PlacementViews.emptied(
                tracker.state(), tracker.state().consumables().capacity());
        PendingGang gang = entry.gang(tracker).smallest();
        NodeScope others =
                NodeScope.outside(closed.stream().map(one -> one.window(now)).toList());
        if (!nodes(emptied, gang, others).isEmpty()) {
            return List.of();
        }
        Set<String> needed = nodes(emptied, gang, NodeScope.ALL);
        return closed.stream()
                .filter(one -> one.names().stream().anyMatch(needed::contains))
                .toList();
    }

    private Set<String> nodes(PlacementView view, PendingGang gang, NodeScope scope) {
        return scheduler.show(view).probe(gang, scope);
    }

    /** Returns when the job's time limit ends the allocation, or {@link Long#MAX_VALUE} if it has none. */
    private long end(Allocation allocation) {
        ClusterState state = tracker.state();
        if (!UsageTracker.counts(allocation)) {
            return 0;
        }
        return state.job(allocation.getTask().getJobUid())
                .map(entry -> ClusterTime.expiryOf(entry.job()).timestamp(state))
                .orElse(Long.MAX_VALUE);
    }

    private Quantities capacity(Collection<String> nodes) {
        return nodes.stream()
                .map(node -> tracker.meter().capacity(tracker.spec(node)))
                .reduce(Quantities.ZERO, Quantities::plus);
    }
}
