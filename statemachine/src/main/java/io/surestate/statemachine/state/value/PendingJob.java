package io.surestate.statemachine.state.value;

import io.surestate.api.v1.Job;
import java.util.Comparator;

/** A pending job's queue position: higher priority first, then older. */
public record PendingJob(int priority, String uid) implements Comparable<PendingJob> {
    private static final Comparator<PendingJob> ORDER =
            Comparator.comparingInt(PendingJob::priority).reversed().thenComparing(PendingJob::uid);

    public static PendingJob of(Job job) {
        return new PendingJob(job.getSpec().getPriority(), job.getUid());
    }

    @Override
    public int compareTo(PendingJob other) {
        return ORDER.compare(this, other);
    }
}
