package io.surestate.scheduler.cluster.usage;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.filter.ImexFilter;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.ImexChannels;
import io.surestate.statemachine.state.JobChannels;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NamedChannels;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/** Finds the nodes on which the ledger would refuse a job for want of an IMEX channel. Not thread-safe. */
public final class ImexShortage {
    private static final Key<Void, Optional<ImexFilter>> EXHAUSTED = new Key<>(Dependency.STARTS);

    /** Maps each cluster UUID, or declared NVLink domain, to the smallest number of channels among its nodes that can assign any. */
    private final Map<String, Integer> fewestChannels = new TreeMap<>();

    private final Memory memory;

    /** Creates an instance that stays valid while the nodes have the hardware of this state. */
    public ImexShortage(ClusterState state, Memory memory) {
        this.memory = memory;
        for (NodeEntry entry : state.nodes()) {
            NodeSpec node = entry.node().getSpec();
            if (assigns(node)) {
                fewestChannels.merge(cluster(node), node.getImexChannels(), Math::min);
            }
        }
    }

    private static String cluster(NodeSpec node) {
        return Supernodes.nvlinkCluster(Supernodes.nvlinkDomain(node));
    }

    private static boolean assigns(NodeSpec node) {
        return ImexChannels.offers(node.getImexChannels(), ImexChannels.SHARED + 1);
    }

    /**
     * Returns the filter for a job that does not run, or empty if no node is short of channels or the job needs none.
     */
    public Optional<ImexFilter> filterFor(ClusterState state, Job job) {
        if (fewestChannels.isEmpty() || !ImexChannels.areNeededBy(state, job.getSpec())) {
            return Optional.empty();
        }
        return filter(state)
                .flatMap(all -> NamedChannels.isMember(job) ? forMember(state, job, all) : forOwner(state, job, all));
    }

    /** A nominated job takes its channel along to other nodes. */
    private static Optional<ImexFilter> forOwner(ClusterState state, Job job, ImexFilter all) {
        if (state.nominatedFor(job.getUid()).isEmpty()) {
            return Optional.of(all);
        }
        Map<String, OptionalInt> own = new TreeMap<>();
        return without(all, (node, domain) -> {
            int channels = state.node(node).orElseThrow().node().getSpec().getImexChannels();
            OptionalInt number = own.computeIfAbsent(domain, _ -> ImexChannels.heldBy(state, job.getUid(), domain));
            return number.isPresent() && ImexChannels.offers(channels, number.getAsInt());
        });
    }

    /** @param served tells by its name and domain whether a node has a channel for the job after all */
    private static Optional<ImexFilter> without(ImexFilter all, BiPredicate<String, String> served) {
        SortedMap<String, String> domains = new TreeMap<>(all.domains());
        domains.entrySet().removeIf(node -> served.test(node.getKey(), node.getValue()));
        return domains.isEmpty() ? Optional.empty() : Optional.of(new ImexFilter(domains));
    }

    /** Returns whether any node is short of channels. */
    public boolean exists(ClusterState state) {
        return filter(state).isPresent();
    }

    private Optional<ImexFilter> filter(ClusterState state) {
        return memory.get(EXHAUSTED, () -> exhausted(state));
    }

    /** A named channel needs no free number where it has one. */
    private static Optional<ImexFilter> forMember(ClusterState state, Job job, ImexFilter all) {
        if (!ChannelFilters.forStart(state, job).choosesDomain()) {
            return Optional.empty();
        }
        Set<String> lacking = new TreeSet<>(all.domains().values());
        lacking.removeIf(domain -> NamedChannels.number(state, job, domain).isPresent());
        return without(all, (_, domain) -> !lacking.contains(domain));
    }

    /** Returns the scope without the nodes that are short of channels. */
    public NodeScope narrow(ClusterState state, Job job, NodeScope scope) {
        return filterFor(state, job).map(scope::with).orElse(scope);
    }

    /**
     * Narrows the scope for a running job, whose new tasks must use the channel that it already has in their domain.
     */
    public NodeScope narrowForGrowth(ClusterState state, JobEntry entry, NodeScope scope) {
        if (!ImexChannels.areNeededBy(state, entry.job().getSpec())) {
            return scope;
        }
        if (NamedChannels.isMember(entry.job())) {
            return narrow(state, entry.job(), scope);
        }
        JobChannels used = JobChannels.of(state, entry);
        Map<String, String> exhausted =
                filterFor(state, entry.job()).map(ImexFilter::domains).orElse(Collections.emptySortedMap());
        if (exhausted.isEmpty() && used.areAllShared()) {
            return scope;
        }
        Map<String, OptionalInt> own = new TreeMap<>();
        Map<String, Boolean> contested = new TreeMap<>();
        return scope.filter(name -> {
            NodeSpec node = state.node(name).orElseThrow().node().getSpec();
            String domain = Supernodes.nvlinkDomain(node);
            OptionalInt number = own.computeIfAbsent(domain, used::in);
            return number.isEmpty()
                    ? !exhausted.containsKey(name)
                    : ImexChannels.offers(node.getImexChannels(), number.getAsInt())
                            && !contested.computeIfAbsent(
                                    domain, first -> used.rivalIn(first).isPresent());
        });
    }

    /**
     * Returns whether a plan must end with this gang. It may take the last channel of a domain, or choose the domain of a
     * named channel, and the ledger would then refuse the next gang.
     *
     * @param gangs the number of gangs in the plan, including this one
     */
    public boolean endsPlan(ClusterState state, GangPlacement last, int gangs) {
        return !fewestChannels.isEmpty() && (choosesDomain(state, last) || mayTakeLastChannel(state, last, gangs));
    }

    private static boolean choosesDomain(ClusterState state, GangPlacement gang) {
        return state.job(gang.getJobUid())
                .filter(entry -> ChannelFilters.forStart(state, entry.job()).choosesDomain())
                .isPresent();
    }

    private boolean mayTakeLastChannel(ClusterState state, GangPlacement last, int gangs) {
        return state.job(last.getJobUid())
                        .filter(entry ->
                                ImexChannels.areNeededBy(state, entry.job().getSpec()))
                        .isPresent()
                && last.getPlacementsList().stream()
                        .flatMap(task -> state.node(task.getNode()).stream())
                        .map(node -> cluster(node.node().getSpec()))
                        .distinct()
                        .anyMatch(domain -> state.imexHolderCount(domain) + gangs
                                >= fewestChannels.getOrDefault(domain, Integer.MAX_VALUE) - 1);
    }

    private Optional<ImexFilter> exhausted(ClusterState state) {
        Set<String> crowded = new TreeSet<>();
        fewestChannels.forEach((cluster, channels) -> {
            if (state.imexHolderCount(cluster) >= channels - 1) {
                crowded.add(cluster);
            }
        });
        if (crowded.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Integer> lowestFree = new TreeMap<>();
        SortedMap<String, String> domains = new TreeMap<>();
        for (NodeEntry entry : state.nodes()) {
            NodeSpec node = entry.node().getSpec();
            String domain = Supernodes.nvlinkDomain(node);
            int next = lowestFree.computeIfAbsent(
                    domain,
                    first -> crowded.contains(cluster(node))
                            ? ImexChannels.lowestFree(state, first)
                            : ImexChannels.SHARED);
            if (assigns(node) && !ImexChannels.offers(node.getImexChannels(), next)) {
                domains.put(entry.node().getName(), domain);
            }
        }
        return domains.isEmpty() ? Optional.empty() : Optional.of(new ImexFilter(domains));
    }
}
