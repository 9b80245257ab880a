package io.surestate.agent.dataset;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.host.ExplainedException;
import io.surestate.agent.host.Futures;
import io.surestate.agent.launch.TaskView;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.Peers;
import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.agent.stage.Release;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.task.DataSets;
import io.surestate.api.v1.CheckpointSource;
import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The stage that holds a task back until its node has copies of its data sets, and keeps those until the task has ended. */
public final class DataSetStage implements TaskStage {
    private static final Logger LOG = LoggerFactory.getLogger(DataSetStage.class);
    private static final String IN_CONTAINER = "/run/surestate/data/";
    private static final long MAINTENANCE_MILLIS = 2_000;

    private final DataSetCache cache;
    private final Views views;
    private final BiFunction<DesiredTask, CheckpointSource, Path> checkpoints;
    private final Executor workers;
    private final Map<String, Need> needs = new ConcurrentHashMap<>();
    private CompletableFuture<Void> maintenance = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> syncing = CompletableFuture.completedFuture(null);
    private long maintenanceMillis;

    /** Finds what a task may read, and may block. */
    public interface Views {
        TaskView of(DesiredTask task) throws IOException;
    }

    /**
     * Holds what one task needs.
     *
     * @param copies has one for each data set, in their order, once the task may read them all
     */
    private record Need(List<String> ids, CompletableFuture<List<Copy>> copies, CompletableFuture<Void> ended) {}

    /**
     * Takes an executor that has a thread for each task that waits.
     *
     * @param checkpoints gives the directory with all checkpoints of an earlier job
     */
    public DataSetStage(
            DataSetCache cache,
            Views views,
            BiFunction<DesiredTask, CheckpointSource, Path> checkpoints,
            Executor workers) {
        this.checkpoints = checkpoints;
        this.cache = cache;
        this.views = views;
        this.workers = workers;
    }

    @Override
    public String name() {
        return "data";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_DATA_SET_FAILED;
    }

    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) {
        for (KnownTask task : launched) {
            if (task.desired().getGroup().getDataSetsCount() > 0) {
                needs.put(task.allocationId(), pinned(task.desired()));
            }
        }
        return List.of();
    }

    private Need pinned(DesiredTask task) {
        List<String> ids = DataSets.idsOf(task);
        ids.forEach(cache::pin);
        return new Need(ids, new CompletableFuture<>(), new CompletableFuture<>());
    }

    /** The first cleaning follows the recovery of all stages, which pin what is in use. A node without copies then does no work here. */
    @Override
    public void poll(long nowMillis) {
        if (nowMillis >= maintenanceMillis && maintenance.isDone()) {
            boolean isFirst = maintenanceMillis == 0;
            maintenanceMillis = nowMillis + MAINTENANCE_MILLIS;
            if (isFirst || !cache.isIdle()) {
                maintenance = CompletableFuture.runAsync(cache::maintain, workers);
                syncing = syncing.isDone() ? CompletableFuture.runAsync(cache::sync, workers) : syncing;
            }
        }
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        List<DataSet> dataSets = task.getGroup().getDataSetsList();
        if (dataSets.isEmpty()) {
            return Preparation.READY;
        }
        Need need = needs.computeIfAbsent(task.getAllocation().getId(), first -> begin(task));
        if (!need.copies().isDone()) {
            return new Preparation.Waiting("the sources of its data sets");
        }
        if (need.copies().isCompletedExceptionally()) {
            return failed(task, "", need.copies());
        }
        List<Copy> copies = Futures.resultNow(need.copies());
        Preparation state = Preparation.READY;
        for (int at = copies.size() - 1; at >= 0; at--) {
            Copy copy = copies.get(at);
            if (!copy.home.isDone()) {
                state = new Preparation.Waiting(copy.describe(dataSets.get(at).getName()));
            } else if (copy.home.isCompletedExceptionally()) {
                return failed(task, prefix(dataSets.get(at)), copy.home);
            }
        }
        return state;
    }

    private static String prefix(DataSet dataSet) {
        return "data set " + dataSet.getName() + ": ";
    }

    private static Preparation failed(DesiredTask task, String prefix, CompletableFuture<?> work) {
        Throwable failure = work.exceptionNow();
        String reason = prefix + ExplainedException.explain(failure);
        LOG.warn("Data set failed: allocation={} {}", task.getAllocation().getId(), reason);
        return new Preparation.Failed(
                TaskStates.cut(reason),
                Optional.of(EndCode.END_CODE_DATA_SET_REFUSED).filter(any -> failure instanceof NoRoomException));
    }

    private Need begin(DesiredTask task) {
        Need need = pinned(task);
        workers.execute(() -> {
            try {
                need.copies().complete(obtain(task, need));
            } catch (IOException | RuntimeException failed) {
                need.copies().completeExceptionally(failed);
            }
        });
        return need;
    }

    /** The sources are checked also if the node has their copies, since the account may have lost its access. The copy of a checkpoint outlasts its step, which a running job soon deletes. */
    private List<Copy> obtain(DesiredTask task, Need need) throws IOException {
        TaskView view = views.of(task);
        List<DataSet> sources = new ArrayList<>();
        for (DataSet dataSet : task.getGroup().getDataSetsList()) {
            if (dataSet.hasSource()) {
                sources.add(dataSet.toBuilder()
                        .setPath(checkpoints
                                .apply(task, dataSet.getSource())
                                .toAbsolutePath()
                                .toString())
                        .setVersion(Long.toString(dataSet.getSource().getStep()))
                        .build());
                continue;
            }
            sources.add(dataSet);
            try {
                cache.check(view, dataSet.getPath(), need.ended());
            } catch (IOException denied) {
                throw new IOException(prefix(dataSet) + denied.getMessage(), denied);
            }
        }
        return cache.obtain(need.ids(), view, sources);
    }

    @Override
    public void prestart(Launch launch) throws IOException {
        List<DataSet> dataSets = launch.task().getGroup().getDataSetsList();
        if (dataSets.isEmpty()) {
            return;
        }
        Need need = Optional.ofNullable(needs.get(launch.allocationId()))
                .orElseThrow(() -> new IOException("the task was stopped"));
        List<Copy> copies = Futures.resultNow(need.copies());
        for (int at = 0; at < copies.size(); at++) {
            launch.addDirectory(
                    DataSets.variable(dataSets.get(at)),
                    StepLinks.within(Futures.resultNow(copies.get(at).home).resolve("data"), dataSets.get(at)),
                    IN_CONTAINER + dataSets.get(at).getName(),
                    true);
        }
    }

    /** A copy holds none of the task's resources, so the final report does not wait for its end. */
    @Override
    public Release release(KnownTask ended, Peers peers) {
        Need need = needs.remove(ended.allocationId());
        if (need != null) {
            workers.execute(() -> {
                need.ended().complete(null);
                need.ids().forEach(cache::release);
            });
        }
        return Release.done(ended);
    }
}
