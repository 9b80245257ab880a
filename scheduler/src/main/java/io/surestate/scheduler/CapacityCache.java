package io.surestate.scheduler;

import io.surestate.api.JobTypes;
import io.surestate.api.field.Spreads;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Telemetry;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.capacity.Fit;
import io.surestate.scheduler.capacity.GpuVendors;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.gang.GangRequest;
import io.surestate.scheduler.gang.GangSearch;
import io.surestate.scheduler.gang.GroupRequest;
import io.surestate.scheduler.gang.GrowthRequest;
import io.surestate.scheduler.gang.GrowthSearch;
import io.surestate.scheduler.gang.TaskCapacity;
import io.surestate.scheduler.gang.TaskPlacement;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.policy.Policy;
import io.surestate.scheduler.policy.PolicyFactory;
import io.surestate.scheduler.rule.Rules;
import io.surestate.scheduler.rule.Weights;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Keeps a scheduler's {@link ClusterCapacity} in sync with placement views. Nodes used by a plan are always refreshed, since only the
 * next view shows whether it was committed. Not thread-safe.
 */
final class CapacityCache {
    /** Stands in for the version of a node that the view no longer lists. */
    private static final Object MISSING = new Object();

    private static final int RECENT_SCOPES_MAX = 8;

    private final PolicyFactory factory;
    private final RandomGenerator random;
    private final ClusterCapacity capacity = new ClusterCapacity(List.of());
    private final Map<String, NodeOffer> shown = new LinkedHashMap<>();
    /** Maps the name of a node to the number of tasks that the plan puts on it. */
    private final Map<String, Integer> touched = new LinkedHashMap<>();

    private final SleepingSearches sleeping = new SleepingSearches(capacity);

    /** Holds the nodes of recent scopes, so that equal ones of later views are the same instance. */
    private final Deque<NodeSet> recentScopes = new ArrayDeque<>();

    private boolean sleeps = true;
    private long searches;
    private List<GroupRequest> lastPlaced = List.of();
    private NodeOffer[] last = new NodeOffer[0];
    private NodeSet all = NodeSet.of();
    /** Caches the nodes of each scope that was used since the last view. */
    private final Map<NodeScope, NodeSet> scopes = new LinkedHashMap<>();

    /** Holds the cluster-wide resources that the plan has not used. */
    private ClusterConsumables consumables = ClusterConsumables.NONE;

    private Rules shownRules = Rules.STANDARD;
    private Rules rulesForEqualNodes = Rules.STANDARD.ignoringBandwidth();

    private Optional<Policy> policy = Optional.empty();
    private Optional<GangSearch> search = Optional.empty();
    private Optional<GrowthSearch> growth = Optional.empty();

    CapacityCache(PolicyFactory factory, RandomGenerator random) {
        this.factory = factory;
        this.random = random;
    }

    /** Updates all rows from the view. */
    void show(PlacementView view) {
        NodeOffer[] offers = view.nodes().toArray(new NodeOffer[0]);
        boolean sameNodes = sameNodes(offers);
        boolean moved = !sameNodes && emptyMissing(view);
        List<NodeRow> added = new ArrayList<>();
        for (int i = 0; i < offers.length; i++) {
            NodeOffer offer = offers[i];
            if (sameNodes && isThatOf(offer, last[i])) {
                continue;
            }
            Optional<NodeOffer> before = Optional.ofNullable(shown.put(offer.name(), offer));
            if (before.isEmpty()) {
                added.add(offer.row().get());
            } else if (!before.get().version().equals(offer.version())) {
                replace(offer);
                touched.remove(offer.name());
                moved |= !before.get().domains().equals(offer.domains());
            }
        }
        touched.keySet().forEach(name -> replace(offer(name)));
        touched.clear();
        last = offers;
        capacity.addAll(added);
        consumables = view.consumables();
        if (!view.rules().equals(shownRules)) {
            shownRules = view.rules();
            rulesForEqualNodes = shownRules.ignoringBandwidth();
        }
        capacity.domains().show(view.domains());
        scopes.clear();
        sleeping.beginView();
        if (moved || !added.isEmpty() || search.isEmpty()) {
            index();
        }
    }

    /** Builds what depends on the indices and the domains of the nodes. */
    private void index() {
        all = all.size() == capacity.size() ? all : NodeSet.range(0, capacity.size());
        scopes.clear();
        sleeping.wakeAll();
        Policy learned = policy.orElseGet(() -> factory.create(capacity, random));
        policy = Optional.of(learned);
        Placer placer = new Placer(capacity, learned);
        Fabric fabric = fabric();
        search = Optional.of(new GangSearch(capacity, placer, fabric));
        growth = Optional.of(new GrowthSearch(capacity, placer, fabric));
    }

    /** Puts the nodes of these tasks into the topology, without capacity, if the view lacks them. They still tie their gang to a domain. */
    void locate(List<PendingGang.Joined> tasks) {
        List<NodeRow> added = new ArrayList<>();
        boolean moved = false;
        for (PendingGang.Joined task : tasks) {
            NodeOffer known = shown.get(task.node());
            if (known == null
                    ? !task.domains().isEmpty()
                    : known.version() == MISSING && !known.domains().equals(task.domains())) {
                NodeOffer empty = missing(task.node(), task.domains());
                if (shown.put(task.node(), empty) == null) {
                    added.add(empty.row().get());
                }
                moved = true;
            }
        }
        if (moved) {
            capacity.addAll(added);
            index();
        }
    }

    private static NodeOffer missing(String name, List<Domain> domains) {
        return new NodeOffer(name, MISSING, domains, () -> NodeRow.builder(name).build());
    }

    private void replace(NodeOffer offer) {
        sleeping.changed(capacity.replace(offer.row().get()));
    }

    /** The same offer instance means that the node is unchanged. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isThatOf(NodeOffer now, NodeOffer before) {
        return now == before;
    }

    /** Returns whether these are the nodes of the last view, in the same order. */
    private boolean sameNodes(NodeOffer[] nodes) {
        boolean same = nodes.length == last.length;
        for (int i = 0; same && i < nodes.length; i++) {
            same = isThatOf(nodes[i], last[i]) || nodes[i].name().equals(last[i].name());
        }
        return same;
    }

    /**
     * Gives zero capacity to each node that the view no longer lists, so that it keeps its index. Returns whether any
     * of them was in a topology domain.
     */
    private boolean emptyMissing(PlacementView view) {
        Set<String> present = new LinkedHashSet<>();
        view.nodes().forEach(offer -> present.add(offer.name()));
        List<NodeOffer> missing = shown.values().stream()
                .filter(offer -> offer.version() != MISSING && !present.contains(offer.name()))
                .toList();
        for (NodeOffer offer : missing) {
            NodeOffer empty = missing(offer.name(), List.of());
            shown.put(offer.name(), empty);
            capacity.replace(empty.row().get());
        }
        return missing.stream().anyMatch(offer -> !offer.domains().isEmpty());
    }

    private Fabric fabric() {
        List<List<Domain>> paths = new ArrayList<>(capacity.size());
        for (int node = 0; node < capacity.size(); node++) {
            paths.add(offer(capacity.node(node).name()).domains());
        }
        return Fabric.of(paths);
    }

    /** Returns a node's telemetry from the latest view, if any. */
    Optional<Telemetry> telemetry(String name) {
        return Optional.of(offer(name).telemetry()).filter(known -> !known.equals(Telemetry.getDefaultInstance()));
    }

    private NodeOffer offer(String name) {
        return Optional.ofNullable(shown.get(name)).orElseThrow();
    }

    /** Takes the gang's resources, if it fits. */
    List<TaskPlacement> place(GangRequest gang, NodeScope scope) {
        capacity.domains().withhold(scope.withheld());
        NodeSet nodes = nodes(scope);
        if (sleeps && sleeping.isAsleep(gang, nodes)) {
            return List.of();
        }
        searches++;
        List<TaskPlacement> tasks =
                search.orElseThrow().find(gang, nodes, consumables(scope)).orElse(List.of());
        if (tasks.isEmpty()) {
            sleeping.failed(gang, nodes);
            return tasks;
        }
        touch(tasks, 1);
        gang.groups().forEach(group -> take(group.name(), group.shape(), tasks));
        lastPlaced = gang.groups();
        return tasks;
    }

    /**
     * Teaches the policy the last gang, once that can no longer be undone. Searches teach it nothing, since their number depends on what
     * happens anywhere in the cluster.
     */
    void keepLast() {
        lastPlaced.forEach(group -> policy.orElseThrow().observe(group.shape()));
        lastPlaced = List.of();
    }

    long searches() {
        return searches;
    }

    void setSleeps(boolean value) {
        sleeps = value;
    }

    /** Explains why the gang does not fit, if the cause is not a {@link #shortage}. */
    String misfit(GangRequest gang, NodeScope scope) {
        capacity.domains().withhold(scope.withheld());
        return search.orElseThrow().reason(gang, nodes(scope), consumables(scope));
    }

    Optional<DomainAccount.Shortage> shortage(GangRequest gang, NodeScope scope) {
        capacity.domains().withhold(scope.withheld());
        return Optional.of(gang.smallest())
                .filter(smallest -> smallest.groups().stream()
                        .anyMatch(group -> capacity.domains().limits(group.shape())))
                .flatMap(smallest -> capacity.domains().shortage(() -> trial(smallest, scope)));
    }

    /** Returns whether the gang fits, without taking anything. */
    boolean fits(GangRequest gang, NodeScope scope) {
        capacity.domains().withhold(scope.withheld());
        return isCountable(gang)
                ? TaskCapacity.mayHold(capacity, gang.groups().get(0), nodes(scope))
                : !trial(gang, scope).isEmpty();
    }

    /** Alike tasks of one device that may go to any node need no search, which would place each of them. */
    private boolean isCountable(GangRequest gang) {
        GroupRequest group = gang.groups().get(0);
        Shape shape = group.shape();
        boolean anywhere = !GroupRequest.requiresDomain(gang.topology())
                && !GroupRequest.requiresDomain(group.topology())
                && !Spreads.isOverDomains(group.topology());
        return anywhere
                && gang.groups().size() == 1
                && shape.deviceCount() == 1
                && !shape.others().numaAligned()
                && shape.others().ofCluster().isEmpty()
                && !capacity.domains().limits(shape);
    }

    long left(String label) {
        return capacity.domains().left(label);
    }

    private List<Fit> trial(GangRequest gang, NodeScope scope) {
        List<TaskPlacement> tasks = search.orElseThrow()
                .find(gang, nodes(scope), consumables(scope))
                .orElse(List.of());
        release(tasks);
        return tasks.stream().map(task -> task.place().fit()).toList();
    }

    List<TaskPlacement> grow(GrowthRequest request, NodeScope scope) {
        capacity.domains().withhold(scope.withheld());
        GrowthRequest possible = request.upTo(consumables(scope).times(request.shape()));
        List<TaskPlacement> tasks = growth.orElseThrow().place(possible, nodes(scope));
        touch(tasks, 1);
        take(request.name(), request.shape(), tasks);
        return tasks;
    }

    /** Releases the resources that these tasks took. */
    void undo(List<TaskPlacement> tasks, ClusterConsumables before) {
        release(tasks);
        touch(tasks, -1);
        consumables = before;
        lastPlaced = List.of();
    }

    private void release(List<TaskPlacement> tasks) {
        tasks.forEach(task -> capacity.release(task.place().node(), task.place().fit()));
    }

    private void take(String group, Shape shape, List<TaskPlacement> tasks) {
        if (!shape.others().ofCluster().isEmpty()) {
            consumables = consumables.less(
                    shape,
                    tasks.stream().filter(task -> task.group().equals(group)).count());
        }
    }

    ClusterConsumables consumables() {
        return consumables;
    }

    /** Returns the view's rules, as far as they make a difference on its nodes. */
    Rules rules() {
        return capacity.bandwidthsDiffer() ? shownRules : rulesForEqualNodes;
    }

    /** Returns the rule weights for the job. */
    Weights weights(JobSpec spec) {
        return rules().of(JobTypes.effective(spec));
    }

    private ClusterConsumables consumables(NodeScope scope) {
        return consumables.without(scope.withheld());
    }

    private NodeSet nodes(NodeScope scope) {
        return scope.equals(NodeScope.ALL)
                ? all
                : scopes.computeIfAbsent(scope, same -> shared(scope.nodesOf(capacity, all)));
    }

    private NodeSet shared(NodeSet nodes) {
        NodeSet known =
                recentScopes.stream().filter(nodes::hasSameNodesAs).findFirst().orElse(nodes);
        if (!recentScopes.remove(known) && recentScopes.size() == RECENT_SCOPES_MAX) {
            recentScopes.removeLast();
        }
        recentScopes.addFirst(known);
        return known;
    }

    private void touch(List<TaskPlacement> tasks, int sign) {
        for (TaskPlacement task : tasks) {
            touched.merge(
                    row(task.place().node()).name(), sign, (before, more) -> before + more == 0 ? null : before + more);
        }
    }

    /** Returns a node's index in the capacity, if it was in any view. */
    OptionalInt indexOf(String node) {
        return capacity.indexOf(node);
    }

    GpuVendors vendors() {
        return capacity.vendors();
    }

    NodeRow row(int node) {
        return capacity.node(node);
    }

    int span(GangRequest gang, List<TaskPlacement> tasks) {
        return search.orElseThrow().span(gang, tasks);
    }
}
