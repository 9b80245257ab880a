package io.surestate.scheduler.jobclass;

import io.surestate.api.GroupSize;
import io.surestate.api.JobClasses;
import io.surestate.api.LabelSelector;
import io.surestate.api.NodePools;
import io.surestate.api.Quotas;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.JobClassLookup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Resolves what a job gets, as opposed to what it requests: an exclusive task gets its whole node. Admission and the scheduler both ask
 * here, so that they agree on the nodes that are too large for the job's limits. Immutable.
 */
public final class JobGrant {
    private final QuotaMeter meter;
    private final List<TaskGroup> groups;

    /** This has, for each group, the nodes that it could take whole, the smallest first. */
    private final List<List<WholeNode>> nodes = new ArrayList<>();

    private final Set<String> oversized = new TreeSet<>();

    private record WholeNode(String name, Quantities amounts) {}

    /** Holds maxima, and how many tasks of each group count towards them. */
    private record Bound(Map<String, Long> max, ToIntFunction<TaskGroup> tasks) {}

    private JobGrant(ClusterState state, Job job) {
        this.meter = new QuotaMeter(state.meta().getAcceleratorsList());
        this.groups = state.accelerators().alternatives(job.getSpec()).stream()
                .findFirst()
                .orElse(job.getSpec())
                .getGroupsList();
        boolean exclusive = groups.stream().anyMatch(TaskGroup::getExclusive);
        List<Bound> ofClasses = exclusive ? classBounds(state, job) : List.of();
        List<Bound> ofTenant = exclusive ? tenantBounds(state, job) : List.of();
        boolean bounded = exclusive && !(ofClasses.isEmpty() && ofTenant.isEmpty() && !hasMinimum(state, job));
        groups.forEach(group -> nodes.add(bounded && group.getExclusive() ? candidates(state, group) : List.of()));
        // A job that exceeds its tenant's quota on every node waits for a larger one, which says more than that no node
        // is left.
        if (bounded
                && !narrow(Stream.concat(ofClasses.stream(), ofTenant.stream()).toList())
                && !narrow(ofClasses)) {
            nodes.forEach(ofGroup -> ofGroup.forEach(node -> oversized.add(node.name())));
        }
    }

    /** Takes a job that has its classes. */
    public static JobGrant of(ClusterState state, Job job) {
        return new JobGrant(state, job);
    }

    /** Returns what the job gets at its minimum size, with the numbers of its tasks and itself. */
    public Quantities least() {
        return ClassLimit.counted(amounts(GroupSize::min, nodes), tasks(GroupSize::min), 1);
    }

    /** Returns the same for all its tasks and spares. */
    Quantities most() {
        return ClassLimit.counted(amounts(JobGrant::places, nodes), tasks(JobGrant::places), 1);
    }

    /** Returns the nodes on which the job would get more than its limits allow. */
    public Set<String> oversized() {
        return Collections.unmodifiableSet(oversized);
    }

    /** Returns whether the job gets more than it requests. */
    boolean takesWholeNodes() {
        return nodes.stream().anyMatch(ofGroup -> !ofGroup.isEmpty());
    }

    private static int places(TaskGroup group) {
        return group.getCount() + group.getSpares();
    }

    private long tasks(ToIntFunction<TaskGroup> tasks) {
        return groups.stream().mapToLong(tasks::applyAsInt).sum();
    }

    private static boolean hasMinimum(ClusterState state, Job job) {
        return JobClassLookup.of(state, job.getSpec()).stream().anyMatch(JobClass::hasMinJob);
    }

    private static List<Bound> classBounds(ClusterState state, Job job) {
        List<Bound> bounds = new ArrayList<>();
        for (JobClass one : JobClassLookup.of(state, job.getSpec())) {
            bounds.add(new Bound(Quotas.amounts(one.getMaxJob().getAmounts()), JobGrant::places));
            Stream.of(JobClasses.Scope.values())
                    .forEach(scope -> bounds.add(
                            new Bound(Quotas.amounts(scope.limits(one).getAmounts()), GroupSize::min)));
        }
        bounds.removeIf(bound -> bound.max().isEmpty());
        return bounds;
    }

    private static List<Bound> tenantBounds(ClusterState state, Job job) {
        return state.policy().ancestry(job.getTenant()).stream()
                .map(tenant -> new Bound(Quotas.amounts(tenant.getMax()), GroupSize::min))
                .filter(bound -> !bound.max().isEmpty())
                .toList();
    }

    private List<WholeNode> candidates(ClusterState state, TaskGroup group) {
        LabelSelector selector = LabelSelector.of(group.getNodeSelectorList());
        Quantities request = meter.perTask(group.getResources());
        Map<List<Object>, Optional<Quantities>> byHardware = new LinkedHashMap<>();
        List<WholeNode> found = new ArrayList<>();
        for (NodeEntry entry : state.nodes()) {
            String name = entry.node().getName();
            NodeSpec node = entry.node().getSpec();
            if (JobClasses.admits(group, node)
                    && NodePools.admits(group, node.getPool())
                    && selector.matches(name, node)) {
                List<Object> hardware = List.of(
                        entry.usage().capacityCoreMilli(),
                        node.getMemoryBytes(),
                        node.getDevicesList().stream().map(Device::getModel).toList());
                byHardware
                        .computeIfAbsent(hardware, first -> whole(group, request, meter.capacity(node)))
                        .ifPresent(amounts -> found.add(new WholeNode(name, amounts)));
            }
        }
        found.sort(Comparator.comparing((WholeNode node) -> node.amounts().devices())
                .thenComparing(node -> node.amounts().get(Quotas.CPU))
                .thenComparing(node -> node.amounts().get(Quotas.MEMORY)));
        return found;
    }

    /** Returns what a task gets on a node, or nothing if the node lacks what it requests. */
    private static Optional<Quantities> whole(TaskGroup group, Quantities request, Quantities capacity) {
        if (capacity.clamped(Quotas.CPU) == 0
                || request.resources().stream().anyMatch(name -> request.clamped(name) > capacity.clamped(name))) {
            return Optional.empty();
        }
        Map<String, Long> amounts = new TreeMap<>();
        capacity.resources()
                .forEach(name -> amounts.put(
                        name, (Quotas.isDevice(name) && !group.getAllDevices() ? request : capacity).clamped(name)));
        return Optional.of(Quantities.of(amounts));
    }

    /** Returns what so many tasks of each group get on the smallest of these nodes. */
    private Quantities amounts(ToIntFunction<TaskGroup> tasks, List<List<WholeNode>> among) {
        return IntStream.range(0, groups.size())
                .mapToObj(i -> amounts(groups.get(i), tasks.applyAsInt(groups.get(i)), among.get(i)))
                .reduce(Quantities.ZERO, Quantities::plus);
    }

    /** Tasks for which no node is known count as they would on the first, or as requested. */
    private Quantities amounts(TaskGroup group, int tasks, List<WholeNode> among) {
        Quantities unknown = among.isEmpty()
                ? meter.perTask(group.getResources())
                : among.get(0).amounts();
        return among.stream()
                .limit(tasks)
                .map(WholeNode::amounts)
                .reduce(unknown.times(Math.max(0, tasks - among.size())), Quantities::plus);
    }

    /** Keeps for each group in turn only nodes of which any choice is within the bounds. It changes nothing if a group has too few. */
    private boolean narrow(List<Bound> bounds) {
        List<List<WholeNode>> kept = new ArrayList<>(nodes);
        List<List<WholeNode>> assumed = new ArrayList<>(nodes);
        for (int i = 0; i < groups.size(); i++) {
            int group = i;
            List<WholeNode> all = nodes.get(i);
            Map<Quantities, Boolean> fits = new LinkedHashMap<>();
            List<WholeNode> within = all.stream()
                    .filter(node -> fits.computeIfAbsent(
                            node.amounts(), same -> isWithin(bounds, assumed, group, List.of(node))))
                    .toList();
            int needed = Math.min(all.size(), GroupSize.min(groups.get(i)));
            boolean mixed = within.size() < needed;
            kept.set(i, mixed ? all.subList(0, needed) : within);
            if (mixed && !isWithin(bounds, assumed, i, kept.get(i))) {
                return false;
            }
            assumed.set(i, mixed || within.isEmpty() ? kept.get(i) : List.of(largest(within)));
        }
        for (int i = 0; i < groups.size(); i++) {
            Set<String> names =
                    kept.get(i).stream().map(WholeNode::name).collect(Collectors.toCollection(TreeSet::new));
            nodes.set(i, kept.get(i)).stream()
                    .map(WholeNode::name)
                    .filter(name -> !names.contains(name))
                    .forEach(oversized::add);
        }
        return true;
    }

    private boolean isWithin(List<Bound> bounds, List<List<WholeNode>> others, int group, List<WholeNode> own) {
        List<List<WholeNode>> among = new ArrayList<>(others);
        among.set(group, own);
        return bounds.stream()
                .allMatch(bound -> Quantities.ZERO
                        .exceededBy(amounts(bound.tasks(), among), bound.max())
                        .isEmpty());
    }

    /** Returns a node that has the most of each resource among these. */
    private static WholeNode largest(List<WholeNode> among) {
        Map<String, Long> most = new TreeMap<>();
        among.stream()
                .map(WholeNode::amounts)
                .distinct()
                .forEach(amounts ->
                        amounts.resources().forEach(name -> most.merge(name, amounts.clamped(name), Math::max)));
        return new WholeNode("", Quantities.of(most));
    }
}
