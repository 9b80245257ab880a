package io.surestate.client.scheduler;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationRef;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.GangPlacement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The jobs that a round preempts. Their resources count as free on the round's nodes. It is not thread-safe. */
final class Victims {
    private static final int REASON_CHARS_MAX = 250;

    private final Cache cache;
    private final Map<String, Node> nodes;
    private final Map<RunningJob, String> reasons = new LinkedHashMap<>();

    Victims(Cache cache, Map<String, Node> nodes) {
        this.cache = cache;
        this.nodes = nodes;
    }

    /** Returns whether it was no victim before. */
    boolean add(RunningJob job, String reason) {
        boolean added = reasons.put(job, Plans.printable(reason, REASON_CHARS_MAX)) == null;
        if (added) {
            free(job, 1);
        }
        return added;
    }

    boolean has(RunningJob job) {
        return reasons.containsKey(job);
    }

    /** Returns false, and keeps the victim, if tasks have been placed on its resources. */
    boolean remove(RunningJob job) {
        if (!reasons.containsKey(job)) {
            return true;
        }
        free(job, -1);
        for (Allocation allocation : job.allocations()) {
            Node node = nodes.get(allocation.getNode());
            if (node != null && node.lacks(allocation.getClaim())) {
                free(job, 1);
                return false;
            }
        }
        reasons.remove(job);
        return true;
    }

    private void free(RunningJob job, int sign) {
        for (Allocation allocation : job.allocations()) {
            Node node = nodes.get(allocation.getNode());
            if (node != null) {
                node.add(node.usable(allocation.getClaim()), sign);
                cache.touch(node.name());
            }
        }
    }

    /** Returns the names of the nodes on which they run. */
    Set<String> nodeNames() {
        return reasons.keySet().stream()
                .flatMap(job -> job.allocations().stream())
                .map(Allocation::getNode)
                .collect(Collectors.toSet());
    }

    /** Returns a gang without placements for each of them. */
    List<Round.Decision> evictions() {
        List<Round.Decision> decisions = new ArrayList<>();
        reasons.forEach((job, reason) -> decisions.add(
                new Round.Decision(new PendingJob(job.message(), cache.clock()), job.tenant(), gang(job, reason))));
        return decisions;
    }

    static GangPlacement gang(RunningJob job, String reason) {
        GangPlacement.Builder gang = GangPlacement.newBuilder();
        job.allocations()
                .forEach(allocation -> gang.addEvictions(eviction(allocation).setReason(reason)));
        return gang.build();
    }

    static Eviction.Builder eviction(Allocation allocation) {
        return Eviction.newBuilder()
                .setAllocation(AllocationRef.newBuilder()
                        .setNode(allocation.getNode())
                        .setId(allocation.getId())
                        .setEpoch(allocation.getEpoch()));
    }
}
