package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.GroupSize;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationRef;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.query.ShrinkOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A running gang that could be preempted.
 *
 * @param level its {@link TenantUsage#guaranteeLevel}, counting only older allocations. It never falls while the gang
 *     keeps its size, because older allocations only end
 * @param lostWork its size times the time since its last checkpoint or start
 */
record Victim(Job job, List<Allocation> allocations, Quantities usage, int level, double lostWork) {
    /** Returns the running gangs of the built-in scheduler that can be stopped now, cheapest first. */
    static List<Victim> all(UsageTracker tracker, long now) {
        ClusterState state = tracker.state();
        Map<String, Integer> levels = levels(tracker);
        return levels.keySet().stream()
                .flatMap(uid -> state.job(uid).stream())
                .filter(entry -> isStoppable(entry.job()))
                .map(entry -> of(tracker, entry, levels.getOrDefault(entry.job().getUid(), 0), now))
                .filter(victim -> victim.allocations.stream()
                        .allMatch(allocation ->
                                state.node(allocation.getNode()).orElseThrow().ready()))
                .sorted(Comparator.comparingDouble(Victim::lostWork)
                        .thenComparingInt(victim -> victim.job.getSpec().getPriority())
                        .thenComparing(victim -> victim.job.getUid(), Comparator.reverseOrder()))
                .toList();
    }

    static boolean isStoppable(Job job) {
        return JobFacts.isOwn(job)
                && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                && !job.getStatus().getCompleting();
    }

    private static Map<String, Integer> levels(UsageTracker tracker) {
        Map<String, Integer> levels = new LinkedHashMap<>();
        TenantUsage older = new TenantUsage(tracker.tree());
        for (Allocation allocation : tracker.allocations()
                .sorted(Comparator.comparing(Allocation::getId))
                .toList()) {
            Quantities usage = tracker.measure(allocation);
            if (allocation.hasTask()) {
                levels.merge(allocation.getTask().getJobUid(), level(older, allocation.getTenant(), usage), Math::min);
            }
            older.add(allocation.getTenant(), usage);
        }
        return levels;
    }

    /** A task that reserves nothing does not lower the level of its gang. */
    static int level(TenantUsage others, String tenant, Quantities task) {
        return task.isZero() ? others.tree().ancestry(tenant).size() : others.guaranteeLevel(tenant, task);
    }

    private static Victim of(UsageTracker tracker, JobEntry entry, int level, long now) {
        List<Allocation> allocations = JobFacts.allocations(tracker.state(), entry);
        Quantities usage = allocations.stream().map(tracker::measure).reduce(Quantities.ZERO, Quantities::plus);
        JobStatus status = entry.job().getStatus();
        long since =
                Math.max(JobFacts.startedAt(entry.job()), status.getCheckpoint().getCommittedMillis());
        return new Victim(
                entry.job(), allocations, usage, level, (double) Math.max(0, now - since) * QuotaMeter.size(usage));
    }

    /**
     * Splits an elastic gang into the slices that it can do without, in their {@link ShrinkOrder}, followed by the rest. Any
     * other gang stays whole.
     */
    List<Victim> inParts(UsageTracker tracker) {
        List<Victim> parts = new ArrayList<>();
        Set<String> surplus = new TreeSet<>();
        for (TaskGroup group : job.getSpec().getGroupsList()) {
            int size = Math.max(1, group.getTopology().getSliceTasks());
            NavigableMap<Integer, List<Allocation>> slices = new TreeMap<>();
            allocations.stream()
                    .filter(one ->
                            GroupSize.elastic(group) && one.getTask().getGroup().equals(group.getName()))
                    .filter(one -> one.getState() == AllocationState.ALLOCATION_STATE_BOUND)
                    .forEach(one -> slices.computeIfAbsent(one.getTask().getIndex() / size, first -> new ArrayList<>())
                            .add(one));
            NavigableMap<Integer, String> nodes = new TreeMap<>();
            slices.values()
                    .forEach(slice ->
                            slice.forEach(one -> nodes.put(one.getTask().getIndex(), one.getNode())));
            Iterator<Integer> order =
                    ShrinkOrder.of(tracker.state(), group, nodes).iterator();
            while (slices.size() * size > GroupSize.min(group)) {
                List<Allocation> slice = Objects.requireNonNull(slices.remove(order.next()));
                slice.forEach(one -> surplus.add(one.getId()));
                parts.add(part(tracker, slice, 0));
            }
        }
        parts.add(part(
                tracker,
                allocations.stream()
                        .filter(one -> !surplus.contains(one.getId()))
                        .toList(),
                lostWork));
        return parts;
    }

    private Victim part(UsageTracker tracker, List<Allocation> some, double lost) {
        return new Victim(
                job, some, some.stream().map(tracker::measure).reduce(Quantities.ZERO, Quantities::plus), level, lost);
    }

    /** Evicting every allocation stops the whole gang, also an elastic one. */
    static List<Eviction> evictions(List<Allocation> allocations, String reason) {
        return allocations.stream()
                .map(allocation -> Eviction.newBuilder()
                        .setAllocation(AllocationRef.newBuilder()
                                .setNode(allocation.getNode())
                                .setId(allocation.getId())
                                .setEpoch(allocation.getEpoch()))
                        .setReason(reason)
                        .build())
                .toList();
    }
}
