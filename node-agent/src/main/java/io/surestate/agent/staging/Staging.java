package io.surestate.agent.staging;

import io.surestate.agent.driver.DownloadService;
import io.surestate.agent.host.DurableFiles;
import io.surestate.api.StagedFiles;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.ImageResolution;
import io.surestate.api.v1.StagedAllocation;
import io.surestate.client.ClusterClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the downloads of files that the tasks of this node wait for. Agent thread only. */
public final class Staging implements DownloadService {
    private static final Logger LOG = LoggerFactory.getLogger(Staging.class);
    private static final int DOWNLOADS_MAX = 4;

    private final ClusterClient client;
    private final Path tasksDir;
    private final Executor workers;
    private final Semaphore slots = new Semaphore(DOWNLOADS_MAX, true);
    private final Map<String, Download> downloads = new HashMap<>();

    private record Download(AtomicBoolean cancelled, CompletableFuture<Void> done) {}

    /** Deletes what an earlier agent process had staged. */
    public Staging(ClusterClient client, Path tasksDir, Executor workers) {
        this.client = client;
        this.tasksDir = tasksDir.toAbsolutePath().normalize();
        this.workers = workers;
        remove(StagingDirectory.parent(tasksDir));
    }

    @Override
    public boolean isReady(DesiredTask task) {
        String id = task.getAllocation().getId();
        // The driver refuses an id that is no plain name.
        if (!StagedFiles.areNeededBy(task.getGroup()) || !id.matches("[A-Za-z0-9-]+")) {
            return true;
        }
        return downloads.computeIfAbsent(id, first -> begin(id, task)).done().isDone();
    }

    private Download begin(String id, DesiredTask task) {
        StagedAllocation allocation = StagedAllocation.newBuilder()
                .setNode(task.getAllocation().getNode())
                .setId(id)
                .build();
        AtomicBoolean cancelled = new AtomicBoolean();
        TaskDownload download = new TaskDownload(
                client, allocation, task.getGroup(), StagingDirectory.of(tasksDir, id), cancelled::get);
        Runnable work = () -> {
            slots.acquireUninterruptibly();
            try {
                download.run();
            } catch (IOException | RuntimeException failed) {
                LOG.warn("Staging failed: allocation={} {}", id, failed.toString());
            } finally {
                slots.release();
            }
        };
        return new Download(cancelled, CompletableFuture.runAsync(work, workers));
    }

    @Override
    public void retain(Set<String> allocationIds) {
        downloads.entrySet().removeIf(entry -> {
            boolean gone = !allocationIds.contains(entry.getKey());
            if (gone) {
                Path directory = StagingDirectory.of(tasksDir, entry.getKey()).path();
                entry.getValue().cancelled().set(true);
                entry.getValue().done().thenRunAsync(() -> remove(directory), workers);
            }
            return gone;
        });
    }

    private static void remove(Path directory) {
        try {
            DurableFiles.removeTree(directory);
        } catch (IOException failed) {
            LOG.warn("Staged files not deleted: {}", failed.toString());
        }
    }

    @Override
    public List<ImageResolution> resolutions() {
        return List.of();
    }
}
