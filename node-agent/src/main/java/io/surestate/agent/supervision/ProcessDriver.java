package io.surestate.agent.supervision;

import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.agent.checkpoint.CheckpointDirectory;
import io.surestate.agent.checkpoint.CheckpointPreflight;
import io.surestate.agent.checkpoint.CheckpointWatch;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskDriver;
import io.surestate.agent.host.AccountLookups;
import io.surestate.agent.host.Scripts;
import io.surestate.agent.host.TaskDeniedException;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.LauncherScripts;
import io.surestate.agent.launch.Spawner;
import io.surestate.agent.launch.TaskAccount;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.launch.TaskStart;
import io.surestate.agent.oci.ImageException;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.agent.stage.Prestart;
import io.surestate.agent.stage.StageException;
import io.surestate.agent.step.StepRuntime;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.SecretValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs tasks as processes of this machine. Only the agent thread calls it. */
public final class ProcessDriver implements TaskDriver, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessDriver.class);

    private static final long QUEUED_BYTES_MAX = 4L * AgentLimits.LAUNCH_BYTES_MAX;

    private final DriverSettings settings;
    private final ProcessTable table;
    private final ProcessScans scans;
    private final Workers workers;
    private final TaskRetention retention;
    private final Spawner spawner;
    private final TaskStart starts;
    private final AccountLookups<TaskAccount> accounts;
    private final TreeMap<String, ProcessTask> tasks = new TreeMap<>();
    /** Holds the tasks that a worker is preparing and that are not forgotten. */
    private final Set<String> preparing = ConcurrentHashMap.newKeySet();

    private final AtomicLong queuedBytes = new AtomicLong();
    private final UnaryOperator<List<KnownTask>> measured;
    private long nowMillis;

    /**
     * These threads do what may take long, so that the agent thread does not block.
     *
     * @param files launches tasks and looks at checkpoints, both on file systems that may hang
     * @param images launches tasks with an image, which may have to be unpacked first
     * @param housekeeping removes the directories of forgotten tasks
     * @param lookups asks the name service, on a thread for each account
     */
    public record Workers(Executor files, Executor images, Executor housekeeping, Executor lookups) {}

    /**
     * Recovers the tasks of the previous agent process.
     *
     * @param workers do what may take long
     */
    public ProcessDriver(DriverSettings settings, ProcessScans scans, Workers workers) {
        this(settings, scans, workers, UnaryOperator.identity(), Prestart.of(List.of()));
    }

    /** Recovers the tasks likewise, and takes a meter that adds their usage to them, and the prestart steps of their stages. */
    public ProcessDriver(
            DriverSettings settings,
            ProcessScans scans,
            Workers workers,
            UnaryOperator<List<KnownTask>> measured,
            Prestart prestart) {
        this.measured = measured;
        this.settings = settings;
        this.scans = scans;
        this.table = scans.table();
        this.workers = workers;
        Path mpiLauncher;
        try {
            Path script = LauncherScripts.install(settings.scriptsDir());
            mpiLauncher = Scripts.install(Spawner.class, "surestate-mpi-launch", settings.scriptsDir());
            Scripts.makeExecutable(mpiLauncher);
            Scripts.makeExecutable(Scripts.install(Spawner.class, "surestate-mpirun", settings.scriptsDir()));
            Scripts.makeExecutable(Scripts.install(Spawner.class, "surestate-forward", settings.scriptsDir()));
            StepRuntime.install(settings.scriptsDir());
            spawner = new Spawner(script, settings.tasksDir().toAbsolutePath());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.starts = new TaskStart(settings, prestart, spawner, mpiLauncher);
        this.accounts = new AccountLookups<>(task -> TaskAccount.lookUp(settings, task), workers.lookups());
        this.retention = new TaskRetention(settings.tasksDir(), settings.retention());
        for (ProcessTask task : new Recovery(settings, table, workers.files()).recover()) {
            tasks.put(task.directory().id(), task);
        }
        Set<String> known = Set.copyOf(tasks.keySet());
        workers.housekeeping().execute(() -> {
            settings.isolation().sweep(known);
            retention.sweep();
        });
    }

    @Override
    public void start(DesiredTask task) {
        String id = task.getAllocation().getId();
        if (tasks.containsKey(id)) {
            return;
        }
        if (!TaskDirectory.isId(id)) {
            LOG.error("Task start refused: invalid allocation id \"{}\"", id);
            return;
        }
        TaskDirectory directory = new TaskDirectory(settings.tasksDir().resolve(id));
        Optional<CheckpointDirectory> checkpoints = settings.checkpoints(task);
        ProcessTask fresh = new ProcessTask(
                directory,
                task,
                settings.token(task),
                settings.isolation().group(id),
                checkpoints.map(found -> new CheckpointWatch(found, workers.files())),
                ProcessTask.Origin.journalled(directory, settings.incarnation(), settings.stopGrace()));
        tasks.put(id, fresh);
        if (!task.getStartError().isEmpty()) {
            fresh.launchFailed(task.getStartError(), task.getStartErrorCode());
            return;
        }
        try {
            starts.check(task);
        } catch (IllegalArgumentException e) {
            fresh.fail(EndCode.END_CODE_LAUNCH_FAILED, "cannot be started: " + e.getMessage());
            return;
        }
        Executor worker = task.getGroup().getImage().isEmpty() ? workers.files() : workers.images();
        int bytes = task.getGroup().getSerializedSize()
                + task.getSecretsList().stream()
                        .mapToInt(SecretValues::getSerializedSize)
                        .sum();
        queuedBytes.addAndGet(bytes);
        preparing.add(id);
        var unused = accounts.of(task)
                .whenCompleteAsync(
                        (account, failure) -> {
                            try {
                                if (failure instanceof Exception lookup) {
                                    fresh.launchFailed(explain(lookup), codeOf(lookup));
                                    return;
                                }
                                if (checkpoints.isPresent()) {
                                    CheckpointPreflight.check(
                                            task,
                                            checkpoints.get(),
                                            settings.checkpointRoot(task),
                                            settings.tasksDir().resolve(".."));
                                }
                                starts.launch(task, account, directory, checkpoints);
                                fresh.prepared();
                            } catch (StageException e) {
                                fresh.launchFailed(explain(e.failure()), e.code());
                            } catch (IOException | RuntimeException e) {
                                fresh.launchFailed(explain(e), codeOf(e));
                            } finally {
                                queuedBytes.addAndGet(-bytes);
                                if (!preparing.remove(id)) {
                                    // Its cgroup may have been created after its cleanup.
                                    cleanUp(id);
                                }
                            }
                        },
                        worker);
    }

    @Override
    public boolean acceptsStarts() {
        return queuedBytes.get() < QUEUED_BYTES_MAX;
    }

    private static EndCode codeOf(Exception e) {
        if (e instanceof TaskDeniedException) {
            return EndCode.END_CODE_DENIED;
        }
        return e instanceof ImageException ? EndCode.END_CODE_IMAGE_FAILED : EndCode.END_CODE_LAUNCH_FAILED;
    }

    /** Returns the exception's message, preceded by its class unless the message is written for users. */
    private static String explain(Exception e) {
        boolean plain =
                e instanceof ImageException || e instanceof TaskDeniedException || e.getClass() == IOException.class;
        return plain && e.getMessage() != null ? e.getMessage() : e.toString();
    }

    @Override
    public long graceMillis(DesiredTask task) {
        return settings.stopGrace().millisFor(task);
    }

    @Override
    public void stop(String allocationId, long graceMillis) {
        attempt(allocationId, task -> task.stop(nowMillis, graceMillis));
    }

    @Override
    public void update(DesiredTask task) {
        attempt(task.getAllocation().getId(), known -> known.update(task));
    }

    @Override
    public void retire(String allocationId, long graceMillis) {
        attempt(allocationId, task -> task.retire(nowMillis, graceMillis));
    }

    @Override
    public void fence(String allocationId) {
        attempt(allocationId, task -> task.fence(nowMillis));
    }

    @Override
    public void forget(String allocationId) {
        ProcessTask task = tasks.get(allocationId);
        if (task == null || !task.ended()) {
            return;
        }
        try {
            retention.forget(task.directory());
            tasks.remove(allocationId);
            preparing.remove(allocationId);
            spawner.forget(allocationId);
            workers.housekeeping().execute(() -> {
                cleanUp(allocationId);
                retention.retire(task.directory());
            });
        } catch (IOException e) {
            LOG.warn("Cleanup of allocation {} failed: {}", allocationId, e.toString());
        }
    }

    /** Deletes the logs and files that have become too old. The housekeeping thread calls this. */
    public void expire(Instant now) {
        retention.expire(now);
    }

    private void cleanUp(String allocationId) {
        try {
            if (settings.containers().isPresent()) {
                settings.containers().get().forget(allocationId);
            }
        } catch (IOException e) {
            LOG.warn("Container of allocation {} not deleted: {}", allocationId, e.toString());
        }
        settings.isolation().group(allocationId).ifPresent(ControlGroup::remove);
    }

    @Override
    public void poll(long nowMillis) {
        this.nowMillis = nowMillis;
        if (spawner.isLost()) {
            workers.files().execute(spawner::revive);
        }
        tasks.keySet().forEach(id -> attempt(id, task -> task.poll(nowMillis, scans)));
    }

    /** Refuses further starts. Running tasks go on. */
    @Override
    public void close() {
        spawner.close();
        settings.isolation().close();
    }

    @Override
    public List<KnownTask> tasks() {
        return measured.apply(tasks.values().stream().map(ProcessTask::known).toList());
    }

    private interface Step {
        void take(ProcessTask task) throws IOException;
    }

    private void attempt(String allocationId, Step step) {
        ProcessTask task = tasks.get(allocationId);
        if (task == null) {
            return;
        }
        try {
            step.take(task);
        } catch (IOException e) {
            LOG.warn("I/O error for allocation {}: {}", allocationId, e.toString());
        }
    }
}
