package io.surestate.agent.retention;

import io.surestate.agent.launch.RetentionPolicy;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.api.v1.DeletedData;
import io.surestate.api.v1.DeletionCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the logs and files of ended tasks. It reads them from the disk when it needs them, so their number has no limit. One thread at a
 * time may sweep, retire and expire, and any thread may call the rest.
 */
public final class TaskRetention {
    private static final Logger LOG = LoggerFactory.getLogger(TaskRetention.class);

    /** A task may stay longer than the policy says by one part in this many, so that the directories are seldom read. */
    private static final int LATENESS_DIVISOR = 100;

    private static final int LISTED_PER_TENANT_MAX = 1_000;

    private final Path tasksDir;
    private final RetentionPolicy policy;
    private final Deletions deletions;
    private Instant due = Instant.MIN;
    private boolean mayExceedSizes = true;

    public TaskRetention(Path tasksDir, RetentionPolicy policy) {
        this.tasksDir = tasksDir;
        this.policy = policy;
        this.deletions = new Deletions(tasksDir.resolveSibling("deletions"));
    }

    public Deletions deletions() {
        return deletions;
    }

    /** From here on no later agent takes the task for a live one. */
    public void forget(TaskDirectory directory) throws IOException {
        if (Files.exists(directory.journal())) {
            Files.move(directory.journal(), directory.endedMark(), StandardCopyOption.ATOMIC_MOVE);
        } else if (Files.exists(directory.path())) {
            directory.mark(directory.endedMark());
        }
    }

    /** Cleans up after a forgotten task. */
    public void retire(TaskDirectory directory) {
        attempt(EndedTask::cleanUp, directory);
        mayExceedSizes = true;
    }

    /** Finishes the cleanups that an earlier agent began. */
    public void sweep() {
        visit(EndedTask::cleanUp);
    }

    /** Applies the age limit, and the sizes if the operator has set any. */
    public void expire(Instant now) {
        if (!now.isBefore(due)) {
            Instant oldest = now.minus(policy.age());
            AtomicLong oldestKeptMillis = new AtomicLong(now.toEpochMilli());
            visitEnded(task -> {
                if (task.ended().isBefore(oldest)) {
                    deleteOld(task);
                } else {
                    oldestKeptMillis.accumulateAndGet(task.ended().toEpochMilli(), Math::min);
                }
            });
            due = Instant.ofEpochMilli(oldestKeptMillis.get())
                    .plus(policy.age())
                    .plus(policy.age().dividedBy(LATENESS_DIVISOR));
        }
        if (mayExceedSizes) {
            mayExceedSizes = shrink(Holding.Kind.FILES, policy.fileBytes(), now);
            mayExceedSizes |= shrink(Holding.Kind.LOGS, policy.logBytes(), now);
        }
    }

    private void deleteOld(EndedTask task) throws IOException {
        boolean hadLogs = task.logs(Unit.BYTES) > 0;
        task.delete();
        if (task.fileBytes() > 0) {
            deletions.add(task.directory().id(), DeletedData.DELETED_DATA_FILES, DeletionCause.DELETION_CAUSE_AGE);
        }
        if (hadLogs) {
            deletions.add(task.directory().id(), DeletedData.DELETED_DATA_LOGS, DeletionCause.DELETION_CAUSE_AGE);
        }
    }

    /** Returns whether it deleted anything. */
    private boolean shrink(Holding.Kind kind, long bytesMax, Instant now) {
        if (bytesMax == Long.MAX_VALUE) {
            return false;
        }
        List<Holding> holdings = holdings(Unit.BYTES, now, holding -> holding.kind() == kind);
        List<Holding> chosen =
                EvictionOrder.fromTheLargest(EvictionOrder.sum(holdings, Holding::amount) - bytesMax, 0, holdings);
        chosen.forEach(holding -> delete(holding, DeletionCause.DELETION_CAUSE_SIZE));
        return !chosen.isEmpty();
    }

    /** Returns some of the files and logs. Of each tenant it lists those that would go first, and sums the others up. What has ended since {@code now} counts as growing. */
    List<Holding> holdings(Unit unit, Instant now, Predicate<Holding> wanted) {
        Map<String, Queue<Holding>> listed = new HashMap<>();
        Map<String, Long> unlisted = new HashMap<>();
        visitEnded(task -> {
            Queue<Holding> own = listed.computeIfAbsent(
                    task.tenant(), first -> new PriorityQueue<>(Comparator.comparingDouble(Holding::weight)));
            long age = Duration.between(task.ended(), now).toMillis();
            for (Holding.Kind kind : List.of(Holding.Kind.FILES, Holding.Kind.LOGS)) {
                long amount = kind == Holding.Kind.FILES ? task.files(unit) : task.logs(unit);
                Holding holding =
                        new Holding(task.directory().id(), task.tenant(), kind, amount, age <= 0 ? amount : 0, age);
                if (amount > 0 && wanted.test(holding) && own.add(holding) && own.size() > LISTED_PER_TENANT_MAX) {
                    unlisted.merge(task.tenant(), own.remove().amount(), Long::sum);
                }
            }
        });
        List<Holding> all = new ArrayList<>();
        listed.values().forEach(all::addAll);
        unlisted.forEach((tenant, amount) -> all.add(new Holding("", tenant, Holding.Kind.UNLISTED, amount, 0, 0)));
        return all;
    }

    /** Deletes the files or the logs of a task that has ended, and tells its job. */
    void delete(Holding holding, DeletionCause cause) {
        boolean files = holding.kind() == Holding.Kind.FILES;
        TaskDirectory directory = new TaskDirectory(tasksDir.resolve(holding.id()));
        attempt(files ? EndedTask::deleteFiles : EndedTask::deleteLogs, directory);
        deletions.add(directory.id(), files ? DeletedData.DELETED_DATA_FILES : DeletedData.DELETED_DATA_LOGS, cause);
    }

    private void visitEnded(Action<EndedTask> action) {
        visit(directory -> {
            for (EndedTask task : EndedTask.read(directory).stream().toList()) {
                action.apply(task);
            }
        });
    }

    private void visit(Action<TaskDirectory> action) {
        try {
            TaskDirectory.visit(tasksDir, directory -> attempt(action, directory));
        } catch (IOException e) {
            LOG.warn("Cleanup of {} failed: {}", tasksDir, e.toString());
        }
    }

    private static void attempt(Action<TaskDirectory> action, TaskDirectory directory) {
        try {
            action.apply(directory);
        } catch (IOException e) {
            LOG.warn("Cleanup of task directory {} failed: {}", directory.path(), e.toString());
        }
    }

    private interface Action<T> {
        void apply(T target) throws IOException;
    }
}
