package io.surestate.statemachine.state;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ImexChannel;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Says which IMEX channels are taken. A channel is part of each GPU allocation of its job in a {@linkplain #scope scope}, so
 * it is free again with the last of them. Channel 0 is never taken: it is for the tasks on nodes that can assign no other. Pure.
 */
public final class ImexChannels {
    public static final int SHARED = 0;

    private ImexChannels() {}

    /** Returns whether the job names a channel or has GPU tasks. Below {@link FeatureLevels#CHANNELS_FOR_ALL}, it must have several. */
    public static boolean areNeededBy(ClusterState state, JobSpec spec) {
        int tasks = 0;
        for (TaskGroup group : spec.getGroupsList()) {
            tasks += areUsedBy(group) ? group.getCount() : 0;
        }
        int fewest = state.meta().getFeatureLevel() >= FeatureLevels.CHANNELS_FOR_ALL ? 1 : 2;
        return tasks >= fewest || !spec.getImexChannel().isEmpty();
    }

    /** Returns who owns the job's channels. That is the job, or all jobs of its tenant that name the same channel. */
    public static String ownerOf(Job job) {
        return owner(job.getUid(), job.getTenant(), job.getSpec().getImexChannel());
    }

    public static String ownerOf(Allocation allocation) {
        return owner(
                allocation.getTask().getJobUid(),
                allocation.getTenant(),
                allocation.getImexChannel().getName());
    }

    private static String owner(String jobUid, String tenant, String name) {
        return name.isEmpty() ? jobUid : tenant + "/" + name;
    }

    /** A request may name a class of devices instead of their kind, so any device counts. */
    public static boolean areUsedBy(TaskGroup group) {
        return group.getResources().getDevicesCount() > 0 || group.getAllDevices();
    }

    /** Returns where the channels of a domain are counted. That is its cluster UUID, since the cliques of one can change under running tasks. */
    public static String scope(ClusterState state, String domain) {
        return countsByCluster(state) ? Supernodes.nvlinkCluster(domain) : domain;
    }

    static boolean countsByCluster(ClusterState state) {
        return state.meta().getFeatureLevel() >= FeatureLevels.CLUSTER_CHANNELS;
    }

    /** Returns the allocations with a channel in the domain's scope. */
    public static List<Allocation> holders(ClusterState state, String domain) {
        List<Allocation> ofCluster = state.imexHolders(domain);
        return countsByCluster(state)
                ? ofCluster
                : ofCluster.stream()
                        .filter(holder -> holder.getImexChannel().getDomain().equals(domain))
                        .toList();
    }

    /** Returns the domains in whose scopes an allocation with a channel holds it. */
    static List<String> domainsOf(Allocation holder) {
        ImexChannel channel = holder.getImexChannel();
        return channel.getMovedTo().isEmpty()
                ? List.of(channel.getDomain())
                : List.of(channel.getDomain(), channel.getMovedTo());
    }

    /** Returns the NVLink domain that the allocation's node is in now, or an empty name. */
    public static String presentDomain(ClusterState state, Allocation allocation) {
        return Supernodes.nvlinkDomain(
                state.node(allocation.getNode()).orElseThrow().node().getSpec());
    }

    /** The lowest channel that no allocation holds. A node may have fewer channels. */
    public static int lowestFree(ClusterState state, String domain) {
        BitSet taken = new BitSet();
        holders(state, domain)
                .forEach(holder -> taken.set(holder.getImexChannel().getNumber()));
        return taken.nextClearBit(SHARED + 1);
    }

    /** Returns a channel that only this owner holds, with an allocation of whichever attempt and in whichever state. */
    public static OptionalInt heldBy(ClusterState state, String owner, String domain) {
        return holders(state, domain).stream()
                .filter(holder -> ownerOf(holder).equals(owner))
                .mapToInt(holder -> holder.getImexChannel().getNumber())
                .distinct()
                .filter(number -> rival(state, owner, domain, number).isEmpty())
                .findFirst();
    }

    /** Returns an allocation of another owner that holds this channel in the domain's scope. */
    public static Optional<Allocation> rival(ClusterState state, String owner, String domain, int number) {
        return holders(state, domain).stream()
                .filter(holder -> holder.getImexChannel().getNumber() == number
                        && !ownerOf(holder).equals(owner))
                .findFirst();
    }

    /**
     * Returns whether a task may still start with the channel of this allocation. It may not if the node has since joined a cluster UUID in
     * which another job has that channel, or its own job has another.
     */
    public static boolean isStillRight(ClusterState state, Allocation allocation) {
        if (!countsByCluster(state) || allocation.getClaim().getDevicesCount() == 0 || !allocation.hasTask()) {
            return true;
        }
        ImexChannel channel = allocation.getImexChannel();
        if (allocation.hasImexChannel() && channel.getMovedTo().isEmpty()) {
            return true;
        }
        String owner = ownerOf(allocation);
        String domain = allocation.hasImexChannel() ? channel.getMovedTo() : presentDomain(state, allocation);
        return holders(state, domain).stream()
                .allMatch(holder -> ownerOf(holder).equals(owner)
                        == (holder.getImexChannel().getNumber() == channel.getNumber()));
    }

    /** Whether a node with this many channels can run a task that uses this one. */
    public static boolean offers(int channels, int number) {
        return number == SHARED || number < channels;
    }

    /**
     * Finds channels that two jobs hold, and jobs whose tasks could not reach each other. It compares within the domain for which a channel was
     * chosen, since allocations from below {@link FeatureLevels#CLUSTER_CHANNELS} may live on. It walks the whole state.
     */
    static List<String> problems(ClusterState state) {
        List<String> found = new ArrayList<>();
        Map<List<Object>, String> jobs = new LinkedHashMap<>();
        Map<String, List<Allocation>> holders = new TreeMap<>();
        Map<List<String>, Integer> bound = new LinkedHashMap<>();
        for (NodeEntry node : state.nodes()) {
            for (Allocation allocation : node.allocations()) {
                if (!allocation.hasImexChannel()) {
                    continue;
                }
                ImexChannel channel = allocation.getImexChannel();
                String owner = ownerOf(allocation);
                domainsOf(allocation)
                        .forEach(domain -> holders.computeIfAbsent(
                                        Supernodes.nvlinkCluster(domain), first -> new ArrayList<>())
                                .add(allocation));
                String first = jobs.computeIfAbsent(List.of(channel.getDomain(), channel.getNumber()), same -> owner);
                if (!first.equals(owner)) {
                    found.add("IMEX channel " + channel.getNumber() + " of " + channel.getDomain() + " is held by jobs "
                            + first + " and " + owner);
                }
                if (allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND
                        && bound.computeIfAbsent(List.of(owner, channel.getDomain()), same -> channel.getNumber())
                                != channel.getNumber()) {
                    found.add("job " + owner + " uses two IMEX channels of " + channel.getDomain());
                }
            }
        }
        Map<String, List<Allocation>> members = new TreeMap<>();
        holders.values().stream()
                .flatMap(List::stream)
                .filter(holder -> !holder.getImexChannel().getName().isEmpty())
                .forEach(holder -> members.computeIfAbsent(ownerOf(holder), first -> new ArrayList<>())
                        .add(holder));
        members.forEach((owner, all) -> {
            Allocation any = all.get(0);
            List<Allocation> indexed =
                    state.imexMembers(any.getTenant(), any.getImexChannel().getName());
            if (!new LinkedHashSet<>(all).equals(new LinkedHashSet<>(indexed))) {
                found.add("index of the IMEX channel " + owner);
            }
        });
        holders.forEach((domain, all) -> {
            if (!new LinkedHashSet<>(all).equals(new LinkedHashSet<>(state.imexHolders(domain)))) {
                found.add("index of the IMEX channels of " + domain);
            }
        });
        return found;
    }
}
