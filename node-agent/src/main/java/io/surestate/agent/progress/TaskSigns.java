package io.surestate.agent.progress;

import io.surestate.agent.driver.KnownTask;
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
    /** A file that a script prints to may be on a file system that hangs, which must not hold up the other tasks. */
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

    private Optional<CompletableFuture<Growth>> pendingRead = Optional.empty();
    private TaskProgress progress;
    private long touched;
    private long step;
    private long unpublished;
    private long steps;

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
        Optional<Growth> redirected = readRedirects(working);
        if (redirected.filter(output::isProgress).isPresent() || piped) {
            progress = progress.printed(nowMillis, timeoutMillis);
        }
        long unpublishedNow = settings.checkpoints(task.desired())
                .map(own -> FileSigns.ofUnpublished(own.path()))
                .orElse(0L);
        boolean busy = !output.hasPattern() && processes.areBusy(members, working, stepsRan, nowMillis);
        if (busy || redirected.isEmpty() || (unpublishedNow != unpublished && unpublishedNow != 0)) {
            progress = progress.busy(nowMillis);
        }
        unpublished = unpublishedNow;
    }

    /** Returns nothing while the read lasts. */
    private Optional<Growth> readRedirects(List<Member> working) {
        long waitMillis = pendingRead.isPresent() ? 0 : REDIRECT_WAIT_MILLIS;
        CompletableFuture<Growth> read = pendingRead.orElseGet(() ->
                CompletableFuture.supplyAsync(() -> redirects.read(Redirects.of(working), output.bytesMax()), workers));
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
