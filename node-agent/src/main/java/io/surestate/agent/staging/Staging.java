package io.surestate.agent.staging;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.Futures;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.Peers;
import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.agent.stage.Release;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.StagedFiles;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.StagedAllocation;
import io.surestate.client.ClusterClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stage that downloads the upload and the inputs of a task, and moves them into its working directory. */
public final class Staging implements TaskStage {
    private static final Logger LOG = LoggerFactory.getLogger(Staging.class);
    private static final int DOWNLOADS_MAX = 4;

    private final ClusterClient client;
    private final Path tasksDir;
    private final Executor workers;
    private final Semaphore slots = new Semaphore(DOWNLOADS_MAX, true);
    private final Map<String, Download> downloads = new HashMap<>();

    /** @param failure why it failed; empty text = it is complete */
    private record Download(AtomicBoolean cancelled, CompletableFuture<String> failure) {}

    public Staging(ClusterClient client, Path tasksDir, Executor workers) {
        this.client = client;
        this.tasksDir = tasksDir.toAbsolutePath().normalize();
        this.workers = workers;
    }

    /** Returns where the files of a task lie once this stage is ready, until the task starts. Only the agent can write there. */
    public Path filesOf(DesiredTask task) {
        return StagingDirectory.of(tasksDir, task.getAllocation().getId()).files();
    }

    @Override
    public String name() {
        return "files";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_STAGING_FAILED;
    }

    /** A task that has not started downloads its files again. */
    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) {
        remove(StagingDirectory.parent(tasksDir));
        return List.of();
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        String id = task.getAllocation().getId();
        // The driver refuses an id that is no plain name.
        if (!StagedFiles.areNeededBy(task.getGroup()) || !id.matches("[A-Za-z0-9-]+")) {
            return Preparation.READY;
        }
        CompletableFuture<String> failure =
                downloads.computeIfAbsent(id, first -> begin(id, task)).failure();
        if (!failure.isDone()) {
            return new Preparation.Waiting("the download of its files");
        }
        return Futures.resultNow(failure).isEmpty()
                ? Preparation.READY
                : new Preparation.Failed(Futures.resultNow(failure));
    }

    private Download begin(String id, DesiredTask task) {
        StagedAllocation allocation = StagedAllocation.newBuilder()
                .setNode(task.getAllocation().getNode())
                .setId(id)
                .build();
        AtomicBoolean cancelled = new AtomicBoolean();
        TaskDownload download = new TaskDownload(
                client, allocation, task.getGroup(), StagingDirectory.of(tasksDir, id), cancelled::get);
        Supplier<String> work = () -> {
            slots.acquireUninterruptibly();
            try {
                return download.run();
            } catch (IOException | RuntimeException failed) {
                LOG.warn("Staging failed: allocation={} {}", id, failed.toString());
                return "files not staged: " + failed;
            } finally {
                slots.release();
            }
        };
        return new Download(cancelled, CompletableFuture.supplyAsync(work, workers));
    }

    @Override
    public void prestart(Launch launch) throws IOException {
        if (StagedFiles.areNeededBy(launch.task().getGroup())) {
            StagingDirectory.of(tasksDir, launch.allocationId()).moveInto(launch.workDirectory());
        }
    }

    /** A download holds none of the task's resources, so the final report does not wait for its end. */
    @Override
    public Release release(KnownTask ended, Peers peers) {
        Download download = downloads.remove(ended.allocationId());
        if (download != null) {
            Path directory = StagingDirectory.of(tasksDir, ended.allocationId()).path();
            download.cancelled().set(true);
            var _ = download.failure().thenRunAsync(() -> remove(directory), workers);
        }
        return Release.done(ended);
    }

    private static void remove(Path directory) {
        try {
            DurableFiles.removeTree(directory);
        } catch (IOException failed) {
            LOG.warn("Staged files not deleted: {}", failed.toString());
        }
    }
}
