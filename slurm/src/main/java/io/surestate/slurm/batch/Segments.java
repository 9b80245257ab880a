package io.surestate.slurm.batch;

import io.surestate.api.LabelSelector;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Translates {@code --segment}, which keeps each group of so many nodes in one block, to topology slices. Without it, a job that fits
 * one block waits for one, as under Slurm's topology/block.
 *
 * @param nodes are those that the job may get, by name
 */
record Segments(SlurmOptions options, Map<String, NodeSpec> nodes, Submitter submitter) {

    private static final String VARIABLE = "SLURM_JOB_SEGMENT_SIZE";

    /** This is the level of an imported {@code topology.conf}. */
    private static final String BLOCK = "block";

    /** These levels stand for Slurm's block, in order of preference. */
    private static final List<String> LEVELS = List.of(Supernodes.NVLINK, Supernodes.SUPERNODE, BLOCK);

    /** Returns the segment's size, or empty if none is requested. Slurm takes 0 for that, and sites export an empty variable. */
    private static Optional<Integer> size(SlurmOptions options) {
        return options.get(JobOption.SEGMENT, (option, text) -> text.isEmpty() ? 0 : Values.count(option, text, 0))
                .filter(size -> size > 0);
    }

    static void addVariable(SlurmOptions options, Map<String, String> environment) {
        size(options).ifPresent(size -> environment.put(VARIABLE, size.toString()));
    }

    /** Constrains a group that has one task on each of several nodes. */
    void applyTo(TaskGroup.Builder group) {
        Optional<Integer> requested = size(options);
        if (requested.isEmpty()) {
            keepInOneBlock(group);
            return;
        }
        // As in Slurm, a job that is smaller than a segment lies in one block.
        int size = Math.min(requested.get(), group.getCount());
        Optional<String> level = level(group, size);
        if (level.isEmpty()) {
            submitter.warn("--segment is ignored: the job's nodes are in no NVLink domain or supernode");
        } else if (group.getCount() % size != 0) {
            options.refuse(JobOption.SEGMENT, "a number that divides the job's " + group.getCount() + " nodes");
        } else {
            group.getTopologyBuilder().setSliceTasks(size).setSliceLevel(level.get());
        }
    }

    /** Only the blocks that an operator has declared count. In discovered domains, a job is placed as one from a job file is. */
    private void keepInOneBlock(TaskGroup.Builder group) {
        List<NodeSpec> suitable = suitable(group);
        if (segments(suitable, BLOCK, group.getCount()) > 0 && coversAllKinds(suitable)) {
            group.getTopologyBuilder().setWithin(BLOCK);
        }
    }

    /** A job that may also run on a kind of node without blocks must not be kept from it. One node that has lost its block is no kind. */
    private static boolean coversAllKinds(List<NodeSpec> nodes) {
        Map<Set<String>, Boolean> covered = new HashMap<>();
        for (NodeSpec node : nodes) {
            covered.merge(
                    node.getDevicesList().stream().map(Device::getModel).collect(Collectors.toSet()),
                    node.getDomainsList().stream()
                            .anyMatch(domain -> domain.getLevel().equals(BLOCK)),
                    Boolean::logicalOr);
        }
        return !covered.containsValue(false);
    }

    private List<NodeSpec> suitable(TaskGroup.Builder group) {
        LabelSelector selector = LabelSelector.of(group.getNodeSelectorList());
        return nodes.entrySet().stream()
                .filter(node -> selector.matches(node.getKey(), node.getValue()))
                .map(Map.Entry::getValue)
                .filter(node -> group.getResources().getDevicesList().stream().allMatch(wanted -> has(node, wanted)))
                .toList();
    }

    /**
     * Returns the first level that can hold the job, or else the first that a suitable node has, for which the server says what is
     * missing.
     */
    private Optional<String> level(TaskGroup.Builder group, int size) {
        List<NodeSpec> suitable = suitable(group);
        return LEVELS.stream()
                .filter(level -> segments(suitable, level, size) * size >= group.getCount())
                .findFirst()
                .or(() -> LEVELS.stream()
                        .filter(level -> segments(suitable, level, 1) > 0)
                        .findFirst());
    }

    private static boolean has(NodeSpec node, DeviceRequest wanted) {
        return node.getDevicesList().stream()
                        .filter(device -> device.getKind() == wanted.getKind())
                        .count()
                >= wanted.getCount();
    }

    private static long segments(List<NodeSpec> nodes, String level, int size) {
        Map<List<Domain>, Integer> members = new HashMap<>();
        for (NodeSpec node : nodes) {
            for (int depth = 0; depth < node.getDomainsCount(); depth++) {
                if (node.getDomains(depth).getLevel().equals(level)) {
                    members.merge(node.getDomainsList().subList(0, depth + 1), 1, Integer::sum);
                }
            }
        }
        return members.values().stream().mapToLong(count -> count / size).sum();
    }
}
