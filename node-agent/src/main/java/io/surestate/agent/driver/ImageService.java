package io.surestate.agent.driver;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.ImageResolution;
import java.util.List;
import java.util.Set;

/**
 * Fetches the images that tasks wait for. Such a task has not started, so an agent that restarts loses no attempt.
 * Agent thread only; nothing blocks.
 */
public interface ImageService {
    /** Of a node that pulls nothing. */
    ImageService NONE = new ImageService() {
        @Override
        public boolean isReady(DesiredTask task) {
            return true;
        }

        @Override
        public void retain(Set<String> allocationIds) {}

        @Override
        public List<ImageResolution> resolutions() {
            return List.of();
        }
    };

    /** Begins or continues the task's pulls. True once all of its images are here, or one has failed, which its start then reports. */
    boolean isReady(DesiredTask task);

    /** Forgets all other tasks, and cancels the pulls that no task waits for. */
    void retain(Set<String> allocationIds);

    /** The tags that were resolved here, and for which the servers have not sent a digest yet. */
    List<ImageResolution> resolutions();
}
