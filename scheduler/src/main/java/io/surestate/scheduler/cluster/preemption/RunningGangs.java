package io.surestate.scheduler.cluster.preemption;

import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lists the gangs that could be preempted. It computes again only what has changed since the last list. Not thread-safe. */
final class RunningGangs {
    private final UsageTracker tracker;
    private Map<String, Root> byRoot = Collections.emptyMap();
    private Map<String, Divided> byUid = Collections.emptyMap();
    private long listedAtInventory = -1;

    /** The guarantees below one top-level tenant, with all that they depend on. */
    private record Root(List<UsageTracker.Counted> allocations, List<GangParts> parts, Guarantees guarantees) {}

    /** @param held is what each of the parts holds */
    private record Divided(JobEntry entry, GangParts parts, List<TenantUsage.Held> held) {}

    RunningGangs(UsageTracker tracker) {
        this.tracker = tracker;
    }

    /** Returns the running gangs of the built-in scheduler that can be stopped now, the newest first. */
    List<RunningGang> list(long now) {
        if (listedAtInventory != tracker.inventoryChangeCount()) {
            // A change of the tenants or of the accelerator table also counts as one of the inventory.
            listedAtInventory = tracker.inventoryChangeCount();
            byRoot = Collections.emptyMap();
            byUid = Collections.emptyMap();
        }
        Map<String, Divided> divided = new LinkedHashMap<>();
        Map<String, Root> roots = new LinkedHashMap<>();
        List<RunningGang> gangs = new ArrayList<>();
        allocationsByRoot().forEach((name, allocations) -> {
            List<Divided> own = allocations.stream()
                    .map(one -> one.allocation().getTask().getJobUid())
                    .distinct()
                    .flatMap(uid -> tracker.state().job(uid).stream())
                    .filter(entry -> RunningGang.isStoppable(entry.job()))
                    .map(entry -> divided.computeIfAbsent(entry.job().getUid(), first -> divide(entry)))
                    .toList();
            Root root = root(name, allocations, own, divided);
            roots.put(name, root);
            own.forEach(gang -> gangs.add(new RunningGang(
                    gang.entry().job(), tracker.rules(), gang.parts(), gang.held(), root.guarantees(), now)));
        });
        byUid = divided;
        byRoot = roots;
        gangs.sort(Comparator.comparing(gang -> gang.job.getUid(), Comparator.reverseOrder()));
        return gangs;
    }

    private Map<String, List<UsageTracker.Counted>> allocationsByRoot() {
        Map<String, List<UsageTracker.Counted>> byTenant = new LinkedHashMap<>();
        Map<String, List<UsageTracker.Counted>> allocations = new LinkedHashMap<>();
        for (UsageTracker.Counted one : tracker.counted()) {
            byTenant.computeIfAbsent(
                            one.allocation().getTenant(),
                            tenant -> allocations.computeIfAbsent(
                                    tracker.tree().path(tenant).get(0), root -> new ArrayList<>()))
                    .add(one);
        }
        return allocations;
    }

    private Root root(
            String name, List<UsageTracker.Counted> allocations, List<Divided> gangs, Map<String, Divided> divided) {
        List<GangParts> parts = gangs.stream()
                .filter(gang -> gang.held().size() > 1)
                .map(Divided::parts)
                .toList();
        Root known = byRoot.get(name);
        if (known != null
                && known.allocations().equals(allocations)
                && known.parts().equals(parts)) {
            return known;
        }
        return new Root(
                allocations,
                parts,
                new Guarantees(
                        tracker.tree(),
                        allocations,
                        uid -> Optional.ofNullable(divided.get(uid))
                                .filter(gang -> gang.held().size() > 1)
                                .map(Divided::parts)));
    }

    /** A job's allocations change only with its entry, except for its spares and their shares of budgets and fabric pools. */
    @SuppressWarnings("ReferenceEquality") // Entries are immutable, and slow to compare.
    private Divided divide(JobEntry entry) {
        Divided known = byUid.get(entry.job().getUid());
        if (known != null
                && known.entry() == entry
                && tracker.state().domains().isEmpty()
                && PendingGang.isRigid(entry.job().getSpec())) {
            return known;
        }
        GangParts parts = new GangParts(tracker.state(), entry);
        return new Divided(
                entry,
                parts,
                parts.byImportance().stream()
                        .map(part -> tracker.held(part.allocations()))
                        .toList());
    }
}
