package io.surestate.scheduler.cluster;

import io.surestate.api.Words;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.filter.BackfillFilter;
import io.surestate.scheduler.queue.QueuedJob;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Whole nodes and cluster-wide resources that are reserved for the first job in the queue that does not fit.
 *
 * @param start timestamp by which running jobs free them; empty = unknown, so nothing is backfilled on them
 * @param tentative whether that counts on predicted run times instead of time limits
 */
public record BackfillReservation(Job job, Reserved reserved, OptionalLong start, boolean tentative) {
    /** The filter for a job that may not use them. */
    public BackfillFilter filterFor(Job other) {
        return new BackfillFilter(JobFacts.nameFor(other, job), reserved.nodes(), reserved.consumables());
    }

    /** Whether a job that starts now may use them meanwhile; never without a time limit. */
    public boolean lendsTo(long limit, long predicted, long now) {
        return start.isPresent()
                && limit < QueuedJob.UNLIMITED
                && now + (tentative ? predicted : limit) <= start.getAsLong();
    }

    /** Whether it has all nodes of the other. */
    boolean covers(BackfillReservation other) {
        return reserved.nodes().containsAll(other.reserved.nodes());
    }

    BackfillReservation withNodesOf(BackfillReservation other) {
        Set<String> nodes = new TreeSet<>(reserved.nodes());
        nodes.addAll(other.reserved.nodes());
        return new BackfillReservation(job, new Reserved(nodes, reserved.consumables()), start, tentative);
    }

    /** For display: {@code 2 nodes and licenses/ansys}. */
    public String describe() {
        String names = String.join(", ", reserved.consumables());
        if (reserved.nodes().isEmpty()) {
            return names;
        }
        return Words.counted(reserved.nodes().size(), "node") + (names.isEmpty() ? "" : " and " + names);
    }
}
