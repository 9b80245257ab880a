package io.surestate.scheduler.cluster.job;

import io.surestate.api.Dependency;
import io.surestate.api.GroupSize;
import io.surestate.api.JobTypes;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.recurring.Arrival;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Converts jobs to the arrivals that the detector of recurring jobs reads. Pure. */
public final class JobArrivals {
    private JobArrivals() {}

    /**
     * Describes a job that has started as a run that may recur. The runs of one job have the same user and kind, and as
     * many tasks and devices. The result is empty for services, arrays, jobs with dependencies and jobs of other
     * schedulers.
     */
    public static Optional<Arrival> of(Job job) {
        JobSpec spec = job.getSpec();
        if (JobFacts.startedAt(job) == 0
                || !JobFacts.isOwn(job)
                || JobTypes.isService(job)
                || spec.hasArray()
                || job.hasElement()
                || !Dependency.listOf(spec.getDependencies()).isEmpty()) {
            return Optional.empty();
        }
        QueuedJob queued = JobFacts.queued(0, job, Quantities.ZERO);
        long devices = new QuotaMeter(List.of()).atLeast(spec).devices().longValue();
        long finished = job.getStatus().getFinishedMillis();
        return Optional.of(new Arrival(
                job.getTenant(),
                Objects.hash(queued.user(), queued.kind(), GroupSize.places(spec), devices),
                job.getName(),
                Math.max(job.getCreatedMillis(), spec.getNotBeforeMillis()),
                finished == 0 ? Arrival.RUNNING : Math.max(0, finished - JobFacts.startedAt(job)),
                JobFacts.needs(spec),
                JobFacts.limit(job)));
    }
}
