package io.surestate.agent.driver;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.ImageResolution;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Fetches the images and files that tasks wait for. Such a task has not started, so an agent that restarts loses no attempt.
 * Agent thread only; nothing blocks.
 */
public interface DownloadService {
    /** Of a node that pulls nothing. */
    DownloadService NONE = new DownloadService() {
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

    /** Begins or continues the task's downloads. True once all are here, or one has failed, which its start then reports. */
    boolean isReady(DesiredTask task);

    /** Forgets all other tasks, and cancels the downloads that no task waits for. */
    void retain(Set<String> allocationIds);

    /** The tags that were resolved here, and for which the servers have not sent a digest yet. */
    List<ImageResolution> resolutions();

    /** Both at once. */
    default DownloadService and(DownloadService other) {
        DownloadService first = this;
        return new DownloadService() {
            @Override
            public boolean isReady(DesiredTask task) {
                boolean ready = first.isReady(task);
                return other.isReady(task) && ready;
            }

            @Override
            public void retain(Set<String> allocationIds) {
                first.retain(allocationIds);
                other.retain(allocationIds);
            }

            @Override
            public List<ImageResolution> resolutions() {
                return Stream.concat(first.resolutions().stream(), other.resolutions().stream())
                        .toList();
            }
        };
    }
}
