package io.surestate.scheduler.losses;

import io.surestate.api.quota.Quantities;
import io.surestate.scheduler.tenant.TenantTree;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the parts of waits in which a job would have exceeded a maximum quota. It knows only the usage of jobs that held devices, so it may
 * miss such a part, as for a quota on a device class that the running jobs did not name. Single use.
 */
public final class QuotaWaits {
    private final TenantTree tree;
    private final Map<Owner, Quantities> requests = new LinkedHashMap<>();

    /** Holds, by tenant and resource, the change of the usage at each time. */
    private final Map<List<String>, NavigableMap<Long, Long>> changes = new LinkedHashMap<>();

    /** The jobs of one kind are beyond a quota at the same times, and only the oldest of them is ever charged. */
    private record Kind(String tenant, Quantities request, Optional<DeviceNeed> need) {}

    public QuotaWaits(TenantTree tree) {
        this.tree = tree;
    }

    /** Notes what a job that waited or ran takes at its minimum size. */
    public void add(Owner job, Quantities request) {
        if (tree.hasMaximum(job.tenant()) && request.devices().signum() > 0) {
            requests.put(job, request);
        }
    }

    /** Returns waits that cover the same times, and are marked where a quota held the job back. */
    public List<Demand.Wait> mark(List<Demand.Wait> waits, Collection<NodeTimeline> nodes) {
        nodes.forEach(node -> node.uses().forEach(this::count));
        List<Demand.Wait> marked = new ArrayList<>();
        Map<Kind, List<Demand.Wait>> byKind = new LinkedHashMap<>();
        for (Demand.Wait wait : waits) {
            Quantities request = requests.get(wait.job());
            if (request == null) {
                marked.add(wait);
            } else {
                byKind.computeIfAbsent(new Kind(wait.job().tenant(), request, wait.need()), first -> new ArrayList<>())
                        .add(wait);
            }
        }
        byKind.forEach((kind, own) -> split(own, exceeded(kind), marked));
        return marked;
    }

    /** A job's other resources are taken to be in proportion to its devices. */
    private void count(NodeTimeline.Use use) {
        Quantities request = requests.get(use.owner());
        if (request == null) {
            return;
        }
        for (TenantTree.Member member : tree.ancestry(use.owner().tenant())) {
            for (String resource : member.max().keySet()) {
                long amount = request.get(resource)
                        .multiply(BigInteger.valueOf(use.milli()))
                        .divide(request.devices())
                        .longValue();
                NavigableMap<Long, Long> usage = changesOf(member, resource);
                usage.merge(use.from(), amount, Long::sum);
                usage.merge(use.to(), -amount, Long::sum);
            }
        }
    }

    private NavigableMap<Long, Long> changesOf(TenantTree.Member member, String resource) {
        return changes.computeIfAbsent(List.of(member.name(), resource), first -> new TreeMap<>());
    }

    /** Returns, from each time on, how many maxima a further job of this kind would exceed. */
    private NavigableMap<Long, Integer> exceeded(Kind kind) {
        NavigableMap<Long, Integer> steps = new TreeMap<>();
        steps.put(Long.MIN_VALUE, 0);
        for (TenantTree.Member member : tree.ancestry(kind.tenant())) {
            member.max().forEach((resource, max) -> {
                long requested = kind.request().clamped(resource);
                if (requested > 0) {
                    addSteps(changesOf(member, resource), max - requested, steps);
                }
            });
        }
        int sum = 0;
        for (Map.Entry<Long, Integer> step : steps.entrySet()) {
            sum += step.getValue();
            step.setValue(sum);
        }
        return steps;
    }

    /** Adds 1 at each time at which the usage rises above what is allowed, and -1 when it falls back. */
    private static void addSteps(NavigableMap<Long, Long> usage, long allowed, Map<Long, Integer> steps) {
        long used = 0;
        boolean above = allowed < 0;
        steps.merge(Long.MIN_VALUE, above ? 1 : 0, Integer::sum);
        for (Map.Entry<Long, Long> change : usage.entrySet()) {
            used += change.getValue();
            if (above != (used > allowed)) {
                above = !above;
                steps.merge(change.getKey(), above ? 1 : -1, Integer::sum);
            }
        }
    }

    private static void split(List<Demand.Wait> waits, NavigableMap<Long, Integer> exceeded, List<Demand.Wait> parts) {
        waits.sort(Comparator.comparingLong(Demand.Wait::from));
        long covered = Long.MIN_VALUE;
        for (Demand.Wait wait : waits) {
            long from = Math.max(covered, wait.from());
            while (from < wait.to()) {
                long to = Math.min(wait.to(), Objects.requireNonNullElse(exceeded.higherKey(from), Long.MAX_VALUE));
                boolean overQuota =
                        Objects.requireNonNull(exceeded.floorEntry(from)).getValue() > 0;
                parts.add(new Demand.Wait(from, to, wait.job(), wait.need(), wait.since(), overQuota));
                from = to;
            }
            covered = from;
        }
    }
}
