package io.surestate.agent.dataset;

import io.surestate.agent.cache.DiskCache;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.files.HeldFiles;
import io.surestate.agent.host.ExplainedException;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.launch.TaskView;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.Peers;
import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.agent.stage.Release;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.task.TaskPaths;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stage that gives a task the result of its set-up command from the cache of data sets. If the node has none, the first task runs
 * the command itself before its program, and thus with its own account, limits and log. The others wait, and one takes over if it fails.
 */
public final class SetupStage implements TaskStage {
    private static final Logger LOG = LoggerFactory.getLogger(SetupStage.class);
    private static final String IN_CONTAINER = "/run/surestate/setup";

    private final DataSetCache cache;
    private final DataSetStage.Views views;
    private final Function<DesiredTask, Path> staged;
    private final Path tasksDir;
    private final Executor workers;

    /** Holds the tasks by their allocations. */
    private final Map<String, Need> needs = new ConcurrentHashMap<>();

    /** Holds the runs of commands by the names of their entries. One that is over may still be here. */
    private final Map<String, SetupBuild> builds = new ConcurrentHashMap<>();

    /** Names a pinned entry, with the run that fills it if that is the task's own. */
    private record Entry(String name, Optional<SetupBuild> build) {}

    private static final class Need {
        final CompletableFuture<Entry> entry = new CompletableFuture<>();
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> check = CompletableFuture.completedFuture(null);
        volatile String awaited = "the files of its set-up command";
    }

    /**
     * Takes an executor that has a thread for each task that waits.
     *
     * @param staged gives the directory that has a task's upload before its start
     */
    public SetupStage(
            DataSetCache cache,
            DataSetStage.Views views,
            Function<DesiredTask, Path> staged,
            Path tasksDir,
            Executor workers) {
        this.cache = cache;
        this.views = views;
        this.staged = staged;
        this.tasksDir = tasksDir;
        this.workers = workers;
    }

    @Override
    public String name() {
        return "setup";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_DATA_SET_FAILED;
    }

    /** Pins the entries of the tasks that run. */
    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) throws IOException {
        for (KnownTask task : launched) {
            String name = task.desired().getSetupEntry();
            if (!name.isEmpty()) {
                cache.pin(DataSetCache.idOf(name));
                SetupBuild build = newBuild(name, task.desired());
                Optional<SetupBuild> own = build.isUnderWay() ? Optional.of(build) : Optional.empty();
                own.ifPresent(_ -> builds.put(name, build));
                needs.computeIfAbsent(task.allocationId(), _ -> new Need())
                        .entry
                        .complete(new Entry(name, own));
            }
        }
        return List.of();
    }

    private SetupBuild newBuild(String name, DesiredTask task) {
        return new SetupBuild(
                cache,
                name,
                new TaskDirectory(tasksDir.resolve(task.getAllocation().getId())));
    }

    @Override
    public void poll(long nowMillis) {
        builds.values().removeIf(build -> build.over.isDone());
        if (builds.isEmpty()) {
            return;
        }
        for (Need need : needs.values()) {
            if (need.check.isDone() && need.entry.state() == Future.State.SUCCESS) {
                need.entry
                        .resultNow()
                        .build()
                        .filter(build -> !build.over.isDone())
                        .ifPresent(build -> need.check = CompletableFuture.runAsync(() -> check(build), workers));
            }
        }
    }

    private static void check(SetupBuild build) {
        try {
            build.check();
        } catch (IOException failed) {
            LOG.debug("Set-up result not checked: {}", failed.toString());
        }
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        if (!task.getGroup().hasSetup()) {
            return Preparation.READY;
        }
        Need need = needs.computeIfAbsent(task.getAllocation().getId(), _ -> begin(task));
        if (!need.entry.isDone()) {
            return new Preparation.Waiting(need.awaited);
        }
        return need.entry.isCompletedExceptionally()
                ? new Preparation.Failed(
                        TaskStates.cut("setup: " + ExplainedException.explain(need.entry.exceptionNow())))
                : Preparation.READY;
    }

    private Need begin(DesiredTask task) {
        Need need = new Need();
        workers.execute(() -> {
            try {
                need.entry.complete(obtain(task, need));
            } catch (IOException | RuntimeException failed) {
                need.entry.completeExceptionally(failed);
            }
        });
        return need;
    }

    /** The files are read again after each wait, since a task that takes over would install from what they have then. */
    private Entry obtain(DesiredTask task, Need need) throws IOException {
        TaskView view = views.of(task);
        while (!need.ended.isDone()) {
            String id;
            try (HeldFiles files = new HeldFiles(cache.settings().launcher(), view.account())) {
                var _ = need.ended.thenRun(files::kill);
                id = new SetupKey(task, staged.apply(task), view, files).id();
            }
            Optional<Entry> entry = Optional.empty();
            cache.pin(id);
            try {
                entry = claim(DataSetCache.nameOf(id, view), task, need);
            } finally {
                if (entry.isEmpty()) {
                    cache.release(id);
                }
            }
            if (entry.isPresent()) {
                return entry.get();
            }
        }
        throw new IOException("the task was stopped");
    }

    /** Finds the result or begins it. If another task is making it, this waits for that and returns nothing. */
    private Optional<Entry> claim(String name, DesiredTask task, Need need) throws IOException {
        DiskCache disk = cache.usableDisk();
        if (SetupBuild.isComplete(disk, name)) {
            return Optional.of(new Entry(name, Optional.empty()));
        }
        SetupBuild own = newBuild(name, task);
        SetupBuild first = builds.merge(name, own, (other, _) -> other.over.isDone() ? own : other);
        if (!first.equals(own)) {
            need.awaited = "the same set-up command in another task";
            var _ = CompletableFuture.anyOf(first.over, need.ended).join();
            return Optional.empty();
        }
        boolean begun = false;
        try {
            // Another run may have ended since the first look.
            if (!SetupBuild.isComplete(disk, name)) {
                own.begin();
                begun = true;
            }
            return Optional.of(new Entry(name, begun ? Optional.of(own) : Optional.empty()));
        } finally {
            if (!begun) {
                own.over.complete(null);
            }
        }
    }

    private Optional<Entry> entryOf(DesiredTask task) {
        return Optional.ofNullable(needs.get(task.getAllocation().getId())).map(need -> need.entry.resultNow());
    }

    /** The task's journal then names its entry. */
    @Override
    public DesiredTask contribute(DesiredTask task) {
        return entryOf(task)
                .map(entry -> task.toBuilder().setSetupEntry(entry.name()).build())
                .orElse(task);
    }

    @Override
    public void prestart(Launch launch) throws IOException {
        if (!launch.task().getGroup().hasSetup()) {
            return;
        }
        Entry entry = entryOf(launch.task()).orElseThrow(() -> new IOException("the task was stopped"));
        launch.addDirectory(
                TaskPaths.SETUP_VARIABLE,
                cache.settings().directory().resolve(entry.name()).resolve("data"),
                IN_CONTAINER,
                entry.build().isEmpty());
        if (entry.build().isPresent()) {
            entry.build().get().addTo(launch);
        }
    }

    /** A result holds none of the task's resources, so the final report does not wait for this. */
    @Override
    public Release release(KnownTask ended, Peers peers) {
        Need need = needs.remove(ended.allocationId());
        if (need != null) {
            workers.execute(() -> need.ended.complete(null));
            var _ = need.entry.thenAcceptAsync(
                    entry -> {
                        entry.build().ifPresent(SetupBuild::end);
                        cache.release(DataSetCache.idOf(entry.name()));
                    },
                    workers);
        }
        return Release.done(ended);
    }
}
