package io.surestate.agent.retention;

import io.surestate.agent.proc.ProcessId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls what is free on a file system, the more often the less there is, and starts an {@link Eviction} below the reserve. That has to
 * measure first, so meanwhile the tasks are paused if they would fill the disk. It runs until its thread is interrupted.
 */
public record DiskWatch(Eviction eviction) implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

    /** The tasks are paused if the disk would be full within this time. */
    private static final long PAUSE_HORIZON_MILLIS = 2_000;

    /** On a disk that stays below its reserve, the next eviction begins when one part in this many of the rest is gone. */
    private static final int STEP_DIVISOR = 8;

    /** It also begins after this time, since tasks and their results may have changed. */
    private static final long REPEAT_MILLIS = 30_000;

    @Override
    public void run() {
        try {
            watch(eviction.meter().unit());
        } catch (InterruptedException | RejectedExecutionException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void watch(Unit unit) throws InterruptedException {
        long reserve = unit.reserve(eviction.meter().disk());
        if (reserve <= 0) {
            return;
        }
        long threshold = reserve;
        long sinceEvictionMillis = 0;
        long before = eviction.free();
        while (true) {
            long millis = unit.pollMillis(Math.min(before, Math.abs(before - threshold)));
            Thread.sleep(millis);
            sinceEvictionMillis += millis;
            long free = eviction.free();
            if (free < threshold || (free < reserve && sinceEvictionMillis >= REPEAT_MILLIS)) {
                evict(reserve, free, fillsSoon(before, free, millis));
                sinceEvictionMillis = 0;
                threshold = 0;
                free = eviction.free();
            }
            if (free >= reserve) {
                eviction.leftByTenant().clear();
            }
            threshold = Math.min(reserve, Math.max(threshold, free >= reserve ? free : free - free / STEP_DIVISOR));
            before = free;
        }
    }

    private static boolean fillsSoon(long before, long free, long millis) {
        return (double) (before - free) / millis * PAUSE_HORIZON_MILLIS > free;
    }

    private void evict(long reserve, long freeAtFirst, boolean urgentAtFirst) throws InterruptedException {
        TaskMeter meter = eviction.meter();
        long millis = meter.unit().pollMillis(0);
        try (PausedProcesses paused = new PausedProcesses(meter.processes().table())) {
            pauseIf(urgentAtFirst, paused);
            CompletableFuture<Void> done = CompletableFuture.runAsync(() -> evict(reserve), meter.workers());
            for (long before = freeAtFirst; !done.isDone(); ) {
                Thread.sleep(millis);
                long free = eviction.free();
                pauseIf(free < reserve && fillsSoon(before, free, millis), paused);
                before = free;
            }
        } catch (IOException e) {
            LOG.warn("Tasks not continued: {}", e.toString());
        }
    }

    private void pauseIf(boolean urgent, PausedProcesses paused) {
        try {
            if (urgent) {
                List<ProcessId> all = eviction
                        .meter()
                        .processes(eviction.tasks().live())
                        .values()
                        .stream()
                        .flatMap(List::stream)
                        .toList();
                paused.add(all);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("Tasks not paused: {}", e.toString());
        }
    }

    private void evict(long reserve) {
        try {
            eviction.run(reserve);
        } catch (IOException | RuntimeException e) {
            LOG.warn("No room made on {}: {}", eviction.meter().disk(), e.toString());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }
}
