package io.surestate.scheduler.cluster.wait;

import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.job.SetAsideJobs;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.PlannedGang;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.preemption.BlockedPreemptions;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the passes of a queue have recorded about its waiting jobs, at one moment. Immutable.
 *
 * @param now that moment
 * @param jobs the queued jobs by uid
 * @param searches the results of the last pass
 * @param conflicts the ledger's message for each job whose last plan it refused
 */
public record WaitRecords(
        ClusterState state,
        ClusterTime now,
        Map<String, PendingJobs.Entry> jobs,
        Searches searches,
        BlockedPreemptions blocked,
        Map<String, String> conflicts,
        SetAsideJobs setAside) {
    /**
     * The results of a pass.
     *
     * @param pass its number
     * @param failures are those of {@link PendingJobs#failures}
     * @param ignoringCordons holds the failures of the jobs that ignore cordons, by uid
     * @param headFailures says by uid why each head did not fit. Its request class cannot, because that also records the failures of jobs behind it
     * @param uncommitted the jobs that the pass has placed, while the state does not have them
     */
    public record Searches(
            long pass,
            Map<Object, SearchFailure> failures,
            Map<String, SearchFailure> ignoringCordons,
            BackfillReservations reservations,
            Map<String, SearchFailure> headFailures,
            List<PlannedGang> uncommitted) {
        public Searches with(List<PlannedGang> placed) {
            return new Searches(pass, failures, ignoringCordons, reservations, headFailures, List.copyOf(placed));
        }
    }

    /** Returns what is equal for two records in which the same searches give the same results. */
    Version version() {
        return new Version(
                state.revision(), searches.pass(), searches.uncommitted().size());
    }

    /** Names records without keeping their state in memory. */
    record Version(long revision, long pass, int uncommitted) {}

    Optional<PendingJobs.Entry> job(String uid) {
        return Optional.ofNullable(jobs.get(uid));
    }

    Optional<SearchFailure> failureOf(Object group) {
        return Optional.ofNullable(searches.failures().get(group));
    }
}
