package io.surestate.statemachine.job;

import io.surestate.api.Roles;
import io.surestate.api.task.CheckpointSources;
import io.surestate.api.task.TaskPaths;
import io.surestate.api.v1.CheckpointLocation;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.failure.FailureClass;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Concludes from the tasks and nodes of a running gang where its checkpoints are. This class runs during apply. */
final class CheckpointDirectories {
    private CheckpointDirectories() {}

    /** Records the location in the edit of a job. */
    static void record(StateTransaction txn, JobEntry entry, JobEdit edit) {
        List<CheckpointLocation> all = ofTasks(txn, entry);
        if (all.isEmpty()) {
            return;
        }
        if (entry.job().getSpec().hasCheckpoint() && txn.hasLevel(FeatureLevels.RESUMED_JOBS)) {
            txn.state()
                    .node(all.get(0).getNode())
                    .ifPresent(node -> edit.status()
                            .setCheckpointDir(
                                    path(entry.job(), node.node().getSpec().getCheckpointDir())));
        }
        // A directory that one node has on its disk and another mounts is exported.
        boolean local = all.stream().allMatch(CheckpointLocation::getLocal);
        if (local || (usesAgentsDirectory(entry.job().getSpec()) && all.get(0).getId() != 0)) {
            edit.status().setCheckpointLocation(all.get(0).toBuilder().setLocal(local));
        } else {
            edit.status().clearCheckpointLocation();
        }
    }

    /** Returns an empty text if the agent has not named its {@code checkpointDir}, and the job needs that. */
    private static String path(Job job, String ofAgent) {
        String where = TaskPaths.normalize(job.getSpec().getCheckpoint().getWhere());
        if (!where.isEmpty() && !where.equals(ofAgent)) {
            return TaskPaths.normalize(where + "/" + job.getUid());
        }
        String tenant = job.getPrincipal().equals(Roles.ANONYMOUS) ? "" : "/tenants/" + job.getTenant();
        return ofAgent.isEmpty() ? "" : ofAgent + tenant + "/" + job.getUid();
    }

    /** Fails a gang that has just started if its tasks have different directories, since no other placement could resume it. */
    static void refuseUnshared(StateTransaction txn, JobEntry entry) {
        Job job = entry.job();
        boolean hasOwnStep = job.getStatus().hasCheckpoint() && !CheckpointSources.isResuming(job);
        if (!job.getSpec().hasCheckpoint() || hasOwnStep || entry.state() != JobState.RUNNING) {
            return;
        }
        List<CheckpointLocation> known =
                ofTasks(txn, entry).stream().filter(one -> one.getId() != 0).toList();
        Optional<CheckpointLocation> other = known.stream()
                .filter(one -> one.getId() != known.get(0).getId())
                .findFirst();
        if (other.isPresent()) {
            JobEdit edit = new JobEdit(txn, job);
            edit.terminate(EndCode.END_CODE_DENIED);
            String cause =
                    "nodes " + known.get(0).getNode() + " and " + other.get().getNode()
                            + " do not share its checkpoint directory (expected: a checkpoint.where on a shared file system)";
            FailedAttempts.retryOrFail(txn, job, edit, FailureClass.DENIED, Tasks.cut(cause), List.of());
        }
    }

    private static List<CheckpointLocation> ofTasks(StateTransaction txn, JobEntry entry) {
        JobSpec spec = entry.job().getSpec();
        if (!txn.hasLevel(FeatureLevels.CHECKPOINT_LOCATIONS) || !(spec.hasCheckpoint() || spec.hasSavesState())) {
            return List.of();
        }
        return entry.gangTasks().stream()
                // A task can report a checkpoint without ever having reported its start.
                .filter(task -> task.getStartedMillis() != 0 || task.getCheckpointStep() > 0)
                .flatMap(task -> of(txn, spec, task))
                .toList();
    }

    private static Stream<CheckpointLocation> of(StateTransaction txn, JobSpec spec, Task task) {
        return txn.state().node(task.getNode()).stream()
                .map(node -> CheckpointLocation.newBuilder()
                        .setNode(task.getNode())
                        .setId(
                                usesAgentsDirectory(spec)
                                        ? node.node().getSpec().getCheckpointDirId()
                                        : task.getLocalFileSystem())
                        .setLocal(task.getLocalFileSystem() != 0)
                        .build());
    }

    private static boolean usesAgentsDirectory(JobSpec spec) {
        return spec.hasCheckpoint() && spec.getCheckpoint().getWhere().isEmpty();
    }
}
