package io.surestate.api.step;

import java.util.List;

/**
 * Holds the slots of a step on one node.
 *
 * @param node is the position among the job's nodes, counted through all its components
 * @param group is that of the job's task there, or empty if the job has one task on each node
 * @param task is the index in that group
 * @param devices are positions among the job's accelerators there
 */
public record NodeSlots(int node, String group, int task, int cpus, List<Integer> devices) {
    public static NodeSlots read(WordReader in) {
        return new NodeSlots(
                in.upTo(Integer.MAX_VALUE),
                in.name(),
                in.upTo(Integer.MAX_VALUE),
                in.upTo(Integer.MAX_VALUE),
                in.list(item -> item.upTo(Integer.MAX_VALUE)));
    }

    public String text() {
        return node + " :" + group + " " + task + " " + cpus + " " + WordReader.join(devices, String::valueOf);
    }
}
