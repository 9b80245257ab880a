package io.surestate.server.subsystem.monitoring;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.row.IndexRows.Period;
import io.surestate.statemachine.state.JobEntry;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the jobs that nodes held when they fell silent. Most of them have moved on since, so this reads history. */
final class JobsOfLostNodes {
    private JobsOfLostNodes() {}

    /** Returns the jobs that had the most of these nodes, the largest first. */
    static List<Job> of(StateView view, List<Node> lost) {
        Map<String, Long> silentSince = new HashMap<>();
        lost.forEach(node -> silentSince.put(node.getName(), node.getStatus().getSuspectedMillis()));
        Map<String, Set<String>> nodesByJob = new TreeMap<>();
        for (Node node : lost) {
            view.state().node(node.getName()).orElseThrow().allocations().forEach(held -> add(held, nodesByJob));
        }
        List<Long> times =
                silentSince.values().stream().filter(time -> time > 0).toList();
        if (!times.isEmpty()) {
            view.history().visitAllocations(new Period(Collections.min(times), Collections.max(times)), change -> {
                long since = silentSince.getOrDefault(change.getNode(), 0L);
                if (since > 0 && change.getChangedMillis() >= since) {
                    add(change, nodesByJob);
                }
                return true;
            });
        }
        return nodesByJob.entrySet().stream()
                .sorted(Comparator.comparingInt(job -> -job.getValue().size()))
                .limit(NodeLimits.JOBS_OF_LOST_DOMAIN_MAX)
                .map(Map.Entry::getKey)
                .flatMap(uid -> view
                        .state()
                        .job(uid)
                        .map(JobEntry::job)
                        .or(() -> view.history().job(uid))
                        .stream())
                .toList();
    }

    private static void add(Allocation allocation, Map<String, Set<String>> nodesByJob) {
        if (allocation.hasTask()) {
            nodesByJob
                    .computeIfAbsent(allocation.getTask().getJobUid(), first -> new TreeSet<>())
                    .add(allocation.getNode());
        }
    }
}
