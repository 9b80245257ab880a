package io.surestate.statemachine.state;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ImexChannel;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.state.value.JobState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Which IMEX channels of an NVLink domain are taken. A channel is part of each GPU allocation of its job in the domain, so
 * it is free again with the last of them. Channel 0 is never taken: all other GPU tasks share it. Pure.
 */
public final class ImexChannels {
    public static final int SHARED = 0;

    private ImexChannels() {}

    /** Whether the job's GPU tasks can come to lie on several nodes, at its start or by growth. */
    public static boolean areNeededBy(JobSpec spec) {
        int tasks = 0;
        for (TaskGroup group : spec.getGroupsList()) {
            tasks += areUsedBy(group) ? group.getCount() : 0;
        }
        return tasks > 1;
    }

    /** A request may name a class of devices instead of their kind, so any device counts. */
    public static boolean areUsedBy(TaskGroup group) {
        return group.getResources().getDevicesCount() > 0 || group.getAllDevices();
    }

    /** The lowest channel that no allocation holds. A node may have fewer channels. */
    public static int lowestFree(ClusterState state, String domain) {
        BitSet taken = new BitSet();
        state.imexHolders(domain)
                .forEach(holder -> taken.set(holder.getImexChannel().getNumber()));
        return taken.nextClearBit(SHARED + 1);
    }

    /** A channel that some allocation of the job holds, of whichever attempt and in whichever state. */
    public static OptionalInt heldBy(ClusterState state, String jobUid, String domain) {
        return state.imexHolders(domain).stream()
                .filter(holder -> holder.getTask().getJobUid().equals(jobUid))
                .mapToInt(holder -> holder.getImexChannel().getNumber())
                .findFirst();
    }

    /** By domain, the channel that a job's tasks and spares use or have kept, and that those which join it must use too. */
    public static Map<String, Integer> usedBy(ClusterState state, JobEntry entry) {
        Map<String, Integer> used = new TreeMap<>();
        Stream.concat(
                        entry.state() == JobState.NOMINATED_IN_PLACE
                                ? state.nominatedFor(entry.job().getUid()).stream()
                                : entry.tasks().stream()
                                        .flatMap(task ->
                                                state.allocation(task.getNode(), task.getAllocationId()).stream()),
                        state.sparesOf(entry.job().getUid()).stream())
                .filter(allocation -> allocation.getClaim().getDevicesCount() > 0)
                .forEach(allocation -> used.putIfAbsent(
                        allocation.hasImexChannel()
                                ? allocation.getImexChannel().getDomain()
                                : Supernodes.nvlinkDomain(state.node(allocation.getNode())
                                        .orElseThrow()
                                        .node()
                                        .getSpec()),
                        allocation.getImexChannel().getNumber()));
        return used;
    }

    /** Whether a node with this many channels can run a task that uses this one. */
    public static boolean offers(int channels, int number) {
        return number == SHARED || number < channels;
    }

    /** Finds channels that two jobs hold, and jobs whose tasks could not reach each other. Walks the whole state. */
    static List<String> problems(ClusterState state) {
        List<String> found = new ArrayList<>();
        Map<ImexChannel, String> jobs = new LinkedHashMap<>();
        Map<String, List<Allocation>> holders = new TreeMap<>();
        Map<List<String>, Integer> bound = new LinkedHashMap<>();
        for (NodeEntry node : state.nodes()) {
            for (Allocation allocation : node.allocations()) {
                if (!allocation.hasImexChannel()) {
                    continue;
                }
                ImexChannel channel = allocation.getImexChannel();
                String uid = allocation.getTask().getJobUid();
                holders.computeIfAbsent(channel.getDomain(), domain -> new ArrayList<>())
                        .add(allocation);
                String first = jobs.computeIfAbsent(channel, same -> uid);
                if (!first.equals(uid)) {
                    found.add("IMEX channel " + channel.getNumber() + " of " + channel.getDomain() + " is held by jobs "
                            + first + " and " + uid);
                }
                if (allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND
                        && bound.computeIfAbsent(List.of(uid, channel.getDomain()), same -> channel.getNumber())
                                != channel.getNumber()) {
                    found.add("job " + uid + " uses two IMEX channels of " + channel.getDomain());
                }
            }
        }
        holders.forEach((domain, all) -> {
            if (!new LinkedHashSet<>(all).equals(new LinkedHashSet<>(state.imexHolders(domain)))) {
                found.add("index of the IMEX channels of " + domain);
            }
        });
        return found;
    }
}
