package io.surestate.scheduler.cluster.preemption;

import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import io.surestate.statemachine.job.limits.GraceLimits;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lists the gangs that could be preempted. It computes again only what has changed since the last list. Not thread-safe. */
final class RunningGangs {
    private static final Key<Void, Listed> LAST_LIST = new Key<>(Dependency.INVENTORY);

    private final UsageTracker tracker;

    /** The parts of a list, of which the next one reuses those whose jobs and allocations are the same. */
    private record Listed(Map<String, Root> byRoot, Map<String, Divided> byUid) {}

    /** The guarantees below one top-level tenant, with all that they depend on. */
    private record Root(List<UsageTracker.Counted> allocations, List<GangParts> parts, Guarantees guarantees) {}

    /** @param held is what each of the parts holds */
    private record Divided(JobEntry entry, GangParts parts, List<TenantUsage.Held> held, long stopMillis) {}

    RunningGangs(UsageTracker tracker) {
        this.tracker = tracker;
    }

    /** Returns the running gangs of the built-in scheduler that can be stopped now, the newest first. */
    List<RunningGang> list(long now) {
        Listed last = tracker.memory().get(LAST_LIST, () -> new Listed(Collections.emptyMap(), Collections.emptyMap()));
        Map<String, Divided> divided = new LinkedHashMap<>();
        Map<String, Root> roots = new LinkedHashMap<>();
        List<RunningGang> gangs = new ArrayList<>();
        allocationsByRoot().forEach((name, allocations) -> {
            List<Divided> own = allocations.stream()
                    .map(one -> one.allocation().getTask().getJobUid())
                    .distinct()
                    .flatMap(uid -> tracker.state().job(uid).stream())
                    .filter(entry -> RunningGang.isStoppable(entry.job()))
                    .map(entry -> divided.computeIfAbsent(
                            entry.job().getUid(), uid -> divide(last.byUid().get(uid), entry)))
                    .toList();
            Root root = root(last.byRoot().get(name), allocations, own, divided);
            roots.put(name, root);
            own.forEach(gang -> gangs.add(new RunningGang(
                    gang.entry().job(),
                    tracker.rules(),
                    gang.parts(),
                    gang.held(),
                    root.guarantees(),
                    gang.stopMillis(),
                    now)));
        });
        tracker.memory().put(LAST_LIST, new Listed(roots, divided));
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
            @Nullable Root known,
            List<UsageTracker.Counted> allocations,
            List<Divided> gangs,
            Map<String, Divided> divided) {
        List<GangParts> parts = gangs.stream()
                .filter(gang -> gang.held().size() > 1)
                .map(Divided::parts)
                .toList();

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
    private Divided divide(@Nullable Divided known, JobEntry entry) {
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
                        .toList(),
                new GraceLimits(tracker.state(), entry.job()).longestStopMillis());
    }
}
