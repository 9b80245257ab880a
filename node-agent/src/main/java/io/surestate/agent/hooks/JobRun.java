package io.surestate.agent.hooks;

import io.surestate.agent.driver.KnownTask;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.daemon.Hook;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The stay of one job on this node, from its prolog to its epilog. Agent thread only. */
final class JobRun {
    enum Phase {
        WAITING,
        PROLOG,
        /** The prolog has ended. */
        OPEN,
        EPILOG,
        DONE
    }

    /** That of its first allocation. */
    final String id;

    final String jobUid;

    /** By allocation id, without launch data. */
    final Map<String, DesiredTask> tasks = new TreeMap<>();

    /** How the tasks ended that were never launched. */
    final Map<String, TaskReport> unlaunched = new HashMap<>();

    final Set<String> stopped = new HashSet<>();

    /** Tasks that left while the job stayed, and so do not wait for the epilog. */
    final Set<String> left = new HashSet<>();

    Phase phase = Phase.WAITING;
    CompletableFuture<Hook.Result> hook = CompletableFuture.completedFuture(Hook.Result.of(""));
    PrologResult prolog = PrologResult.PROLOG_RESULT_UNSPECIFIED;
    String prologError = "";

    JobRun(String id, String jobUid) {
        this.id = id;
        this.jobUid = jobUid;
    }

    void add(DesiredTask task) {
        tasks.put(task.getAllocation().getId(), KnownTask.withoutLaunchData(task));
    }

    void forget(String allocationId) {
        tasks.remove(allocationId);
        unlaunched.remove(allocationId);
        stopped.remove(allocationId);
        left.remove(allocationId);
    }

    boolean takesTasks() {
        return phase.compareTo(Phase.OPEN) <= 0 && prologError.isEmpty();
    }

    void endUnlaunched(String allocationId, TaskState state, String reason) {
        unlaunched.putIfAbsent(
                allocationId, report(allocationId, state).setReason(reason).build());
    }

    TaskReport.Builder report(String allocationId, TaskState state) {
        Allocation allocation = Objects.requireNonNull(tasks.get(allocationId)).getAllocation();
        return TaskReport.newBuilder()
                .setAllocationId(allocationId)
                .setEpoch(allocation.getEpoch())
                .setTask(allocation.getTask())
                .setState(state);
    }

    /** The state of its tasks; {@code launched} has all that the driver knows, by allocation id. */
    List<KnownTask> actual(Map<String, KnownTask> launched) {
        TaskState waiting = phase == Phase.OPEN && prologError.isEmpty()
                ? TaskState.TASK_STATE_PENDING
                : TaskState.TASK_STATE_ALLOCATED;
        List<KnownTask> actual = new ArrayList<>();
        tasks.forEach((task, desired) -> actual.add(Optional.ofNullable(launched.get(task))
                .orElseGet(() -> new KnownTask(
                        desired,
                        Optional.ofNullable(unlaunched.get(task))
                                .orElseGet(() -> report(task, waiting).build())))));
        return actual;
    }
}
