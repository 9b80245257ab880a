package io.surestate.server.subsystem.queue;

import io.surestate.api.JobGates;
import io.surestate.api.WaitReasons;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.QueueEntry;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.cluster.reason.GateReason;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;

/** Lists the jobs that are in no queue of this region because they wait for another. Pure. */
final class RegionWaits {
    private RegionWaits() {}

    /** Whether the job has no region yet, or is in a peer. */
    static boolean isGatedByRegion(Job job) {
        return JobGates.isRouted(job) && JobGates.isGated(job) && !JobGates.isWaiting(job);
    }

    /** Returns all such jobs that are pending, the oldest first. */
    static List<Job> in(ClusterState state) {
        return state.jobs().stream()
                .map(JobEntry::job)
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING && isGatedByRegion(job))
                .toList();
    }

    /**
     * @param all comes from {@link #in}
     * @param tenant empty = all
     */
    static void addTo(GetQueueResponse.Builder response, ClusterState state, List<Job> all, String tenant, int limit) {
        List<Job> jobs = all.stream()
                .filter(job -> tenant.isEmpty() || job.getTenant().equals(tenant))
                .toList();
        response.setPendingRegionJobs(jobs.size());
        jobs.stream()
                .limit(limit)
                .forEach(job -> response.addRegionJobs(entry(
                        job,
                        WaitReasons.ofGate(job).orElse(WaitReasons.NONE),
                        GateReason.of(state, job).orElse(""))));
    }

    /** Returns the entry of a job that has no position in the queue. */
    static QueueEntry entry(Job job, WaitReason code, String reason) {
        return QueueEntry.newBuilder()
                .setName(job.getName())
                .setTenant(job.getTenant())
                .setUid(job.getUid())
                .setPriority(job.getSpec().getPriority())
                .setTimeLimitMillis(job.getSpec().getTimeLimitMillis())
                .setWaitReason(code)
                .setReason(reason.substring(0, Math.min(reason.length(), ApiLimits.REASON_CHARS_MAX)))
                .build();
    }
}
