package io.surestate.server.subsystem.scheduling;

import io.surestate.api.GroupSize;
import io.surestate.api.JobClasses;
import io.surestate.api.Names;
import io.surestate.api.Supernodes;
import io.surestate.api.TaskSizes;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.AvoidedNodes;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.Schedule;
import io.surestate.scheduler.cluster.reason.NvlinkReason;
import io.surestate.scheduler.cluster.reason.UnitsReason;
import io.surestate.scheduler.cluster.usage.FileSystems;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.filter.NodeFilters;
import io.surestate.scheduler.filter.OversizedNodesFilter;
import io.surestate.scheduler.jobclass.JobGrant;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.JobClassLookup;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks whether a job could run if all registered hardware were free and healthy, and its NVLink fabric settled. Thread-safe. Feasible requests are
 * cached until the cluster-wide resources or the job classes change; hardware removed since then only makes such jobs wait.
 */
public final class Feasibility {
    private static final int KNOWN_MAX = 1_024;

    private final Object lock = new Object();
    /** Guarded by lock, as everything below. */
    private final DefaultScheduler scheduler;

    /** The cluster-wide resources, and below the job classes, that the cache is valid for. */
    private List<Countable> counted = List.of();

    private Map<String, JobClass> classes = Map.of();

    private final Map<Request, Boolean> feasible = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Request, Boolean> eldest) {
            return size() > KNOWN_MAX;
        }
    };

    private record Request(JobSpec needs, Set<String> oversized) {}

    /** The scheduler is used for this alone. */
    public Feasibility(DefaultScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Why the job can never run on what is registered; empty = it can, nothing is registered yet, or others place it. */
    public Optional<Refused> refusal(ClusterState state, Job job) {
        return refusalInPartition(state, job)
                .filter(first -> JobClasses.alternatives(job, JobClassLookup.all(state)).stream()
                        .allMatch(other -> refusalInPartition(state, other).isPresent()));
    }

    private Optional<Refused> refusalInPartition(ClusterState state, Job job) {
        Optional<Refused> noPool = unknownPool(state, job.getSpec());
        if (noPool.isPresent()) {
            return noPool;
        }
        if (!isHardwareKnown(state, job.getSpec())
                || !job.getSpec().getScheduler().equals(Names.SCHEDULER_DEFAULT)) {
            return Optional.empty();
        }
        JobSpec requested = needs(job.getSpec());
        if (job.getSpec().hasCheckpoint() && new FileSystems(state).noneSharesFor(job.getSpec())) {
            return Optional.of(
                    Refused.of(
                            ErrorCode.ERROR_CODE_UNSATISFIABLE,
                            "checkpoint: each node has its own checkpointDir, so a job of several tasks could not resume"
                                    + " (expected: a checkpoint.where on a shared file system, or such a checkpointDir in the agents' files)"));
        }
        Optional<Refused> refusal = refusalOn(PlacementViews::empty, state, job, requested);
        return refusal.filter(any -> !fitsSettledFabric(state, job, requested));
    }

    private boolean fitsSettledFabric(ClusterState state, Job job, JobSpec requested) {
        if (UnsettledFabric.hasNewTrays(state)) {
            JobSpec relaxed = UnsettledFabric.withoutDomains(UnsettledFabric.withoutLinks(requested));
            return refusalOn(PlacementViews::empty, state, job, relaxed).isEmpty();
        }
        if (!NvlinkReason.concerns(requested)) {
            return false;
        }
        NvlinkReason fabric = NvlinkReason.of(state);
        JobSpec relaxed = fabric.missingLinks().isEmpty() ? requested : UnsettledFabric.withoutLinks(requested);
        return !fabric.describe(requested).isEmpty()
                && refusalOn(PlacementViews::emptyInWholeRacks, state, job, relaxed)
                        .isEmpty();
    }

    private Optional<Refused> refusalOn(
            Function<ClusterState, PlacementView> hardware, ClusterState state, Job job, JobSpec requested) {
        Optional<String> unknown = unknownLevel(state, requested, job.getSpec().getImexChannel());
        if (unknown.isPresent()) {
            return Optional.of(Refused.of(ErrorCode.ERROR_CODE_UNSATISFIABLE, unknown.get()));
        }
        List<JobSpec> variants = state.accelerators().alternatives(requested);
        if (variants.isEmpty()) {
            return Optional.of(
                    Refused.of(ErrorCode.ERROR_CODE_UNSATISFIABLE, "job: " + UnitsReason.of(state.meta(), requested)));
        }
        Request request = new Request(requested, JobGrant.of(state, job).oversized());
        synchronized (lock) {
            List<Countable> now = state.meta().getCountablesList();
            Map<String, JobClass> classesNow = ResourceKinds.JOB_CLASS.in(state);
            if (!counted.equals(now) || !classes.equals(classesNow)) {
                feasible.clear();
                classes = classesNow;
                counted = now;
            }
            if (feasible.containsKey(request)) {
                return Optional.empty();
            }
            Schedule schedule = scheduler.place(
                    hardware.apply(state),
                    List.of(new PendingGang(
                            "job", 1, 1, variants, List.of(), AvoidedNodes.NONE.withOversized(request.oversized()))));
            if (schedule.plan().getGangsCount() > 0) {
                feasible.put(request, true);
                return Optional.empty();
            }
            return Optional.of(Refused.of(
                    ErrorCode.ERROR_CODE_UNSATISFIABLE,
                    "job: does not fit even on an empty cluster: "
                            + (request.oversized().isEmpty()
                                    ? ""
                                    : new OversizedNodesFilter(request.oversized()).reason() + "; on the other nodes, ")
                            + state.shortNames().in(schedule.reasons().getOrDefault("job", ""))
                            + " (expected: a smaller request, or --allow-future to wait for such hardware)"));
        }
    }

    private static Optional<Refused> unknownPool(ClusterState state, JobSpec spec) {
        Set<String> known = PoolMembers.pools(state).keySet();
        return spec.getGroupsList().stream()
                .flatMap(group -> group.getPoolsList().stream())
                .filter(name -> !known.contains(name))
                .findFirst()
                .map(name -> Refused.of(
                        ErrorCode.ERROR_CODE_UNSATISFIABLE,
                        Names.message(
                                "pools",
                                name,
                                "a pool: " + (known.isEmpty() ? "there are none" : String.join(", ", known))
                                        + "; or --allow-future")));
    }

    /** Not before any node is, nor while a pool that the job may use has yet to learn what the job depends on. */
    private static boolean isHardwareKnown(ClusterState state, JobSpec spec) {
        Set<String> startable = PoolMembers.startable(state);
        ExpectedNodes expected = new ExpectedNodes(state);
        return (!startable.isEmpty() || state.nodes().stream().anyMatch(NodeEntry::registered))
                && startable.stream()
                        .flatMap(name -> state.node(name).stream())
                        .filter(entry -> entry.node().getStatus().hasPoolMember())
                        .map(entry -> entry.node().getSpec())
                        .noneMatch(node -> expected.history(node.getPool()).needsFirstBoot(spec, node));
    }

    /** Also checks preferred levels, so that a misspelt name is not silently ignored. */
    private static Optional<String> unknownLevel(ClusterState state, JobSpec requested, String channel) {
        Set<String> wanted = new TreeSet<>();
        Stream.concat(
                        Stream.of(requested.getTopology()),
                        requested.getGroupsList().stream().map(TaskGroup::getTopology))
                .forEach(topology -> wanted.addAll(List.of(
                        topology.getPack(), topology.getWithin(), topology.getSpread(), topology.getSliceLevel())));
        wanted.removeAll(Set.of("", Fabric.NODE));
        if (wanted.isEmpty()) {
            return Optional.empty();
        }
        Set<String> named = new TreeSet<>();
        state.nodes().stream()
                .map(new ExpectedNodes(state)::declared)
                .forEach(entry ->
                        entry.node().getSpec().getDomainsList().forEach(domain -> named.add(domain.getLevel())));
        return wanted.stream()
                .filter(level -> !named.contains(level))
                .findFirst()
                .map(level -> level.equals(Supernodes.NVLINK) && !channel.isEmpty()
                        ? Names.message("imexChannel", channel, "a cluster with NVLink domains; or --allow-future")
                        : Names.message(
                                "topology",
                                level,
                                "a known topology level: "
                                        + (named.isEmpty() ? "there are none" : String.join(", ", named))
                                        + "; or --allow-future"));
    }

    /** What placement depends on, without programs and policies. */
    private static JobSpec needs(JobSpec spec) {
        JobSpec.Builder needs = JobSpec.newBuilder().setType(spec.getType()).setTopology(spec.getTopology());
        for (TaskGroup group : spec.getGroupsList()) {
            needs.addGroups(NodeFilters.fieldsOf(group)
                    // Verdicts come and go, as with each new leader, so a trusted job waits for them.
                    .clearTrusted()
                    .setName(group.getName())
                    .setCount(GroupSize.min(group))
                    .setResources(TaskSizes.asRequested(group).getResources())
                    .setTopology(group.getTopology()));
        }
        return needs.build();
    }
}
