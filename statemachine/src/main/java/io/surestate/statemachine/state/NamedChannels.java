package io.surestate.statemachine.state;

import io.surestate.api.ChannelDomains;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** Says where the jobs that share a job's {@code imexChannel} are. Their allocations, the members, are all that records it. Pure. */
public final class NamedChannels {
    private NamedChannels() {}

    public static boolean isMember(Job job) {
        return !job.getSpec().getImexChannel().isEmpty();
    }

    /** Returns the NVLink domain that the job must join, or an empty name if it may choose. Only some members may count. */
    public static String domain(ClusterState state, Job job, Predicate<Allocation> counts) {
        return ChannelDomains.of(
                members(state, job).stream().filter(counts),
                name -> state.node(name).orElseThrow().node());
    }

    /** Returns the number that the channel has in this domain's cluster UUID. One that was chosen there goes before one that a node brought. */
    public static OptionalInt number(ClusterState state, Job job, String domain) {
        String scope = ImexChannels.scope(state, domain);
        OptionalInt chosen = members(state, job).stream()
                .map(Allocation::getImexChannel)
                .filter(channel ->
                        ImexChannels.scope(state, channel.getDomain()).equals(scope))
                .mapToInt(channel -> channel.getNumber())
                .findFirst();
        return chosen.isPresent() ? chosen : ImexChannels.heldBy(state, ImexChannels.ownerOf(job), domain);
    }

    private static List<Allocation> members(ClusterState state, Job job) {
        return state.imexMembers(job.getTenant(), job.getSpec().getImexChannel());
    }
}
