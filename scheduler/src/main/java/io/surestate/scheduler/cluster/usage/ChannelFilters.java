package io.surestate.scheduler.cluster.usage;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.filter.NamedChannelFilter;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.ImexChannels;
import io.surestate.statemachine.state.NamedChannels;
import java.util.function.Predicate;

/** Reads from the ledger where a job's named IMEX channel is, and makes its filter. Pure. */
public final class ChannelFilters {
    private ChannelFilters() {}

    /** Returns the filter for a job that starts or moves, which its own allocations do not bind. */
    public static NamedChannelFilter forStart(ClusterState state, Job job) {
        return of(state, job, member -> !member.getTask().getJobUid().equals(job.getUid()));
    }

    /** Returns the filter for tasks that join others of their job. */
    public static NamedChannelFilter forGrowth(ClusterState state, Job job) {
        return of(state, job, any -> true);
    }

    private static NamedChannelFilter of(ClusterState state, Job job, Predicate<Allocation> counts) {
        if (!NamedChannels.isMember(job)) {
            return NamedChannelFilter.NONE;
        }
        String domain = NamedChannels.domain(state, job, counts);
        int lowest = ImexChannels.SHARED + 1;
        return new NamedChannelFilter(
                job.getTenant(),
                job.getSpec().getImexChannel(),
                domain,
                domain.isEmpty()
                        ? lowest
                        : NamedChannels.number(state, job, domain).orElse(lowest));
    }

    /** Returns the filter that a queued job with the same channel has in another state. */
    public static NamedChannelFilter in(ClusterState state, NamedChannelFilter earlier) {
        Job.Builder job = Job.newBuilder().setTenant(earlier.tenant());
        job.getSpecBuilder().setImexChannel(earlier.channel());
        return forGrowth(state, job.build());
    }
}
