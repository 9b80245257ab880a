package io.surestate.scheduler.cluster.pending;

import io.surestate.api.GroupSize;
import io.surestate.api.JobTypes;
import io.surestate.api.field.DomainWaits;
import io.surestate.api.field.Spreads;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.QueueSettings;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.rule.Rule;
import io.surestate.scheduler.rule.Rules;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.JobClassLookup;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * A queued job's wait for few domains. It follows from the replicated state, so a new leader finds the same.
 *
 * @param domains how many innermost domains the job accepts, unless it needs more; 0 if it does not wait
 * @param end the time from which it accepts any number
 * @param endTimestamp the same time for display
 */
public record DomainWait(int domains, ClusterTime end, long endTimestamp) {
    private static final DomainWait NONE = new DomainWait(0, ClusterTime.NEVER, Long.MAX_VALUE);

    /** The wait ends at least this long before the last start that meets the deadline, which allows for a change of leader. */
    private static final long DEADLINE_MARGIN_MILLIS = 60_000;

    /** Returns the wait of a job at this time. */
    public static DomainWait of(ClusterState state, Job job, ClusterTime now) {
        JobSpec spec = job.getSpec();
        ClusterMeta meta = state.meta();
        if (spec.getGroupsCount() == 1 && GroupSize.target(spec.getGroups(0)) == 1) {
            return NONE;
        }
        long millis = DomainWaits.millis(spec, JobClassLookup.all(state), meta.getQueueSettings());
        if (millis == 0 || (!DomainWaits.isStated(spec) && isApart(meta, job))) {
            return NONE;
        }
        ClusterTime eligible = eligible(state, job);
        ClusterTime end = eligible.plus(Math.min(millis, allowedByDeadline(spec, eligible.timestamp(state))));
        return end.isAfter(now) ? new DomainWait(Math.max(1, spec.getMaxDomains()), end, end.timestamp(state)) : NONE;
    }

    /** The job keeps half of the time in which it must start, since other nodes may not be free at once. */
    private static long allowedByDeadline(JobSpec spec, long eligibleTimestamp) {
        if (spec.getDeadlineMillis() == 0) {
            return Long.MAX_VALUE;
        }
        long slack = spec.getDeadlineMillis() - spec.getTimeLimitMillis() - eligibleTimestamp;
        return Math.min(slack / 2, slack - DEADLINE_MARGIN_MILLIS);
    }

    /** A draft has no recorded time, nor has a running job or one that an earlier release has queued. */
    private static ClusterTime eligible(ClusterState state, Job job) {
        long recorded = job.getStatus().getEligibleClusterMillis();
        return (recorded != 0 ? new ClusterTime(recorded) : ClusterTime.at(job.getCreatedMillis(), state))
                .max(new ClusterTime(job.getStatus().getNotBeforeMillis()));
    }

    /** A type that was only recognized is no request to be apart. */
    private static boolean isApart(ClusterMeta meta, Job job) {
        Rules rules = Rules.of(meta.getRulesList());
        boolean byRule = Stream.of(job.getSpec().getType(), JobTypes.effective(job.getSpec()))
                .map(rules::of)
                .allMatch(weights -> weights.counts(Rule.APART) && !weights.counts(Rule.NEAR));
        return (byRule && !job.hasReplicaOf())
                || job.getSpec().getGroupsList().stream().anyMatch(group -> Spreads.isOverDomains(group.getTopology()));
    }

    /** Returns whether both have the same settings as far as they decide waits. */
    static boolean haveSameSettings(ClusterMeta one, ClusterMeta other) {
        QueueSettings first = one.getQueueSettings();
        QueueSettings second = other.getQueueSettings();
        return first.getDomainWaitMillis() == second.getDomainWaitMillis()
                && DomainWaits.maxMillis(first) == DomainWaits.maxMillis(second)
                && one.getRulesList().equals(other.getRulesList());
    }

    public boolean isActive() {
        return domains > 0;
    }

    /** Describes the wait of a job that is limited to so many domains. */
    public String describe(int domainsMax) {
        return "it waits for " + (domainsMax == 1 ? "one domain" : "at most " + domainsMax + " domains") + " until "
                + Instant.ofEpochSecond(endTimestamp / 1_000);
    }
}
