package io.surestate.scheduler.view;

import io.surestate.api.GroupSize;
import io.surestate.api.field.Spreads;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.PlacementView.NodeOffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Follows whether the free cores, memory and devices could hold a job: in total, and for each group node by node and in the
 * domains that it requires. A job that they cannot hold fits in no search. Not thread-safe.
 */
final class TaskRoom {
    private final Totals wanted;
    private final Group[] groups;
    private long freeCpuMilli;
    private double freeMemoryBytes;
    private long freeDeviceMilli;

    private static final class Group {
        private final Totals task;
        /** Each so many tasks must share a domain. */
        private final int slice;
        /** Names the level of that domain, or is empty for the innermost. */
        private final String level;
        /** Domains of one name count as one, which can only overstate the room. */
        private final Map<String, Long> tasksByDomain = new LinkedHashMap<>();

        private long missing;

        Group(TaskGroup group, boolean inOneDomain) {
            Topology topology = group.getTopology();
            task = Totals.of(group, 1);
            missing = task.equals(Totals.NOTHING) ? 0 : GroupSize.min(group);
            if (topology.getSliceTasks() > 0) {
                level = topology.getSliceLevel();
                slice = topology.getSliceTasks();
            } else {
                level = topology.getRequired() ? topology.getPack() : topology.getWithin();
                boolean spread = Spreads.isOverDomains(topology);
                slice = !level.isEmpty() || (inOneDomain && !spread) ? GroupSize.min(group) : 1;
            }
        }

        void add(List<Domain> path, long tasks) {
            if (slice == 1) {
                missing -= tasks;
            } else if (tasks != 0) {
                String name = "";
                for (Domain domain : path) {
                    name = level.isEmpty() || domain.getLevel().equals(level) ? domain.getName() : name;
                }
                long after = tasksByDomain.merge(name, tasks, Long::sum);
                missing -= (after / slice - (after - tasks) / slice) * slice;
            }
        }
    }

    TaskRoom(JobSpec spec, int domainsMax) {
        wanted = Totals.of(spec);
        groups = spec.getGroupsList().stream()
                .map(group -> new Group(group, domainsMax == 1 && spec.getGroupsCount() == 1))
                .toArray(Group[]::new);
    }

    /** Notes that more or less is free on a node. */
    void add(NodeOffer node, Totals before, Totals after) {
        freeCpuMilli += after.cpuMilli() - before.cpuMilli();
        freeMemoryBytes += after.memoryBytes() - before.memoryBytes();
        freeDeviceMilli += after.deviceMilli() - before.deviceMilli();
        for (Group group : groups) {
            if (after.covers(group.task) || before.covers(group.task)) {
                group.add(node.domains(), after.times(group.task) - before.times(group.task));
            }
        }
    }

    boolean suffices() {
        for (Group group : groups) {
            if (group.missing > 0) {
                return false;
            }
        }
        return new Totals(freeCpuMilli, freeMemoryBytes, freeDeviceMilli).covers(wanted);
    }
}
