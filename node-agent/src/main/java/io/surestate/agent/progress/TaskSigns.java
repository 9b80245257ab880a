package io.surestate.agent.progress;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.files.FileHelpers;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.progress.GrowingFiles.Growth;
import io.surestate.api.StepProtocol;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Combines the signs of one task's progress. Times are of the boot clock. Not thread-safe; may block. */
final class TaskSigns {
    /** Checkpoints and the files that a script prints to may be on a file system that hangs, which must not hold up the other tasks. */
    private static final long REDIRECT_WAIT_MILLIS = 250;

    private final DriverSettings settings;
    private final TaskDirectory directory;
    private final Executor workers;
    private final long timeoutMillis;
    private final OutputSigns output;
    private final ProcessSigns processes = new ProcessSigns();
    private final PipeSigns pipes = new PipeSigns();

    /** This belongs to the worker while a read is pending. */
    private final GrowingFiles redirects = new GrowingFiles();

    private Optional<CompletableFuture<SharedSigns>> pendingRead = Optional.empty();
    private TaskProgress progress;
    private long touched;
    private long step;
    private long unpublished;
    private long steps;

    /** Holds the signs that may lie on shared file systems. */
    private record SharedSigns(Growth redirected, long unpublished) {}

    TaskSigns(DriverSettings settings, TaskDirectory directory, Executor workers, KnownTask task, long nowMillis) {
        this.settings = settings;
        this.directory = directory;
        this.workers = workers;
        this.timeoutMillis = task.desired().getStallTimeoutMillis();
        this.output = new OutputSigns(directory, task.desired());
        this.progress = TaskProgress.watchedSince(nowMillis);
        this.step = task.desired().getResumeStep();
    }

    TaskProgress progress() {
        return progress;
    }

    /** Reads the signs in the task's own directory. */
    void readFiles(KnownTask task, long nowMillis) {
        if (output.printed()) {
            progress = progress.printed(nowMillis, timeoutMillis);
        }
        long touchedNow = FileSigns.of(directory.progressFile());
        long stepNow = Math.max(step, task.report().getCheckpointStep());
        if (touchedNow != touched || stepNow != step) {
            progress = progress.declared(nowMillis);
        }
        touched = touchedNow;
        step = stepNow;
    }

    /** Reads the signs that need the task's processes or a shared file system. */
    void scan(KnownTask task, Members members, long nowMillis) {
        List<Member> working = members.working();
        long stepsNow = FileSigns.of(directory.work().resolve(StepProtocol.STEP_LOG_FILE));
        boolean stepsRan = stepsNow != steps;
        steps = stepsNow;
        PipeSigns.Flow flow = pipes.flow(working);
        boolean piped = flow == PipeSigns.Flow.HELD_BACK || (flow == PipeSigns.Flow.PASSED_ON && !output.hasPattern());
        Optional<SharedSigns> shared = readShared(task, working);
        if (shared.map(SharedSigns::redirected).filter(output::isProgress).isPresent() || piped) {
            progress = progress.printed(nowMillis, timeoutMillis);
        }
        long unpublishedNow = shared.map(SharedSigns::unpublished).orElse(unpublished);
        boolean busy = !output.hasPattern() && processes.areBusy(members, working, stepsRan, nowMillis);
        if (busy || shared.isEmpty() || (unpublishedNow != unpublished && unpublishedNow != 0)) {
            progress = progress.busy(nowMillis);
        }
        unpublished = unpublishedNow;
    }

    /** Reads with the rights of the newest process, since the oldest may be a container's runtime. */
    private long unpublished(KnownTask task, List<Member> working) {
        FileHelpers helpers = settings.shares().helpers();
        return settings.checkpoints(task.desired())
                .map(own -> FileSigns.ofUnpublished(
                        own.path(),
                        working.stream()
                                .map(Member::ids)
                                .filter(ids -> !ids.isEmpty())
                                .reduce((older, newer) -> newer)
                                .map(helpers::asAccountOrAgent)
                                .orElseGet(helpers::asAgent)))
                .orElse(0L);
    }

    /** Notes that the task waits for a file system, which a restart would not mend. */
    void waitsForFileSystem(long nowMillis) {
        progress = progress.busy(nowMillis);
    }

    /** Returns nothing while the read lasts. */
    private Optional<SharedSigns> readShared(KnownTask task, List<Member> working) {
        long waitMillis = pendingRead.isPresent() ? 0 : REDIRECT_WAIT_MILLIS;
        CompletableFuture<SharedSigns> read = pendingRead.orElseGet(() -> CompletableFuture.supplyAsync(
                () -> new SharedSigns(
                        redirects.read(Redirects.of(working, settings.shares().helpers()), output.bytesMax()),
                        unpublished(task, working)),
                workers));
        pendingRead = Optional.empty();
        try {
            return Optional.of(read.get(waitMillis, TimeUnit.MILLISECONDS));
        } catch (TimeoutException slow) {
            pendingRead = Optional.of(read);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException failed) {
            throw new IllegalStateException(failed.getCause());
        }
        return Optional.empty();
    }
}
