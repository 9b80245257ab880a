package io.surestate.agent.supervision;

import io.surestate.agent.launch.RetentionPolicy;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.api.limits.AgentLimits;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the logs and files of ended tasks by age and size. One thread at a time, except {@link #forget}. */
final class TaskRetention {
    private static final Logger LOG = LoggerFactory.getLogger(TaskRetention.class);
    private static final long RESERVE_BYTES_MAX = 1L << 30;
    private static final int RESERVE_DIVISOR = 20;

    private final Path tasksDir;
    private final RetentionPolicy policy;
    private final Quota logs = new Quota(EndedTask::logBytes, EndedTask::deleteLogs);
    private final Quota files = new Quota(EndedTask::fileBytes, EndedTask::deleteFiles);

    /** Oldest first. */
    private final Set<EndedTask> kept = new LinkedHashSet<>();

    TaskRetention(Path tasksDir, RetentionPolicy policy) {
        this.tasksDir = tasksDir;
        this.policy = policy;
    }

    /** From here on no later agent takes the task for a live one. */
    void forget(TaskDirectory directory) throws IOException {
        if (Files.exists(directory.journal())) {
            Files.move(directory.journal(), directory.endedMark(), StandardCopyOption.ATOMIC_MOVE);
        } else if (Files.exists(directory.path())) {
            directory.mark(directory.endedMark());
        }
    }

    /** Cleans up after a forgotten task, then applies the size limits. */
    void retire(TaskDirectory directory) {
        read(directory).ifPresent(this::keep);
    }

    /** Finishes what an earlier agent began, and counts what it kept. To be called before anything is retired. */
    void sweep() {
        try {
            TaskDirectory.all(tasksDir).stream()
                    .flatMap(directory -> read(directory).stream())
                    .sorted(Comparator.comparing(EndedTask::ended))
                    .forEach(this::keep);
        } catch (IOException e) {
            LOG.warn("Cleanup of {} at start failed: {}", tasksDir, e.toString());
        }
    }

    /** Applies the age limit, and makes room for running tasks on a disk that is nearly full. */
    void expire(Instant now) {
        Instant oldest = now.minus(policy.age());
        kept.stream().filter(task -> task.ended().isBefore(oldest)).toList().forEach(this::drop);
        File disk = tasksDir.toFile();
        long reserve = Math.min(RESERVE_BYTES_MAX, disk.getTotalSpace() / RESERVE_DIVISOR);
        for (Quota quota : List.of(files, logs)) {
            quota.shrinkTo(Math.max(0, quota.bytes + disk.getUsableSpace() - reserve));
        }
    }

    private static Optional<EndedTask> read(TaskDirectory directory) {
        try {
            return Files.exists(directory.path()) ? EndedTask.of(directory) : Optional.empty();
        } catch (IOException e) {
            LOG.warn("Cleanup of task directory {} failed: {}", directory.path(), e.toString());
            return Optional.empty();
        }
    }

    private void keep(EndedTask task) {
        if (kept.add(task)) {
            logs.add(task, policy.logBytes());
            files.add(task, policy.fileBytes());
        }
        if (kept.size() > AgentLimits.ENDED_TASKS_KEPT) {
            drop(kept.iterator().next());
        }
    }

    private void drop(EndedTask task) {
        kept.remove(task);
        logs.remove(task);
        files.remove(task);
        attempt(EndedTask::delete, task);
    }

    private static void attempt(Deletion deletion, EndedTask task) {
        try {
            deletion.apply(task);
        } catch (IOException e) {
            LOG.warn("Cleanup of task directory {} failed: {}", task.directory().path(), e.toString());
        }
    }

    private interface Deletion {
        void apply(EndedTask task) throws IOException;
    }

    /** The tasks that still have one kind of data, oldest first. */
    private static final class Quota {
        private final ToLongFunction<EndedTask> size;
        private final Deletion deletion;
        private final Set<EndedTask> tasks = new LinkedHashSet<>();
        private long bytes;

        Quota(ToLongFunction<EndedTask> size, Deletion deletion) {
            this.size = size;
            this.deletion = deletion;
        }

        void add(EndedTask task, long limit) {
            long more = size.applyAsLong(task);
            if (more > limit) {
                // Deleting the others would not save it.
                attempt(deletion, task);
            } else if (more > 0) {
                tasks.add(task);
                bytes += more;
                shrinkTo(limit);
            }
        }

        void remove(EndedTask task) {
            if (tasks.remove(task)) {
                bytes -= size.applyAsLong(task);
            }
        }

        void shrinkTo(long limit) {
            while (bytes > limit) {
                EndedTask oldest = tasks.iterator().next();
                remove(oldest);
                attempt(deletion, oldest);
            }
        }
    }
}
