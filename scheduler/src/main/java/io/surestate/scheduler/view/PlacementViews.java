package io.surestate.scheduler.view;

import io.surestate.api.JobTypes;
import io.surestate.api.Supernodes;
import io.surestate.api.node.RdmaConditions;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.scheduler.NodeRows;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.DomainOffers;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeRowBuilder;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.rule.Rules;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.NodeUsage;
import io.surestate.statemachine.state.query.PoolMembers;
import io.surestate.statemachine.state.value.Amounts;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Builds the scheduler's view from the cluster state. */
public final class PlacementViews {

    private static final int DORMANT_PENALTY = 2 * NodeRow.LAST_RESORT + 1;

    private PlacementViews() {}

    private static PlacementView view(
            ClusterState state, List<NodeOffer> offers, Amounts consumables, Optional<DomainOffers> domains) {
        return new PlacementView(
                state.revision(),
                offers,
                ClusterConsumables.of(state.consumables().offered(consumables)),
                rules(state),
                domains);
    }

    static Rules rules(ClusterState state) {
        return Rules.of(state.meta().getRulesList());
    }

    /** Returns a view of the free resources of all schedulable nodes. */
    public static PlacementView of(ClusterState state, NodeSignals telemetry) {
        return ofOffers(
                state,
                state.nodes().stream()
                        .filter(NodeEntry::schedulable)
                        .map(entry -> offer(entry, telemetry))
                        .toList());
    }

    /** Works like {@link #of}, for a caller that caches the {@link #offer} of each node. */
    public static PlacementView ofOffers(ClusterState state, List<NodeOffer> offers) {
        return view(state, offers, state.consumables().free(), DomainViews.of(state, DomainAmount::free));
    }

    /** Returns a view of all registered nodes, and of those that pools may start, as if they were empty and ready. */
    public static PlacementView empty(ClusterState state) {
        return empty(state, UnaryOperator.identity());
    }

    /** Works like {@link #empty}, with all cliques of each NVLink cluster as one domain. */
    public static PlacementView emptyInWholeRacks(ClusterState state) {
        return empty(state, spec -> {
            NodeSpec.Builder merged = spec.toBuilder();
            merged.getDomainsBuilderList().stream()
                    .filter(domain -> domain.getLevel().equals(Supernodes.NVLINK))
                    .forEach(domain -> domain.setName(Supernodes.nvlinkCluster(domain.getName())));
            return merged.build();
        });
    }

    private static PlacementView empty(ClusterState state, UnaryOperator<NodeSpec> assumed) {
        Set<String> startable = PoolMembers.startable(state);
        ExpectedNodes expected = new ExpectedNodes(state);
        List<NodeOffer> offers = state.nodes().stream()
                .filter(entry ->
                        entry.registered() || startable.contains(entry.node().getName()))
                .map(expected::declared)
                .map(entry -> emptyOffer(entry, assumed.apply(entry.node().getSpec())))
                .toList();
        return view(state, offers, state.consumables().capacity(), DomainViews.ofHardware(state, expected));
    }

    /**
     * Returns a view of the schedulable nodes as if only their open-ended allocations remained. It prefers the least
     * loaded nodes.
     *
     * @param consumables the free cluster-wide resources
     */
    public static PlacementView emptied(ClusterState state, Amounts consumables) {
        return ofSchedulable(state, state.nodes().stream(), entry -> emptied(state, entry), consumables);
    }

    /**
     * Returns a view of only these nodes as if only their open-ended allocations remained, with all cluster-wide
     * resources free.
     */
    public static PlacementView emptied(ClusterState state, Set<String> nodes) {
        return ofSchedulable(
                state,
                nodes.stream().flatMap(name -> state.node(name).stream()),
                entry -> emptied(state, entry),
                state.consumables().capacity());
    }

    private static NodeOffer emptied(ClusterState state, NodeEntry entry) {
        List<Allocation> staying = entry.allocations().stream()
                .filter(allocation -> !ends(state, allocation))
                .toList();
        return hardwareOffer(entry, staying, quartersHeld(entry));
    }

    /** Returns an offer whose version ignores the node's other allocations, so that its row is reused while they come and go. */
    private static NodeOffer hardwareOffer(NodeEntry entry, List<Allocation> staying, int penalty) {
        Node node = entry.node();
        List<Object> version = List.of(
                node.getSpec(),
                node.getStatus().getQuarantinedList(),
                entry.attested(),
                entry.deviceConditions(),
                RdmaConditions.isDegraded(node.getStatus()),
                penalty,
                staying);
        return offerBeside(entry, version, staying, penalty);
    }

    /**
     * Returns a view of the hardware that is in service: the schedulable nodes as if they were empty, without their
     * quarantined devices.
     */
    public static PlacementView usable(ClusterState state) {
        return ofSchedulable(
                state,
                state.nodes().stream(),
                entry -> hardwareOffer(entry, List.of(), 0),
                state.consumables().capacity());
    }

    /** Dormant members of pools count too: they are started for whoever needs them. */
    private static PlacementView ofSchedulable(
            ClusterState state, Stream<NodeEntry> nodes, Function<NodeEntry, NodeOffer> offer, Amounts consumables) {
        Set<String> dormant = PoolMembers.dormant(state);
        List<NodeOffer> offers = nodes.filter(entry ->
                        entry.schedulable() || dormant.contains(entry.node().getName()))
                .map(new ExpectedNodes(state)::next)
                .map(offer)
                .toList();
        return view(state, offers, consumables, DomainViews.of(state, amount -> amount.beside(0)));
    }

    /** Returns whether the allocation will end by itself. Services, replicas of any type and named allocations may never do so. */
    public static boolean ends(ClusterState state, Allocation allocation) {
        return allocation.hasTask()
                && state.job(allocation.getTask().getJobUid())
                        .filter(entry -> !JobTypes.isService(entry.job()))
                        .isPresent();
    }

    /** Returns how many quarters are held of the node's cores, memory or devices, whichever is held most, and at least one if the node is in use. */
    private static int quartersHeld(NodeEntry entry) {
        NodeUsage usage = entry.usage();
        long cores = 4 * usage.takenCoreMilli() / Math.max(1, usage.capacityCoreMilli());
        long devices = 4 * usage.takenDeviceMilli() / Math.max(1, usage.capacityDeviceMilli());
        long memory = usage.takenMemoryBytes() / Math.max(1, usage.capacityMemoryBytes() / 4);
        return entry.allocations().isEmpty() ? 0 : (int) Math.max(Math.max(1, memory), Math.max(cores, devices));
    }

    /** Works like {@link #of}, but leaves out the allocations of one running job, and prefers the domains that it is in. */
    public static PlacementView without(ClusterState state, NodeSignals telemetry, JobEntry gone) {
        String uid = gone.job().getUid();
        TreeMap<String, List<Allocation>> allocations = new TreeMap<>();
        Stream.concat(
                        gone.tasks().stream()
                                .flatMap(task -> state.allocation(task.getNode(), task.getAllocationId()).stream())
                                .filter(allocation -> allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND),
                        state.sparesOf(uid).stream())
                .forEach(allocation -> allocations
                        .computeIfAbsent(allocation.getNode(), any -> new ArrayList<>())
                        .add(allocation));
        Set<List<Domain>> own = new LinkedHashSet<>();
        allocations.keySet().stream()
                .map(name -> state.node(name).orElseThrow().node().getSpec().getDomainsList())
                .filter(path -> !path.isEmpty())
                .forEach(own::add);
        List<NodeOffer> offers = new ArrayList<>();
        for (NodeEntry entry : state.nodes()) {
            if (entry.schedulable()) {
                List<Allocation> left = allocations.get(entry.node().getName());
                boolean near =
                        left != null || own.contains(entry.node().getSpec().getDomainsList());
                offers.add(offer(
                        entry, telemetry, near ? uid : "", left == null ? entry.free() : entry.freeWithout(left)));
            }
        }
        List<Allocation> all =
                allocations.values().stream().flatMap(List::stream).toList();
        return view(state, offers, state.consumables().freeWithout(all), DomainViews.after(state, all, List.of()));
    }

    /**
     * The version of a node's offer. Entries are immutable, so a changed node has another entry.
     *
     * @param without the uid of a job on this node or in its domain that is treated as gone, or an empty string
     */
    private record Version(NodeEntry entry, Set<Rule> pressure, String without) {}

    public static NodeOffer offer(NodeEntry entry, NodeSignals telemetry) {
        return offer(entry, telemetry, "", entry.free());
    }

    private static NodeOffer offer(NodeEntry entry, NodeSignals telemetry, String without, Amounts free) {
        return offer(entry, telemetry.pressure(entry.node().getName()), telemetry, without, free);
    }

    static NodeOffer offer(NodeEntry entry, Set<Rule> pressure, NodeSignals telemetry, String without, Amounts free) {
        int preference = !without.isEmpty()
                        && pressure.isEmpty()
                        && entry.node().getSpec().getDomainsCount() > 0
                ? -1
                : 0;
        Node node = entry.node();
        return new NodeOffer(
                node.getName(),
                new Version(entry, pressure, without),
                node.getSpec().getDomainsList(),
                () -> row(entry, free)
                        .pressure(pressure)
                        .penalty(entry.failsStarts() ? NodeRow.LAST_RESORT : preference)
                        .build(),
                telemetry.of(node.getName()));
    }

    /**
     * Returns the offer of a node that is not on yet. Such nodes are chosen after all others, in the order of their
     * ranks.
     */
    public static NodeOffer dormantOffer(NodeEntry entry, int rank) {
        return offerOnceBooted(entry, DORMANT_PENALTY + rank);
    }

    static NodeOffer offerOnceBooted(NodeEntry entry, int penalty) {
        return offerBeside(entry, List.of(entry.node(), penalty), List.of(), penalty);
    }

    /** Returns the offer of a node on which only these allocations remain. It is chosen like a node that is starting. */
    public static NodeOffer offerBeside(NodeEntry entry, List<Allocation> staying) {
        return offerBeside(entry, List.of(entry, staying), staying, DORMANT_PENALTY);
    }

    private static NodeOffer offerBeside(NodeEntry entry, Object version, List<Allocation> staying, int penalty) {
        return new NodeOffer(
                entry.node().getName(),
                version,
                entry.node().getSpec().getDomainsList(),
                () -> row(entry, entry.usableBeside(staying)).penalty(penalty).build());
    }

    private static NodeOffer emptyOffer(NodeEntry entry, NodeSpec spec) {
        return new NodeOffer(
                entry.node().getName(),
                List.of(spec, entry.attested()),
                spec.getDomainsList(),
                () -> row(entry, spec, entry.capacity())
                        .deviceConditions(List.of())
                        .degradedPort(false)
                        .build());
    }

    static NodeRowBuilder row(NodeEntry entry, Amounts free) {
        return row(entry, entry.node().getSpec(), free);
    }

    private static NodeRowBuilder row(NodeEntry entry, NodeSpec spec, Amounts free) {
        Node node = entry.node();
        return NodeRows.of(node.getName(), spec, free)
                .devicesUsable(entry.usableDevices().totalMilli())
                .attested(entry.attested())
                .deviceConditions(entry.deviceConditions())
                .degradedPort(RdmaConditions.isDegraded(node.getStatus()))
                .epoch(node.getStatus().getEpoch());
    }
}
