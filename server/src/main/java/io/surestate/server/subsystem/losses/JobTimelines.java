package io.surestate.server.subsystem.losses;

import io.surestate.api.Dependency;
import io.surestate.api.JobGates;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.scheduler.losses.JobTimeline;
import io.surestate.scheduler.losses.Owner;
import io.surestate.server.subsystem.job.UnresponsiveNodes;
import io.surestate.server.subsystem.job.batch.JobResolver;
import io.surestate.statemachine.StateView;
import java.util.List;
import java.util.function.ToLongFunction;

/** Reads the timelines of jobs from their events. It reads the store, so it is not for the leader loop. */
final class JobTimelines {
    private final StateView view;
    private final long nowMillis;
    private final ToLongFunction<String> stalledMillis;

    /** Takes a function that says, by the uid of a live job, for how long it has been stalled. */
    JobTimelines(StateView view, long nowMillis, ToLongFunction<String> stalledMillis) {
        this.view = view;
        this.nowMillis = nowMillis;
        this.stalledMillis = stalledMillis;
    }

    StateView view() {
        return view;
    }

    long nowMillis() {
        return nowMillis;
    }

    /** Returns whether the job itself holds or waits for devices of this cluster. */
    static boolean counts(Job job) {
        boolean wantsDevices = job.getSpec().getGroupsList().stream()
                .anyMatch(group -> group.getAllDevices() || group.getResources().getDevicesCount() > 0);
        return wantsDevices && !job.getStatus().hasArray() && !JobGates.isRemote(job);
    }

    static Owner owner(Job job) {
        return new Owner(job.getTenant(), job.getName(), job.getUid());
    }

    JobTimeline of(Job job) {
        // The only event of such a job is its submission, which changes no cause.
        List<JobEvent> events = job.getStatus().getEvents() <= 1 && JobGates.hasNeverStarted(job)
                ? List.of()
                : view.history().events(job.getUid(), 0, JobLimits.JOB_EVENTS_MAX + 1);
        long silentSince = view.state()
                .job(job.getUid())
                .map(live -> UnresponsiveNodes.of(view.state(), live).sinceMillis())
                .orElse(0L);
        return JobTimeline.of(
                job,
                events,
                eligibleMillis(job),
                new JobTimeline.Present(nowMillis, stalledMillis.applyAsLong(job.getUid()), silentSince));
    }

    /** History does not say when dependencies were met, so it takes the last start or end of those jobs. */
    private long eligibleMillis(Job job) {
        long earliest = Math.max(job.getCreatedMillis(), job.getSpec().getNotBeforeMillis());
        if (job.getStatus().hasWaitingFor()) {
            return nowMillis;
        }
        JobResolver jobs = new JobResolver(view, job.getTenant());
        return Dependency.listOf(job.getSpec().getDependencies()).stream()
                .flatMap(dependency -> jobs.find(dependency.job()).stream())
                .map(Job::getStatus)
                .mapToLong(other -> Math.max(other.getStartedMillis(), other.getFinishedMillis()))
                .reduce(earliest, Math::max);
    }
}
