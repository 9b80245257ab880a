package io.surestate.statemachine.state.value;

import io.surestate.api.IndexSet;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TaskGroup;

/** The pending jobs of a tenant and their tasks. Each queued element of an array counts as a job. */
public record Backlog(long jobs, long tasks) {
    public static final Backlog NONE = new Backlog(0, 0);

    /** What a job adds when it is submitted. */
    public static Backlog ofSubmitted(JobSpec spec) {
        return of(
                spec,
                spec.hasArray() ? IndexSet.parse(spec.getArray().getIndices()).size() : 1);
    }

    public static Backlog of(Job live) {
        JobStatus status = live.getStatus();
        if (status.hasArray()) {
            return of(
                    live.getSpec(),
                    IndexSet.parse(status.getArray().getQueued()).size());
        }
        return status.getPhase() == JobPhase.JOB_PHASE_PENDING ? of(live.getSpec(), 1) : NONE;
    }

    private static Backlog of(JobSpec spec, long jobs) {
        long tasks = 0;
        for (TaskGroup group : spec.getGroupsList()) {
            tasks += group.getCount();
        }
        return new Backlog(jobs, jobs * tasks);
    }

    public Backlog plus(Backlog other) {
        return new Backlog(jobs + other.jobs, tasks + other.tasks);
    }

    public Backlog negated() {
        return new Backlog(-jobs, -tasks);
    }
}
