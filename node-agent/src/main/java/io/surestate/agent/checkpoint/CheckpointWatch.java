package io.surestate.agent.checkpoint;

import io.surestate.api.limits.AgentLimits;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest checkpoint of one member, looked up on another thread. Called on the agent thread.
 *
 * <p>Checkpoints may lie on a shared file system that hangs; heartbeats must not hang with it.
 */
public final class CheckpointWatch {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointWatch.class);

    private final CheckpointDirectory directory;
    private final Executor files;
    private final AtomicBoolean polling = new AtomicBoolean();
    private final AtomicLong newest = new AtomicLong();
    private final AtomicLong polls = new AtomicLong();
    private volatile List<Long> kept = List.of();

    public CheckpointWatch(CheckpointDirectory directory, Executor files) {
        this.directory = directory;
        this.files = files;
    }

    /** Starts a poll unless one is in progress; returns whether it did. */
    public boolean refresh() {
        if (!polling.compareAndSet(false, true)) {
            return false;
        }
        files.execute(() -> {
            try {
                List<Long> steps = directory.steps().stream().sorted().toList();
                kept = steps.stream()
                        .skip(Math.max(0, steps.size() - AgentLimits.KEPT_STEPS_MAX))
                        .toList();
                newest.accumulateAndGet(steps.isEmpty() ? 0 : steps.get(steps.size() - 1), Math::max);
            } catch (IOException e) {
                LOG.warn("Cannot read checkpoints in {}: {}", directory.path(), e.toString());
            } finally {
                polls.incrementAndGet();
                polling.set(false);
            }
        });
        return true;
    }

    /** The number of completed polls. */
    public long polls() {
        return polls.get();
    }

    public long newestStep() {
        return newest.get();
    }

    /** Returns the newest steps of the last listing, ascending. */
    public List<Long> keptSteps() {
        return kept;
    }
}
