package io.surestate.server.subsystem.scheduling;

import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.job.ElasticMembership;
import io.surestate.statemachine.state.Change;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the jobs that a log entry preempts. Pure. */
final class PreemptedJobs {
    private PreemptedJobs() {}

    /** Returns the uids of the jobs that these changes stop whole, and of the elastic gangs from which they take tasks. */
    static Set<String> in(List<Change> changes) {
        Set<String> uids = new HashSet<>();
        Set<String> releasing = new HashSet<>();
        List<Task> leaving = new ArrayList<>();
        for (Change change : changes) {
            if (change instanceof Change.JobEventAppended appended
                    && appended.event().getKind() == JobEventKind.JOB_EVENT_KIND_PREEMPTED) {
                uids.add(appended.event().getJobUid());
            } else if (change instanceof Change.AllocationPut put
                    && put.allocation().getState() == AllocationState.ALLOCATION_STATE_RELEASING) {
                releasing.add(put.allocation().getId());
            } else if (change instanceof Change.TaskPut put && ElasticMembership.leavesByPreemption(put.task())) {
                leaving.add(put.task());
            }
        }
        // Later reports write a leaving task again, but not its allocation.
        leaving.stream()
                .filter(task -> releasing.contains(task.getAllocationId()))
                .forEach(task -> uids.add(task.getJobUid()));
        return uids;
    }
}
