package io.surestate.agent.storage;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.PrestartStage;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.api.Names;
import io.surestate.api.task.TaskPaths;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.StorageShare;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stage that gives a task a directory on the disk that it was charged for. The servers free the space on the final report, so the
 * release lasts until the directory is gone. Each removal has a thread of its own.
 */
public final class StorageStage extends PrestartStage {
    private static final Logger LOG = LoggerFactory.getLogger(StorageStage.class);
    private static final String IN_CONTAINER = "/run/surestate/storage";

    private final List<LocalDisk> disks;
    private final StorageMeter meter;

    /** Holds, by allocation, the directories that were there at the start, since those of 0.8.0 have other paths. */
    private final Map<String, Scratch> recovered = new ConcurrentHashMap<>();

    /** Holds, by allocation, why its directory could not be removed. */
    private final ConcurrentNavigableMap<String, String> failures = new ConcurrentSkipListMap<>();

    /** Takes an executor that has a thread for each measurement and removal. */
    public StorageStage(List<LocalDisk> disks, Path tasksDir, Executor workers) {
        super(workers);
        this.disks = List.copyOf(disks);
        this.meter = new StorageMeter(tasksDir, workers);
    }

    @Override
    public String name() {
        return "storage";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_STORAGE_FAILED;
    }

    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) {
        for (LocalDisk disk : disks) {
            recover(launched, disk.root(), id -> Scratch.of(disk, id));
            disk.formerRoot().ifPresent(root -> recover(launched, root, id -> Scratch.former(disk, root, id)));
        }
        return List.of();
    }

    private void recover(List<KnownTask> launched, Path root, Function<String, Scratch> scratchOf) {
        Map<Path, KnownTask> known = launched.stream()
                .collect(Collectors.toMap(
                        task -> scratchOf.apply(task.allocationId()).home(), task -> task));
        for (File entry : Objects.requireNonNullElse(root.toFile().listFiles(), new File[0])) {
            KnownTask task = known.get(entry.toPath());
            if (task == null) {
                discard(entry, scratchOf.apply("trash." + UUID.randomUUID()));
            } else {
                Scratch scratch = scratchOf.apply(task.allocationId());
                recovered.put(task.allocationId(), scratch);
                track(task.allocationId());
                share(task.desired())
                        .filter(any -> !task.ended())
                        .ifPresent(held -> meter.watch(scratch, Scratch.limitFor(held.getBytes())));
            }
        }
    }

    /** The directory first gets another name, because its task may still be started. */
    private void discard(File entry, Scratch trash) {
        if (entry.renameTo(trash.home().toFile())) {
            recovered.put(trash.allocationId(), trash);
            tearDownOrphan(trash.allocationId());
        }
    }

    private static Optional<StorageShare> share(DesiredTask task) {
        return task.getAllocation().getClaim().getStorageList().stream().findFirst();
    }

    @Override
    protected boolean appliesTo(DesiredTask task) {
        return share(task).isPresent()
                && TaskDirectory.isId(task.getAllocation().getId());
    }

    @Override
    protected void setUp(Launch launch) throws IOException {
        StorageShare held = share(launch.task()).orElseThrow();
        LocalDisk disk = disks.stream()
                .filter(one -> one.name().equals(held.getStorage()))
                .findFirst()
                .orElseThrow(() -> new IOException(Names.message(
                        "storage", held.getStorage(), "a usable one of storage.disks of this node's agent")));
        disk.directory().restore();
        Scratch scratch = Scratch.of(disk, launch.allocationId());
        long limitBytes = Scratch.limitFor(held.getBytes());
        scratch.create(limitBytes, Accounts.Numbers.of(launch.workDirectory()));
        meter.watch(scratch, limitBytes);
        launch.addDirectory(TaskPaths.STORAGE_VARIABLE, scratch.directory(), IN_CONTAINER, false);
    }

    @Override
    public void poll(long nowMillis) {
        meter.poll(nowMillis);
    }

    /** Returns the last measurement of a task's directory, or 0 if there is none. Any thread may call this. */
    public long usedBytes(String allocationId) {
        return meter.usedBytes(allocationId);
    }

    @Override
    protected boolean tearDown(String allocationId) {
        meter.forget(allocationId);
        try {
            for (LocalDisk disk : disks) {
                Scratch.of(disk, allocationId).remove();
            }
            Scratch found = recovered.get(allocationId);
            if (found != null) {
                found.remove();
                recovered.remove(allocationId);
            }
            failures.remove(allocationId);
            return true;
        } catch (IOException failed) {
            String reason = String.valueOf(failed.getMessage());
            if (!reason.equals(failures.put(allocationId, reason))) {
                LOG.warn("Storage of allocation {} not removed, retrying: {}", allocationId, reason);
            }
            return false;
        }
    }

    /** Describes a removal that fails, or returns an empty text. Any thread may call this. */
    public String problem() {
        return Optional.ofNullable(failures.firstEntry())
                .map(first ->
                        "the directory of allocation " + first.getKey() + " cannot be removed: " + first.getValue())
                .orElse("");
    }
}
