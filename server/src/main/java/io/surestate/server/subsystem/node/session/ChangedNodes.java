package io.surestate.server.subsystem.node.session;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.TaskState;
import io.surestate.server.replication.apply.ApplyListeners;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.Change;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Nodes whose tasks, allocations, repairs, verdicts or probes changed, each with the revision of its last change. Filled by the apply thread. The leader loop takes a
 * node only together with a view that holds the change, in whatever order the two threads run.
 */
public final class ChangedNodes implements ApplyListeners {
    private final Map<String, Long> revisions = new ConcurrentHashMap<>();
    /** Isolated jobs whose allocations changed, which concerns all their nodes. */
    private final Map<String, Long> segments = new ConcurrentHashMap<>();
    /** Jobs of which a first task has ended, for which the other tasks of a replica wait. */
    private final Map<String, Long> firstTasks = new ConcurrentHashMap<>();
    /** Changed jobs that may have {@link CheckpointRequests}, which concern all their nodes. */
    private final Map<String, Long> checkpointing = new ConcurrentHashMap<>();

    /** Jobs of which a task has begun or ceased to run, which concerns all their nodes if they have peer lists. */
    private final Map<String, Long> members = new ConcurrentHashMap<>();

    @Override
    public void applied(List<AppliedEntry> entries) {
        for (AppliedEntry entry : entries) {
            entry.changes().forEach(change -> add(change, entry.revision()));
        }
    }

    private void add(Change change, long revision) {
        if (change instanceof Change.TaskPut put && !put.task().getNode().isEmpty()) {
            revisions.put(put.task().getNode(), revision);
            if (put.task().getState() != TaskState.TASK_STATE_ALLOCATED
                    && put.task().getState() != TaskState.TASK_STATE_STARTING) {
                members.put(put.task().getJobUid(), revision);
            }
        } else if (change instanceof Change.JobPut put && CheckpointRequests.mayBeDue(put.job())) {
            checkpointing.put(put.job().getUid(), revision);
        } else if (change instanceof Change.AllocationPut put) {
            add(put.allocation(), revision);
        } else if (change instanceof Change.AllocationRemoved removed) {
            add(removed.allocation(), revision);
            if (removed.allocation().getFirstPort() != 0
                    && removed.allocation().getTask().getIndex() == 0) {
                firstTasks.put(removed.allocation().getTask().getJobUid(), revision);
            }
        } else if (change instanceof Change.NodePut put
                && (put.node().getStatus().getHealth().getRepairId() != 0
                        || put.node().getStatus().hasAttestation())) {
            revisions.put(put.node().getName(), revision);
        } else if (change instanceof Change.ResourcePut put
                && put.object() instanceof Service service
                && service.getRevision() == revision) {
            // The metrics to read may have changed.
            service.getStatus().getReplicasList().stream()
                    .filter(replica -> !replica.getNode().isEmpty())
                    .forEach(replica -> revisions.put(replica.getNode(), revision));
        }
    }

    /** Agents know nothing of named allocations. */
    private void add(Allocation allocation, long revision) {
        if (!allocation.hasTask()) {
            return;
        }
        revisions.put(allocation.getNode(), revision);
        if (allocation.getSegmentPort() != 0) {
            segments.put(allocation.getTask().getJobUid(), revision);
        }
    }

    @Override
    public void restored(StateView view) {
        revisions.clear();
        segments.clear();
        firstTasks.clear();
        checkpointing.clear();
        members.clear();
    }

    /** Takes the nodes whose changes the view at this revision holds; later changes stay. */
    List<String> takeUpTo(long revision) {
        return take(revisions, revision);
    }

    /** The same for the uids of isolated jobs. */
    List<String> takeSegmentsUpTo(long revision) {
        return take(segments, revision);
    }

    /** The same for the uids of jobs with named ports of which a first task has ended. */
    List<String> takeFirstTasksUpTo(long revision) {
        return take(firstTasks, revision);
    }

    /** Takes likewise the uids of jobs that may have a request for a checkpoint. */
    List<String> takeCheckpointingUpTo(long revision) {
        return take(checkpointing, revision);
    }

    /** Takes likewise the uids of jobs of which a task has begun or ceased to run. */
    List<String> takeMembersUpTo(long revision) {
        return take(members, revision);
    }

    private static List<String> take(Map<String, Long> revisions, long revision) {
        return revisions.entrySet().stream()
                .filter(change -> change.getValue() <= revision)
                .filter(change -> revisions.remove(change.getKey(), change.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
