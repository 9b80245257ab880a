package io.surestate.scheduler.cluster.claim;

import io.surestate.api.Words;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.filter.BackfillFilter;
import io.surestate.scheduler.queue.QueuedJob;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Whole nodes and cluster-wide resources that are reserved for the first job that does not fit in one part of the cluster.
 *
 * @param start the timestamp by which running jobs free them; if it is unknown, nothing is backfilled on them
 * @param tentative whether the start relies on predicted run times instead of time limits
 * @param reclaims whether the start is when the job may preempt the borrowers there, after their minimum run time
 */
public record BackfillReservation(Job job, Reserved reserved, OptionalLong start, boolean tentative, boolean reclaims) {
    /** Creates one that waits for jobs to end. */
    public BackfillReservation(Job job, Reserved reserved, OptionalLong start, boolean tentative) {
        this(job, reserved, start, tentative, false);
    }

    /** Returns the filter that keeps another job off the reservation. */
    public BackfillFilter filterFor(Job other) {
        return new BackfillFilter(JobFacts.nameFor(other, job), reserved.nodes(), reserved.consumables());
    }

    /**
     * Returns whether a job that starts now ends in time to use the reservation. A job without a time limit never does.
     */
    public boolean lendsTo(long limit, long predicted, long now) {
        return start.isPresent()
                && limit < QueuedJob.UNLIMITED
                && now + (tentative ? predicted : limit) <= start.getAsLong();
    }

    /** Returns whether this reservation has all nodes of the other. */
    public boolean covers(BackfillReservation other) {
        return reserved.nodes().containsAll(other.reserved.nodes());
    }

    public BackfillReservation withNodesOf(BackfillReservation other) {
        Set<String> nodes = new TreeSet<>(reserved.nodes());
        nodes.addAll(other.reserved.nodes());
        return new BackfillReservation(job, new Reserved(nodes, reserved.consumables()), start, tentative);
    }

    /** Describes the reservation for users, as in {@code 2 nodes and licenses/ansys}. */
    public String describe() {
        String names = String.join(", ", reserved.consumables());
        if (reserved.nodes().isEmpty()) {
            return names;
        }
        return Words.counted(reserved.nodes().size(), "node") + (names.isEmpty() ? "" : " and " + names);
    }
}
