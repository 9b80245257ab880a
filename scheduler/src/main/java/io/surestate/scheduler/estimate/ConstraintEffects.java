package io.surestate.scheduler.estimate;

import io.surestate.api.GroupSize;
import io.surestate.api.Quotas;
import io.surestate.api.Words;
import io.surestate.api.v1.ConstraintEffect;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.capacity.TaskFilter;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.reason.Fragmentation;
import io.surestate.scheduler.cluster.reason.QuarantineReason;
import io.surestate.scheduler.filter.NodeFilters;
import io.surestate.scheduler.gang.TaskCapacity;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts the nodes that each constraint of a job excludes on its own. One instance can serve many jobs and states. Not thread-safe. */
final class ConstraintEffects {

    static final String QUARANTINE = "quarantine";
    private static final int LISTED_MAX = 4;

    private final NodeProbe now;
    private final NodeProbe whenEmpty;
    private final NodeProbe usable;
    private final List<ConstraintEffect> effects = new ArrayList<>();
    private ClusterState state;

    ConstraintEffects(ClusterState state) {
        this.state = state;
        this.now = new NodeProbe(state, present -> PlacementViews.of(present, NodeSignals.NONE));
        this.whenEmpty = new NodeProbe(state, PlacementViews::empty);
        this.usable = new NodeProbe(state, PlacementViews::usable);
    }

    void follow(ClusterState next) {
        state = next;
        List.of(now, whenEmpty, usable).forEach(probe -> probe.follow(next));
    }

    /** Returns the number of registered nodes. */
    int nodes() {
        return whenEmpty.rows().size();
    }

    /** @param filters the filters that apply to the whole job */
    List<ConstraintEffect> of(Job job, List<NodeFilter> filters) {
        effects.clear();
        if (now.rows().size() < whenEmpty.rows().size()) {
            add(
                    "nodeState",
                    "",
                    "ready and not cordoned",
                    whenEmpty.rows().size() - now.rows().size());
        }
        if (needsQuarantined(job)) {
            add(
                    QUARANTINE,
                    "",
                    "devices that are not quarantined",
                    QuarantineReason.nodes(state).size());
        }
        listedGroups(job).forEach(group -> {
            addInstalled(group);
            addPresent(group, now.rows());
        });
        filters.forEach(filter -> add(filter, "", now.rows()));
        return List.copyOf(effects);
    }

    /** Returns whether the job fits on what is free in the scope, whatever else waits. */
    boolean fits(Job job, NodeScope scope) {
        return now.fits(gang(job), scope);
    }

    boolean fitsEmptyCluster(Job job) {
        return whenEmpty.fits(gang(job), NodeScope.ALL);
    }

    /** Returns whether the job would fit if the hardware that is in service were empty. */
    boolean fitsUsableHardware(Job job) {
        return usable.fits(gang(job), NodeScope.ALL);
    }

    /** Returns whether it would also fit on the part of that hardware that is in the scope. */
    boolean fitsUsableHardware(Job job, NodeScope scope) {
        return usable.fits(gang(job), scope);
    }

    /** Returns whether the job fits the empty cluster, but not its schedulable nodes. */
    boolean needsUnschedulableNodes(Job job) {
        return fitsEmptyCluster(job) && !whenEmpty.fits(gang(job), schedulable());
    }

    private NodeScope schedulable() {
        return NodeScope.ALL.filter(
                node -> state.node(node).filter(NodeEntry::schedulable).isPresent());
    }

    /** Returns the constraint that excludes most of the nodes on which a task of the job could run once they are empty. */
    Optional<String> scarcest(Job job) {
        effects.clear();
        listedGroups(job).forEach(group -> {
            Shape shape = Shape.of(
                    group.getResources(),
                    NodeFilters.of(group).stream().filter(TaskFilter::isStatic).toList(),
                    usable.view().consumables());
            Set<String> able = usable.rows().stream()
                    .filter(row -> TaskCapacity.on(row, shape) > 0)
                    .map(NodeRow::name)
                    .collect(Collectors.toCollection(TreeSet::new));
            addPresent(
                    group,
                    now.rows().stream().filter(row -> able.contains(row.name())).toList());
        });
        return effects.stream()
                .filter(effect -> effect.getExcludedNodes() > 0)
                .max(Comparator.comparingInt(ConstraintEffect::getExcludedNodes))
                .map(ConstraintEffect::getConstraint);
    }

    private Stream<TaskGroup> listedGroups(Job job) {
        return variants(job).stream()
                .limit(1)
                .flatMap(spec -> spec.getGroupsList().stream())
                .limit(LISTED_MAX);
    }

    /** Returns whether a job that does not fit now would fit without its slices and required domains. */
    boolean lacksOnlyDomains(Job job) {
        return JobFacts.requiresDomain(job.getSpec())
                && Fragmentation.of(
                                job.getSpec(),
                                loose -> fits(job.toBuilder().setSpec(loose).build(), NodeScope.ALL))
                        .equals(Optional.of(Fragmentation.DOMAINS));
    }

    /** Returns whether the job would fit the empty schedulable nodes, but only with their quarantined devices. */
    boolean needsQuarantined(Job job) {
        return QuarantineReason.concerns(job)
                && !QuarantineReason.nodes(state).isEmpty()
                && !fitsUsableHardware(job)
                && whenEmpty.fits(gang(job), schedulable());
    }

    /** Returns the budget or fabric pool that alone keeps the job from fitting now, or once the cluster is empty. */
    Optional<DomainAccount.Shortage> shortage(Job job) {
        return shortage(job, now).or(() -> lastingShortage(job));
    }

    /** Returns the budget or fabric pool that would not suffice even in the empty cluster. */
    Optional<DomainAccount.Shortage> lastingShortage(Job job) {
        return state.domains().isEmpty() ? Optional.empty() : shortage(job, usable);
    }

    private Optional<DomainAccount.Shortage> shortage(Job job, NodeProbe nodes) {
        if (state.domains().isEmpty() || nodes.fits(gang(job), NodeScope.ALL)) {
            return Optional.empty();
        }
        return nodes.shortage(gang(job))
                .filter(found -> state.domains().get(found.label()).isPresent());
    }

    private PendingGang gang(Job job) {
        return new PendingGang(job.getUid(), 1, 1, variants(job), List.of());
    }

    private List<JobSpec> variants(Job job) {
        return state.accelerators().alternatives(job.getSpec());
    }

    /** Adds the constraints that exclude a node even when it is empty. */
    private void addInstalled(TaskGroup group) {
        NodeFilters.of(group).stream()
                .filter(TaskFilter::isStatic)
                .forEach(filter -> add(filter, group.getName(), whenEmpty.rows()));
        addDevices(group, "deviceModel", " installed", whenEmpty.rows());
    }

    private void addDevices(TaskGroup group, String constraint, String suffix, List<NodeRow> rows) {
        List<DeviceRequest> lines = group.getResources().getDevicesList();
        if (!lines.isEmpty()) {
            String devices = lines.stream()
                    .limit(LISTED_MAX)
                    .map(line -> line.getCount() + " " + Quotas.name(line.getKind()))
                    .collect(Collectors.joining(" and "));
            add(
                    group,
                    constraint,
                    devices + suffix,
                    rows,
                    task -> task.getResourcesBuilder().addAllDevices(lines));
        }
    }

    /** Adds the constraints that exclude some of these nodes as they are now. */
    private void addPresent(TaskGroup group, List<NodeRow> rows) {
        Resources request = group.getResources();
        addDevices(group, "devices", " free", rows);
        addFree(
                group,
                rows,
                "cpu",
                request.getCpuMillicores(),
                milli -> Quotas.format(Quotas.CPU, milli) + " cpu",
                Resources.Builder::setCpuMillicores);
        addFree(group, rows, "memory", request.getMemoryBytes(), Words::bytes, Resources.Builder::setMemoryBytes);
        addFree(
                group,
                rows,
                "expansionMemory",
                request.getExpansionMemoryBytes(),
                Words::bytes,
                Resources.Builder::setExpansionMemoryBytes);
        addFree(
                group,
                rows,
                "network",
                request.getNetworkBitsPerSecond(),
                Words::bitRate,
                Resources.Builder::setNetworkBitsPerSecond);
        addFree(group, rows, "storage", request.getStorageBytes(), Words::bytes, Resources.Builder::setStorageBytes);
        for (Countable consumable :
                request.getCountablesList().stream().limit(LISTED_MAX).toList()) {
            long all = ClusterConsumables.times(consumable.getAmount(), GroupSize.min(group));
            if (now.view().consumables().has(consumable.getName())) {
                add(
                        "consumables",
                        group.getName(),
                        all + " " + consumable.getName() + " free in the cluster",
                        all > now.view().consumables().free(consumable.getName()) ? nodes() : 0);
            } else {
                add(
                        group,
                        "consumables",
                        consumable.getAmount() + " " + consumable.getName() + " free",
                        rows,
                        only -> only.getResourcesBuilder().addCountables(consumable));
            }
        }
        NodeFilters.of(group).stream()
                .filter(filter -> !filter.isStatic())
                .forEach(filter -> add(filter, group.getName(), rows));
    }

    private void add(NodeFilter filter, String group, List<NodeRow> rows) {
        filter.explain(rows).forEach(line -> add(filter.name(), group, line.requirement(), line.nodes()));
    }

    private void addFree(
            TaskGroup group,
            List<NodeRow> rows,
            String constraint,
            long amount,
            LongFunction<String> format,
            ObjLongConsumer<Resources.Builder> set) {
        if (amount > 0) {
            add(
                    group,
                    constraint,
                    format.apply(amount) + " free",
                    rows,
                    only -> set.accept(only.getResourcesBuilder(), amount));
        }
    }

    private void add(
            TaskGroup group, String constraint, String detail, List<NodeRow> rows, Consumer<TaskGroup.Builder> only) {
        TaskGroup.Builder task = TaskGroup.newBuilder();
        only.accept(task);
        Shape shape = Shape.of(task.getResources(), List.of(), now.view().consumables());
        add(constraint, group.getName(), detail, (int)
                rows.stream().filter(row -> TaskCapacity.on(row, shape) == 0).count());
    }

    private void add(String constraint, String group, String detail, int excluded) {
        effects.add(ConstraintEffect.newBuilder()
                .setConstraint(constraint)
                .setGroup(group)
                .setDetail(state.shortNames().in(detail))
                .setExcludedNodes(excluded)
                .build());
    }
}
