package io.surestate.agent.hooks;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.stage.Peers;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.TaskState;
import io.surestate.daemon.Hook;
import java.util.HashSet;
import java.util.Map;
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

    /** Tasks that have ended, and have released their later stages. */
    final Set<String> ended = new HashSet<>();

    /** Tasks that left while the job stayed, and so do not wait for the epilog. */
    final Set<String> left = new HashSet<>();

    Phase phase = Phase.WAITING;
    CompletableFuture<Hook.Result> hook = CompletableFuture.completedFuture(Hook.Result.of(""));
    PrologResult prolog = PrologResult.PROLOG_RESULT_UNSPECIFIED;
    String prologError = "";
    /** The health check that kept the prolog from running. */
    Optional<String> failedCheck = Optional.empty();

    private boolean attemptEnded;

    JobRun(String id, String jobUid) {
        this.id = id;
        this.jobUid = jobUid;
    }

    void add(DesiredTask task) {
        tasks.put(task.getAllocation().getId(), KnownTask.withoutLaunchData(task));
    }

    void forget(String allocationId) {
        tasks.remove(allocationId);
        ended.remove(allocationId);
        left.remove(allocationId);
    }

    boolean takesTasks() {
        return phase.compareTo(Phase.OPEN) <= 0 && prologError.isEmpty();
    }

    boolean ignoresCordons() {
        return tasks.values().stream().anyMatch(DesiredTask::getIgnoreCordons);
    }

    boolean allEnded() {
        return ended.containsAll(tasks.keySet());
    }

    /** Decides what the end of one task means for the others, on a node with an epilog. */
    void leave(KnownTask task, Peers peers) {
        boolean itself = task.endedItself() && !peers.wasStopped(task.allocationId());
        boolean leader =
                task.desired().getGroup().getLeader() && task.report().getTask().getIndex() == 0;
        attemptEnded |= itself && (leader || task.report().getState() == TaskState.TASK_STATE_FAILED);
        if (attemptEnded) {
            // The servers would stop the others, but get the final report only after the epilog.
            tasks.keySet().stream().filter(peers::isActive).forEach(peers::stop);
        } else if (!itself && tasks.keySet().stream().anyMatch(peers::isActive)) {
            left.add(task.allocationId());
        }
    }
}
