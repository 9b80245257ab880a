package io.surestate.scheduler.service;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.ProbeResult;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import java.util.Map;
import java.util.Optional;

/** What the leader knows of services beside the replicated state. */
public interface ServiceSignals {
    /** Returns the latest result of a task's probe, or empty if there is none or its agent is silent. */
    Optional<ProbeResult> probe(String node, String allocationId);

    /** Reads a job from history, which may wait for the disk. */
    Optional<Job> finished(String uid);

    /** Returns, for each service, how many of its ready replicas a preemption or a power budget waits to stop. */
    Map<String, Integer> blockedStops();

    /** Returns what the scheduler keeps for queued jobs. */
    BackfillReservations backfill();
}
