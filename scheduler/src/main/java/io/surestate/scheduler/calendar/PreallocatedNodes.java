package io.surestate.scheduler.calendar;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Preallocation;
import io.surestate.scheduler.recurring.RecurringJob;
import io.surestate.scheduler.recurring.Rhythm;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The nodes that are kept free for the next run of a recurring job.
 *
 * @param nodes a reservation without times, which has no nodes if none are kept
 * @param reason why no nodes are kept
 * @param yieldsTo the requests of overdue jobs that cannot run without the nodes
 */
public record PreallocatedNodes(RecurringJob job, AdvanceReservation nodes, String reason, List<JobSpec> yieldsTo) {
    public static PreallocatedNodes of(RecurringJob job, Collection<String> nodes) {
        return new PreallocatedNodes(
                job,
                AdvanceReservation.newBuilder()
                        .setName(key(job))
                        .addTenants(job.tenant())
                        .addAllNodes(new TreeSet<>(nodes))
                        .build(),
                "",
                List.of());
    }

    public static PreallocatedNodes none(RecurringJob job, String reason) {
        return new PreallocatedNodes(job, AdvanceReservation.getDefaultInstance(), reason, List.of());
    }

    public PreallocatedNodes yieldingTo(JobSpec needs) {
        return new PreallocatedNodes(
                job,
                nodes,
                reason,
                Stream.concat(yieldsTo.stream(), Stream.of(needs)).distinct().toList());
    }

    /** Returns a name for the job's pre-allocation that no advance reservation can have. */
    private static String key(RecurringJob job) {
        return job.tenant() + "/" + job.latest().kind();
    }

    public List<String> names() {
        return nodes.getNodesList();
    }

    /** Returns the first window that has not ended at this time, assuming that the job keeps recurring. */
    public Window window(long time) {
        Rhythm rhythm = job.rhythm();
        long later = Math.max(0, Math.floorDiv(time - rhythm.end(), rhythm.period()) + 1) * rhythm.period();
        return new Window(nodes, rhythm.start() + later, rhythm.end() + later, true, yieldsTo);
    }

    public Preallocation toMessage() {
        return Preallocation.newBuilder()
                .setName(Window.alias(key(job)))
                .setTenant(job.tenant())
                .setJob(job.latest().name())
                .setPeriodMillis(job.rhythm().period())
                .setStartMillis(job.rhythm().start())
                .setExpiresMillis(job.rhythm().end())
                .addAllNodes(names())
                .setReason(reason)
                .build();
    }
}
