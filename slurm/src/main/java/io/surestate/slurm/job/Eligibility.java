package io.surestate.slurm.job;

import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobStatus;
import io.surestate.slurm.batch.ClusterQueries;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Finds when a job stopped waiting for anything but resources. Only a job with a hold or a dependency costs requests. */
record Eligibility(Job job, JobRun run, ClusterQueries cluster) {
    /** Returns 0 while the job is held or a dependency is open. */
    long millis() {
        boolean started = run.startMillis() != 0;
        if (!started && run.isLast() && isBlocked()) {
            return 0;
        }
        long latest = started ? run.startMillis() : Long.MAX_VALUE;
        return Stream.of(LongStream.of(job.getSpec().getNotBeforeMillis()), releases(), dependencies())
                .flatMapToLong(times -> times)
                .filter(time -> time <= latest)
                .reduce(run.submitMillis(), Math::max);
    }

    private boolean isBlocked() {
        return job.getSpec().getHeld() || !job.getStatus().getWaitingFor().equals(Dependencies.getDefaultInstance());
    }

    private LongStream releases() {
        JobStatus status = job.getStatus();
        // One event each tells of its submission, allocation, start and end.
        long usual = LongStream.of(1, status.getStartedMillis(), status.getStartedMillis(), status.getFinishedMillis())
                .filter(time -> time != 0)
                .count();
        return status.getEvents() <= usual
                ? LongStream.empty()
                : cluster.jobs().events(job).stream()
                        .filter(event -> event.getKind() == JobEventKind.JOB_EVENT_KIND_RELEASED)
                        .mapToLong(JobEvent::getTimeMillis);
    }

    /** Jobs that have left the history do not count. */
    private LongStream dependencies() {
        Dependencies all = job.getSpec().getDependencies();
        Stream<String> ended = Stream.of(all.getAfterOkList(), all.getAfterAnyList(), all.getAfterNotOkList())
                .flatMap(List::stream);
        return LongStream.concat(
                statuses(all.getAfterList().stream()).mapToLong(JobStatus::getStartedMillis),
                statuses(ended).mapToLong(JobStatus::getFinishedMillis));
    }

    private Stream<JobStatus> statuses(Stream<String> names) {
        return names.flatMap(name -> cluster.jobs().find(job.getTenant(), name).stream())
                .map(GetJobResponse::getJob)
                .map(Job::getStatus);
    }
}
