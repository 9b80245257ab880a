package io.surestate.server.subsystem.scheduling;

import io.surestate.api.JobGates;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Measures how long jobs wait from their eligibility to their start. A job is eligible once it waits for nothing but resources. Every
 * server follows the log, so a new leader knows the waits that began before its election. Not thread-safe.
 */
final class JobWaits {
    /** Holds the cluster time from which each queued or nominated job is eligible, by its uid. */
    private final Map<String, Long> eligibleMillis = new HashMap<>();

    /** Returns the wait in milliseconds of each job that this entry starts. It is empty for one that did not come from the queue. */
    List<OptionalLong> follow(AppliedEntry entry) {
        List<OptionalLong> waits = new ArrayList<>();
        for (Change change : entry.changes()) {
            if (change instanceof Change.JobPut put) {
                follow(put.job(), entry.timeMillis());
            } else if (change instanceof Change.JobFinished finished) {
                eligibleMillis.remove(finished.job().getUid());
            } else if (change instanceof Change.JobEventAppended appended
                    && appended.event().getKind() == JobEventKind.JOB_EVENT_KIND_ALLOCATED) {
                Long since = eligibleMillis.remove(appended.event().getJobUid());
                waits.add(
                        since == null
                                ? OptionalLong.empty()
                                : OptionalLong.of(Math.max(0, entry.timeMillis() - since)));
            }
        }
        return waits;
    }

    private void follow(Job job, long clusterMillis) {
        if (JobGates.isSchedulable(job)) {
            eligibleMillis.putIfAbsent(
                    job.getUid(), Math.max(clusterMillis, job.getStatus().getNotBeforeMillis()));
        } else if (job.getStatus().getPhase() != JobPhase.JOB_PHASE_NOMINATED) {
            eligibleMillis.remove(job.getUid());
        }
    }

    /** Starts over from a snapshot, which records the eligibility only of gangs. Other jobs count from their submission, release or start time. */
    void restore(ClusterState state) {
        eligibleMillis.clear();
        state.pending().stream()
                .flatMap(pending -> state.job(pending.uid()).stream())
                .forEach(entry -> follow(
                        entry.job(), recordedMillis(entry.job(), state.meta().getWallOffsetMillis())));
    }

    private static long recordedMillis(Job job, long wallOffsetMillis) {
        long timestamp = Math.max(
                Math.max(job.getCreatedMillis(), job.getStatus().getReleasedMillis()),
                job.getSpec().getNotBeforeMillis());
        return Math.max(job.getStatus().getEligibleClusterMillis(), timestamp - wallOffsetMillis);
    }
}
