package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Lists the gangs that could be preempted. It computes again only what has changed since the last list. Not thread-safe. */
final class RunningGangs {
    private final UsageTracker tracker;
    private Map<String, Levels> byRoot = Collections.emptyMap();
    private Map<String, Held> byUid = Collections.emptyMap();
    private Set<String> unready = Set.of();
    private long listedAtInventory = -1;

    /** The guarantee levels of the jobs below one top-level tenant, by uid, which depend only on the allocations there. */
    private record Levels(List<UsageTracker.Counted> allocations, Map<String, Integer> byJob) {}

    private record Held(JobEntry entry, List<Allocation> allocations, Quantities usage, int size) {}

    RunningGangs(UsageTracker tracker) {
        this.tracker = tracker;
    }

    /** Returns the running gangs of the built-in scheduler that can be stopped now, cheapest first. */
    List<Victim> cheapestFirst(long now) {
        followInventory();
        followLevels();
        Map<String, Held> held = new LinkedHashMap<>();
        List<Victim> victims = new ArrayList<>();
        for (Levels levels : byRoot.values()) {
            levels.byJob()
                    .forEach((uid, level) -> tracker.state()
                            .job(uid)
                            .filter(entry -> Victim.isStoppable(entry.job()))
                            .map(entry -> held.computeIfAbsent(uid, first -> held(entry)))
                            .filter(this::isOnReadyNodes)
                            .ifPresent(gang -> victims.add(victim(gang, level, now))));
        }
        byUid = held;
        victims.sort(Comparator.comparingDouble(Victim::lostWork)
                .thenComparingInt(victim -> victim.job().getSpec().getPriority())
                .thenComparing(victim -> victim.job().getUid(), Comparator.reverseOrder()));
        return victims;
    }

    /** A change of the tenants or of the accelerator table also counts as one of the inventory. */
    private void followInventory() {
        if (listedAtInventory != tracker.inventoryChangeCount()) {
            listedAtInventory = tracker.inventoryChangeCount();
            byRoot = Collections.emptyMap();
            byUid = Collections.emptyMap();
            unready = tracker.nodes().stream()
                    .filter(node -> !node.ready())
                    .map(node -> node.node().getName())
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private void followLevels() {
        Map<String, List<UsageTracker.Counted>> byTenant = new LinkedHashMap<>();
        Map<String, List<UsageTracker.Counted>> allocations = new LinkedHashMap<>();
        for (UsageTracker.Counted one : tracker.counted()) {
            byTenant.computeIfAbsent(
                            one.allocation().getTenant(),
                            tenant -> allocations.computeIfAbsent(
                                    tracker.tree().path(tenant).get(0), root -> new ArrayList<>()))
                    .add(one);
        }
        Map<String, Levels> next = new LinkedHashMap<>();
        allocations.forEach((root, own) -> {
            Levels known = byRoot.get(root);
            next.put(root, known != null && known.allocations().equals(own) ? known : levels(own));
        });
        byRoot = next;
    }

    /** @param allocations come oldest first */
    private Levels levels(List<UsageTracker.Counted> allocations) {
        Map<String, Integer> levels = new LinkedHashMap<>();
        TenantUsage older = new TenantUsage(tracker.tree());
        for (UsageTracker.Counted one : allocations) {
            Allocation allocation = one.allocation();
            if (allocation.hasTask()) {
                levels.merge(
                        allocation.getTask().getJobUid(),
                        Victim.level(older, allocation.getTenant(), one.amounts()),
                        Math::min);
            }
            older.add(allocation.getTenant(), one.amounts());
        }
        return new Levels(allocations, levels);
    }

    /** A job's allocations change only with its entry, except for its spares and their shares of budgets and fabric pools. */
    @SuppressWarnings("ReferenceEquality") // Entries are immutable, and slow to compare.
    private Held held(JobEntry entry) {
        Held known = byUid.get(entry.job().getUid());
        if (known != null
                && known.entry() == entry
                && tracker.state().domains().isEmpty()
                && PendingGang.isRigid(entry.job().getSpec())) {
            return known;
        }
        List<Allocation> allocations = JobFacts.allocations(tracker.state(), entry);
        Quantities usage = tracker.held(allocations).amounts();
        return new Held(entry, allocations, usage, QuotaMeter.size(usage));
    }

    private boolean isOnReadyNodes(Held gang) {
        return unready.isEmpty() || gang.allocations().stream().noneMatch(one -> unready.contains(one.getNode()));
    }

    private static Victim victim(Held gang, int level, long now) {
        Job job = gang.entry().job();
        long since = Math.max(
                JobFacts.startedAt(job), job.getStatus().getCheckpoint().getCommittedMillis());
        return new Victim(
                job, gang.allocations(), gang.usage(), level, (double) Math.max(0, now - since) * gang.size());
    }
}
