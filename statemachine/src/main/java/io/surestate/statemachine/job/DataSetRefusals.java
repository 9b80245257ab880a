package io.surestate.statemachine.job;

import io.surestate.api.task.DataSets;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.DataSetRooms;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Sends a task elsewhere whose node had no room for its data sets. The job fails only if no node could ever hold them. Stateless. */
final class DataSetRefusals {
    private DataSetRefusals() {}

    static boolean isRefused(StateTransaction txn, Task task) {
        return txn.hasLevel(FeatureLevels.DATA_SET_ROOM)
                && task.getState() == TaskState.TASK_STATE_FAILED
                && task.getEndCode() == EndCode.END_CODE_DATA_SET_REFUSED;
    }

    static boolean fitNowhere(StateTransaction txn, JobEntry entry, Task task) {
        return DataSetRooms.of(txn.state())
                .fitNowhere(
                        DataSets.idsOf(entry.job(), entry.group(task.getGroup()).orElseThrow()));
    }

    /** The node has reported the size before the task's end, or together with it. */
    static void refused(StateTransaction txn, JobEntry entry, Task task) {
        Job job = entry.job();
        boolean fitNowhere = fitNowhere(txn, entry, task);
        if (!fitNowhere && ElasticMembership.canDoWithout(entry, task)) {
            SpareFailover.rejoin(txn, ElasticMembership.left(txn, task, task.getReason()), task.getNode());
            return;
        }
        int refusals = job.getStatus().getDataSetRefusals() + 1;
        RetryDecision decision = fitNowhere ? RetryDecision.NO_ROOM : RetryDecision.afterIgnoredFailures(refusals);
        JobEdit edit = new JobEdit(txn, job);
        edit.status().setDataSetRefusals(refusals);
        edit.terminate(fitNowhere ? EndCode.END_CODE_DATA_SET_FAILED : EndCode.END_CODE_DATA_SET_REFUSED);
        edit.event(JobEventKind.JOB_EVENT_KIND_TASK_FAILED, task, task.getReason());
        // Only the other tasks of a gang can have started.
        FailedAttempts.endWithoutBackoff(
                txn,
                edit,
                task,
                "did not start",
                entry.tasks().size() == 1 ? decision : decision.within(job.getSpec()),
                withoutRoom(DataSetRooms.of(txn.state()), entry, task));
    }

    /** Returns the nodes of the gang that would refuse it too, so that a restart in place replaces them all at once. */
    private static List<String> withoutRoom(DataSetRooms rooms, JobEntry entry, Task refused) {
        Map<String, Set<String>> byGroup = new TreeMap<>();
        entry.job()
                .getSpec()
                .getGroupsList()
                .forEach(group -> byGroup.put(group.getName(), rooms.lacking(DataSets.idsOf(entry.job(), group))));
        Set<String> nodes = new TreeSet<>(Set.of(refused.getNode()));
        entry.tasks().stream()
                .filter(task -> byGroup.getOrDefault(task.getGroup(), Set.of()).contains(task.getNode()))
                .forEach(task -> nodes.add(task.getNode()));
        return List.copyOf(nodes);
    }
}
