package io.surestate.scheduler.cluster;

import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.job.SetAsideJobs;
import io.surestate.scheduler.cluster.wait.WaitExplainer;
import java.util.List;
import java.util.Map;

/**
 * What other threads may know of a {@link ClusterQueue}, as of one moment between two passes. Thread-safe.
 *
 * @param preallocated the recurring jobs that are expected, with the nodes that are kept for them
 * @param blockedPreemptions says, for each service, how many of its ready replicas a preemption waits for
 * @param setAside the jobs on which the scheduler has failed
 */
public record PublishedQueue(
        WaitExplainer waits,
        BackfillReservations reservations,
        List<PreallocatedNodes> preallocated,
        Map<String, Integer> blockedPreemptions,
        SetAsideJobs setAside) {}
