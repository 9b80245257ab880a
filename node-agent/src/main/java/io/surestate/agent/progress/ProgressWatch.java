package io.surestate.agent.progress;

import io.surestate.agent.core.ProgressService;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.host.Futures;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.proc.ProcessId;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.limits.StallLimits;
import io.surestate.api.v1.DiagnosisOrder;
import io.surestate.api.v1.QuietTask;
import io.surestate.api.v1.RankState;
import io.surestate.api.v1.TaskState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Watches the running tasks for progress. {@link #sample} may block and has one thread; the rest belongs to the agent thread.
 * Nothing is stored, so a new agent restarts the clocks.
 */
public final class ProgressWatch implements ProgressService {
    /** Between calls of {@link #sample}. */
    public static final long SAMPLE_MILLIS = 500;

    /** Nothing is reported by an older sample, as when a file system hangs. */
    private static final long SAMPLE_AGE_MILLIS_MAX = 10_000;

    /** The signs that need a scan of all processes or a shared file system are read so often in a timeout. */
    private static final int SCANS_PER_TIMEOUT = 20;

    private static final long SCAN_MILLIS_MIN = 1_000;
    private static final long SCAN_MILLIS_MAX = 5_000;

    /** For a task whose stall is only reported. */
    private static final long RARE_MILLIS = 60_000;

    private static final long ANSWER_MILLIS = 30_000;

    private final DriverSettings settings;
    private final Diagnoser diagnoser;
    private final Predicate<String> waitsForFileSystem;
    private final Map<String, Watched> watched = new HashMap<>();
    private final Map<String, Answer> answers = new HashMap<>();
    private volatile List<KnownTask> running = List.of();
    private volatile Sample newest = new Sample(0, Map.of());
    private long heartbeatMillis;

    private record Sample(long millis, Map<String, TaskProgress> tasks) {}

    private record Answer(long id, long orderedMillis, CompletableFuture<List<RankState>> ranks) {}

    /** The signs of one task, and when they are read next. */
    private static final class Watched {
        private final TaskSigns signs;
        private long nextReadMillis;
        private long nextScanMillis;

        Watched(TaskSigns signs) {
            this.signs = signs;
        }
    }

    /** Takes a test of whether a file system of an allocation hangs. */
    public ProgressWatch(DriverSettings settings, Diagnoser diagnoser, Predicate<String> waitsForFileSystem) {
        this.waitsForFileSystem = waitsForFileSystem;
        this.settings = settings;
        this.diagnoser = diagnoser;
    }

    /** Takes all known tasks, and returns them. */
    public List<KnownTask> follow(List<KnownTask> tasks) {
        running = tasks.stream()
                .filter(task -> task.desired().getStallTimeoutMillis() > 0
                        && task.report().getState() == TaskState.TASK_STATE_RUNNING)
                .toList();
        return tasks;
    }

    /** Looks for progress, at this time of the boot clock. */
    public void sample(long nowMillis) {
        List<KnownTask> tasks = running;
        watched.keySet().retainAll(tasks.stream().map(KnownTask::allocationId).collect(Collectors.toSet()));
        List<KnownTask> toScan = new ArrayList<>();
        for (KnownTask task : tasks) {
            Watched one = watched.computeIfAbsent(
                    task.allocationId(),
                    id -> new Watched(new TaskSigns(settings, directory(task), diagnoser.workers(), task, nowMillis)));
            if (waitsForFileSystem.test(task.allocationId())) {
                one.signs.waitsForFileSystem(nowMillis);
            }
            if (nowMillis >= one.nextReadMillis) {
                one.nextReadMillis = nowMillis + (task.desired().getEndsOnStall() ? 0 : RARE_MILLIS);
                one.signs.readFiles(task, nowMillis);
            }
            if (nowMillis >= one.nextScanMillis
                    && nowMillis - one.signs.progress().lastMillis() >= scanMillis(task)) {
                toScan.add(task);
            }
        }
        Map<String, List<ProcessId>> processes =
                toScan.isEmpty() ? Map.of() : diagnoser.processes().of(toScan);
        toScan.forEach(task -> scan(task, processes.getOrDefault(task.allocationId(), List.of()), nowMillis));
        Map<String, TaskProgress> progress = new HashMap<>();
        watched.forEach((id, one) -> progress.put(id, one.signs.progress()));
        newest = new Sample(nowMillis, progress);
    }

    private static long scanMillis(KnownTask task) {
        return task.desired().getEndsOnStall()
                ? Math.max(
                        SCAN_MILLIS_MIN,
                        Math.min(SCAN_MILLIS_MAX, task.desired().getStallTimeoutMillis() / SCANS_PER_TIMEOUT))
                : RARE_MILLIS;
    }

    private TaskDirectory directory(KnownTask task) {
        return new TaskDirectory(settings.tasksDir().resolve(task.allocationId()));
    }

    private void scan(KnownTask task, List<ProcessId> processes, long nowMillis) {
        Watched one = Objects.requireNonNull(watched.get(task.allocationId()));
        one.nextScanMillis = nowMillis + scanMillis(task);
        one.signs.scan(task, diagnoser.members(processes), nowMillis);
    }

    @Override
    public List<QuietTask> quiet(long nowMillis) {
        heartbeatMillis = nowMillis;
        answers.values()
                .removeIf(answer -> nowMillis - answer.orderedMillis() > ANSWER_MILLIS
                        && answer.ranks().isDone());
        Sample sample = newest;
        List<QuietTask> quiet = new ArrayList<>();
        int room = StallLimits.RANKS_PER_NODE_MAX;
        for (KnownTask task : nowMillis - sample.millis() > SAMPLE_AGE_MILLIS_MAX ? List.<KnownTask>of() : running) {
            TaskProgress progress = sample.tasks().get(task.allocationId());
            if (progress == null
                    || sample.millis() - progress.lastMillis() < task.desired().getStallTimeoutMillis()) {
                continue;
            }
            QuietTask.Builder report = QuietTask.newBuilder()
                    .setAllocationId(task.allocationId())
                    .setQuietMillis(sample.millis() - progress.lastMillis())
                    .setStartedUp(progress.startedUp());
            Answer answer = answers.get(task.allocationId());
            if (answer != null && answer.ranks().isDone()) {
                report.setDiagnosisId(answer.id())
                        .addAllRanks(Futures.resultNow(answer.ranks()).stream()
                                .limit(room)
                                .toList());
                room -= report.getRanksCount();
            }
            quiet.add(report.build());
        }
        return quiet.stream().limit(AgentLimits.LISTED_TASKS_MAX).toList();
    }

    @Override
    public void diagnose(List<DiagnosisOrder> orders) {
        for (DiagnosisOrder order : orders) {
            Answer earlier = answers.get(order.getAllocationId());
            if (earlier == null
                    || (earlier.id() != order.getId() && earlier.ranks().isDone())) {
                running.stream()
                        .filter(task -> task.allocationId().equals(order.getAllocationId()))
                        .forEach(task -> answers.put(
                                task.allocationId(),
                                new Answer(
                                        order.getId(),
                                        heartbeatMillis,
                                        CompletableFuture.supplyAsync(
                                                        () -> diagnoser.diagnose(
                                                                task,
                                                                directory(task).work()),
                                                        diagnoser.workers())
                                                .exceptionally(failure -> List.of()))));
            }
        }
    }
}
