package io.surestate.scheduler.cluster.reason;

import io.surestate.api.Names;
import io.surestate.api.Supernodes;
import io.surestate.api.Words;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.gang.GroupRequest;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names, in the reasons of waiting jobs, what the NVLink fabric offers less than its hardware could.
 *
 * @param partitioned names the racks whose trays are in several cliques, or is empty
 * @param missingLinks names the nodes that work with fewer links, or is empty
 */
public record NvlinkReason(String partitioned, String missingLinks) {
    public static NvlinkReason of(ClusterState state) {
        Set<String> domains = new TreeSet<>();
        List<String> lacking = new ArrayList<>();
        for (NodeEntry entry : state.nodes()) {
            if (entry.registered()) {
                domains.add(Supernodes.nvlinkDomain(entry.node().getSpec()));
                if (lacksLinks(entry.node())) {
                    lacking.add(entry.node().getName());
                }
            }
        }
        return new NvlinkReason(
                partitioned(domains),
                lacking.isEmpty()
                        ? ""
                        : Words.counted(lacking.size(), "node") + " with inactive NVLinks (" + lacking.get(0)
                                + closing(lacking.size()));
    }

    private static boolean lacksLinks(Node node) {
        return node.getStatus().getConditionsCount() > 0
                && node.getStatus().getConditionsList().stream()
                        .anyMatch(condition -> condition.getName().startsWith(Names.INACTIVE_LINKS_PREFIX));
    }

    private static String partitioned(Set<String> domains) {
        Map<String, Integer> cliques = new TreeMap<>();
        domains.forEach(domain -> cliques.merge(Supernodes.nvlinkCluster(domain), 1, Integer::sum));
        cliques.values().removeIf(count -> count < 2);
        return cliques.entrySet().stream()
                .findFirst()
                .map(first -> Words.counted(cliques.size(), "rack") + " partitioned (" + first.getKey() + " into "
                        + first.getValue() + " cliques" + closing(cliques.size()))
                .orElse("");
    }

    private static String closing(int count) {
        return count > 1 ? "; ...)" : ")";
    }

    /** Returns whether the job asks anything of NVLink. For other jobs the caller need not look at the nodes. */
    public static boolean concerns(JobSpec job) {
        return needsDomain(job) || needsLinks(job);
    }

    /** Returns what concerns this job, or an empty text. */
    public String describe(JobSpec job) {
        return Stream.of(needsDomain(job) ? partitioned : "", needsLinks(job) ? missingLinks : "")
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static boolean needsDomain(JobSpec job) {
        return Stream.concat(
                        Stream.of(job.getTopology()),
                        job.getGroupsList().stream().map(TaskGroup::getTopology))
                .flatMap(topology ->
                        Stream.concat(GroupRequest.requiredLevels(topology), Stream.of(topology.getSliceLevel())))
                .anyMatch(Supernodes.NVLINK::equals);
    }

    private static boolean needsLinks(JobSpec job) {
        return job.getGroupsList().stream()
                .anyMatch(group -> group.getResources().getDeviceLinkBitsPerSecond() > 0);
    }
}
