package io.surestate.scheduler.cluster;

import io.surestate.api.v1.Job;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.calendar.PreallocatedNodes;
import io.surestate.scheduler.calendar.ReservationCalendar;
import io.surestate.scheduler.cluster.backfill.BackfillReservations;
import io.surestate.scheduler.cluster.claim.OpenNodes;
import io.surestate.scheduler.cluster.job.SetAsideJobs;
import io.surestate.scheduler.cluster.wait.WaitExplainer;
import io.surestate.scheduler.jobclass.ClassRules;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What other threads may know of a {@link ClusterQueue}, as of one moment between two passes. Thread-safe.
 *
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
        SetAsideJobs setAside) {
    /** Returns the reserved nodes and resources that a running job must not use when it moves at this timestamp. It works until then, so like growth it yields to jobs of its own priority too. */
    public Reserved reservedAgainst(ClusterState state, Job job, long timestamp) {
        ClassRules rules = new ClassRules(state);
        Reserved backfill = reservations
                .filter(one -> rules.priority(one.job()) >= rules.priority(job))
                .reserved();
        Set<String> nodes = new TreeSet<>(backfill.nodes());
        OpenNodes.closedToRestart(
                        state,
                        ReservationCalendar.at(state.policy().reservations(), timestamp)
                                .with(preallocated),
                        new TenantTree(state.policy().tenants()).path(job.getTenant()),
                        job)
                .forEach(window -> nodes.addAll(window.reservation().getNodesList()));
        return new Reserved(nodes, backfill.consumables());
    }
}
