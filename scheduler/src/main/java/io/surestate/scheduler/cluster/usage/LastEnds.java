package io.surestate.scheduler.cluster.usage;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds when allocations end at the latest, by the time limits of their jobs. Times are timestamps. Pure. */
public final class LastEnds {
    /** This is the end of an allocation that has no time limit. */
    public static final long NEVER = Long.MAX_VALUE;

    private LastEnds() {}

    /** Returns a time that is not before {@code now}. */
    public static long of(ClusterState state, Allocation allocation, long now) {
        Optional<Job> job = state.job(allocation.getTask().getJobUid()).map(JobEntry::job);
        if (allocation.getState() == AllocationState.ALLOCATION_STATE_RELEASING) {
            return now;
        }
        if (job.isEmpty() || job.get().getSpec().getTimeLimitMillis() == 0) {
            return NEVER;
        }
        long expires = ClusterTime.expiryOf(job.get()).timestamp(state);
        return expires == NEVER || allocation.getState() == AllocationState.ALLOCATION_STATE_NOMINATED
                ? now + job.get().getSpec().getTimeLimitMillis()
                : Math.max(now, expires);
    }

    /**
     * Returns, for each reservation of a rolling maintenance, when its nodes will be empty. A job that ends early thus brings the
     * window forward before the scheduler can refill its nodes.
     */
    public static Map<String, Long> ofMaintenanceReservations(ClusterState state, long now) {
        Map<String, Long> ends = new TreeMap<>();
        for (AdvanceReservation reservation : state.policy().maintenanceReservations()) {
            ends.put(
                    reservation.getName(),
                    reservation.getNodesList().stream()
                            .flatMap(node -> state.node(node).stream())
                            .flatMap(node -> node.allocations().stream())
                            .mapToLong(allocation -> of(state, allocation, now))
                            .reduce(now, Math::max));
        }
        return ends;
    }
}
