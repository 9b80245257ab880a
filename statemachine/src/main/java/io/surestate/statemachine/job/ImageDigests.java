package io.surestate.statemachine.job;

import io.surestate.api.ImageReference;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ImageResolution;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.ResolvedImage;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;

/**
 * Decides the digest of each tag once per job, so that all tasks and attempts run the same image. The first digest that
 * a node reports wins. The elements of an array share the array's.
 */
public final class ImageDigests {
    private ImageDigests() {}

    /** The digests that are decided for a group's images. */
    public static List<ResolvedImage> of(ClusterState state, Job job, TaskGroup group) {
        return ImageReference.namedBy(group).stream()
                .flatMap(reference -> decided(state, job, reference).stream())
                .toList();
    }

    private static Optional<ResolvedImage> decided(ClusterState state, Job job, String reference) {
        return own(job, reference).or(() -> array(state, job).flatMap(array -> own(array, reference)));
    }

    private static Optional<ResolvedImage> own(Job job, String reference) {
        return job.getStatus().getImagesList().stream()
                .filter(image -> image.getReference().equals(reference))
                .findFirst();
    }

    private static Optional<Job> array(ClusterState state, Job job) {
        return state.job(job.getElement().getArrayUid()).map(JobEntry::job);
    }

    /** Applies what a node has resolved. It is ignored unless that node holds a task that names the image. */
    public static void reported(StateTransaction txn, String node, ImageResolution resolution) {
        String reference = resolution.getImage().getReference();
        txn.state()
                .allocation(node, resolution.getAllocationId())
                .filter(TaskReports::mayRun)
                .map(Allocation::getTask)
                .flatMap(task -> txn.state().job(task.getJobUid()).filter(entry -> names(entry.job(), task, reference)))
                .filter(entry -> own(entry.job(), reference).isEmpty())
                .ifPresent(entry -> decide(
                        txn, entry, decided(txn.state(), entry.job(), reference).orElse(resolution.getImage())));
    }

    private static boolean names(Job job, TaskRef task, String reference) {
        return job.getSpec().getGroupsList().stream()
                .anyMatch(group -> group.getName().equals(task.getGroup())
                        && ImageReference.namedBy(group).contains(reference));
    }

    private static void decide(StateTransaction txn, JobEntry entry, ResolvedImage image) {
        array(txn.state(), entry.job())
                .filter(array -> own(array, image.getReference()).isEmpty())
                .ifPresent(array -> store(txn, array, image));
        store(txn, entry.job(), image);
        // A changed task is sent to its agent.
        for (Task task : entry.tasks()) {
            if (task.getState() == TaskState.TASK_STATE_ALLOCATED) {
                txn.put(task.toBuilder());
            }
        }
    }

    private static void store(StateTransaction txn, Job job, ResolvedImage image) {
        JobEdit edit = new JobEdit(txn, job);
        edit.status().addImages(image);
        edit.commit();
    }
}
