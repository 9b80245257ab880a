package io.surestate.server.subsystem.job;

import io.surestate.api.ImageReference;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.ImagePull;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskOrBuilder;
import io.surestate.api.v1.TaskState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Shows how far the nodes of a job's tasks are with their images. Only the leader knows that. */
record PullProgress(Function<String, List<ImagePull>> pullsOfNode) {
    private static final long MEBIBYTE = 1 << 20;

    private static boolean waits(TaskOrBuilder task) {
        return task.getState() == TaskState.TASK_STATE_ALLOCATED;
    }

    /** Gives each waiting task its pull as the reason. */
    void addTo(GetJobResponse.Builder reply) {
        Map<String, List<String>> images = new HashMap<>();
        reply.getJob()
                .getSpec()
                .getGroupsList()
                .forEach(group -> images.put(
                        group.getName(),
                        ImageReference.of(group).stream()
                                .map(ImageReference::toString)
                                .toList()));
        for (Task.Builder task : reply.getTasksBuilderList()) {
            pullsOfNode.apply(task.getNode()).stream()
                    .filter(pull -> waits(task)
                            && (pull.getTotalBytes() > 0 || task.getStage().isEmpty())
                            && images.getOrDefault(task.getGroup(), List.of()).contains(pull.getReference()))
                    .findFirst()
                    .ifPresent(pull -> {
                        task.setReason(describe(pull));
                        if (reply.getPendingReason().isEmpty()) {
                            reply.setPendingReason("the pull of image " + pull.getReference());
                        }
                    });
        }
    }

    private static String describe(ImagePull pull) {
        String progress = pull.getTotalBytes() == 0
                ? ""
                : ": " + pull.getDoneBytes() / MEBIBYTE + " of " + pull.getTotalBytes() / MEBIBYTE + " MiB";
        return (pull.getUnpacking() ? "unpacking " : "pulling ") + pull.getReference() + progress;
    }
}
