package io.surestate.api;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeTemplate;
import io.surestate.api.v1.TaskGroup;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.IntStream;

/** Which names belong to a node pool. Apply uses this, so changing it needs a feature level. */
public final class NodePools {
    private NodePools() {}

    /** Whether it has a provider, and so switches its nodes on and off. */
    public static boolean isElastic(NodePool pool) {
        return !pool.getProvider().isEmpty();
    }

    /** Whether a node of this name is a member, whatever the maximum. */
    public static boolean covers(NodePool pool, String node) {
        String prefix = pool.getNodePrefix();
        return prefix.isEmpty()
                ? pool.getNodesList().contains(node)
                : node.startsWith(prefix) && node.substring(prefix.length()).matches("[0-9]{1,9}");
    }

    /** The nodes that it may start. */
    public static List<String> names(NodePool pool) {
        return pool.getNodePrefix().isEmpty()
                ? pool.getNodesList()
                : IntStream.rangeClosed(1, pool.getMaximum())
                        .mapToObj(Integer::toString)
                        .map(number -> pool.getNodePrefix()
                                + "0".repeat(Math.max(0, pool.getNodeDigits() - number.length()))
                                + number)
                        .toList();
    }

    /** Of one node for one hour. */
    public static BigDecimal price(NodePool pool) {
        return decimal(pool.getPrice());
    }

    /** Of the node time so far. */
    public static BigDecimal cost(NodePool pool) {
        return decimal(pool.getStatus().getCost());
    }

    private static BigDecimal decimal(String text) {
        return text.isEmpty() ? BigDecimal.ZERO : new BigDecimal(text);
    }

    /** Whether a group's tasks may run in a pool; the empty name stands for the nodes outside all pools. */
    public static boolean admits(TaskGroup group, String pool) {
        return group.getPoolsCount() == 0 || group.getPoolsList().contains(pool);
    }

    /** Whether any task of a job may run in a pool. */
    public static boolean admits(JobSpec job, String pool) {
        return job.getGroupsList().stream().anyMatch(group -> admits(group, pool));
    }

    /** Whether a node is registered or described; otherwise only its name is known. */
    public static boolean hasHardware(NodeSpec node) {
        return node.getNumaCount() > 0;
    }

    /** Returns whether its template states more than the hardware of a node. */
    public static boolean hasExtendedTemplate(NodePool pool) {
        NodeTemplate template = pool.getTemplate();
        return template.getDomainsCount() > 0
                || template.hasPower()
                || template.getGpuMaxWatts() != 0
                || template.getGpuMinWatts() != 0
                || template.getAttachesPools()
                || template.getAttested();
    }
}
