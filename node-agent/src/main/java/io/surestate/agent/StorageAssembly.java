package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.cache.DiskCache;
import io.surestate.agent.dataset.DataSetCache;
import io.surestate.agent.dataset.DataSetStage;
import io.surestate.agent.dataset.SetupStage;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.Spawner;
import io.surestate.agent.launch.TaskView;
import io.surestate.agent.stage.TaskStage;
import io.surestate.agent.staging.Staging;
import io.surestate.agent.storage.DiskDirectory;
import io.surestate.agent.storage.DiskSizes;
import io.surestate.agent.storage.LocalDisk;
import io.surestate.agent.storage.ProjectQuotas;
import io.surestate.agent.storage.StorageStage;
import io.surestate.api.v1.DataSetRoom;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the local disks of a node and its cache of data sets. A disk that cannot be used is left out, and becomes a condition. */
final class StorageAssembly {
    private static final String CONDITION = "storage";
    private static final Logger LOG = LoggerFactory.getLogger(StorageAssembly.class);
    private static final Duration ROOM_PATIENCE = Duration.ofSeconds(5);

    private final AgentContext agent;
    private final StorageConfig config;
    private final List<String> problems = new ArrayList<>();
    private final Optional<DiskDirectory> namedCache;

    /** Is a directory on the file system of the cache, or empty if the named one cannot be used. */
    private final Optional<Path> cacheDisk;

    private final DataSetCache cache;
    private final List<LocalDisk> disks;
    private final Optional<StorageStage> stage;

    StorageAssembly(AgentContext agent) throws IOException {
        this.agent = agent;
        this.config = set(agent.config().storage());
        Path launcher = agent.data("lib").resolve(Spawner.LAUNCHER).toAbsolutePath();
        this.namedCache = set(config.dataSetDir()).isEmpty()
                ? Optional.empty()
                : own(
                        set(config.dataSetDir()),
                        "surestate-datasets-" + agent.config().nodeName());
        Path dataDir = agent.dataDir().path().toRealPath();
        this.cacheDisk =
                set(config.dataSetDir()).isEmpty() ? Optional.of(dataDir) : namedCache.map(DiskDirectory::path);
        this.cache = new DataSetCache(
                new DataSetCache.Settings(
                        namedCache.map(DiskDirectory::path).orElse(dataDir.resolve("datasets")),
                        cacheBytes(),
                        launcher,
                        dataDir,
                        ROOM_PATIENCE,
                        this::requireCacheDisk),
                agent.threads().commands());
        this.disks = openDisks();
        this.stage = Optional.of(new StorageStage(
                        disks, agent.dataDir().tasks(), agent.threads().commands()))
                .filter(any -> !set(config.disks()).isEmpty());
    }

    /** Several agents of one machine may name the same path. */
    private Optional<DiskDirectory> own(String parent, String name) {
        try {
            return Optional.of(
                    DiskDirectory.create(Path.of(parent), name, agent.dataDir().path()));
        } catch (IOException failed) {
            leaveOut(String.valueOf(failed.getMessage()));
            return Optional.empty();
        }
    }

    private void leaveOut(String reason) {
        LOG.error("Disk not used: {}", reason);
        problems.add(reason);
    }

    private long cacheBytes() {
        return cacheDisk
                .map(disk -> StorageConfig.bytes("dataSetCacheSize", config.dataSetCacheSize())
                        .orElse((disk.toFile().getTotalSpace() / 2) >> 20 << 20))
                .orElse(0L);
    }

    private List<LocalDisk> openDisks() throws IOException {
        Map<String, DiskDirectory> roots = new TreeMap<>();
        Map<Path, String> names = new HashMap<>();
        List<DiskSizes.Request> requests = new ArrayList<>();
        for (StorageConfig.Disk disk : set(config.disks())) {
            Optional<DiskDirectory> root =
                    own(set(disk.path()), LocalDisk.rootName(set(agent.config().nodeName())));
            Optional<String> same = root.map(own -> names.putIfAbsent(own.path(), set(disk.name())));
            if (same.isPresent()) {
                leaveOut(disk.path() + " is the disk " + same.get() + " (expected: each directory once)");
            } else if (root.isPresent()) {
                roots.put(set(disk.name()), root.get());
                requests.add(new DiskSizes.Request(
                        set(disk.name()),
                        DiskDirectory.fileSystemOf(root.get().path()),
                        usableBytes(root.get().path()),
                        hasCache(root.get().path()) ? cacheBytes() : 0,
                        StorageConfig.bytes("disks.size", disk.size())));
            }
        }
        Map<String, Long> sizes = DiskSizes.of(requests);
        List<LocalDisk> opened = new ArrayList<>();
        for (Map.Entry<String, DiskDirectory> root : roots.entrySet()) {
            DiskDirectory directory = root.getValue();
            opened.add(new LocalDisk(
                    root.getKey(),
                    directory,
                    directory.sibling("surestate-tasks-" + agent.config().nodeName()),
                    ProjectQuotas.of(root.getKey(), directory.path()),
                    set(sizes.get(root.getKey()))));
        }
        return opened;
    }

    /** The size does not depend on what is stored now, so that it is the same after each restart. */
    private static long usableBytes(Path root) {
        long total = root.toFile().getTotalSpace();
        // ext4 keeps a twentieth for root.
        return total - Math.max(total / 20, DiskCache.reserveBytes(total));
    }

    private boolean hasCache(Path root) throws IOException {
        return cacheDisk.isPresent()
                && DiskDirectory.fileSystemOf(cacheDisk.get()).equals(DiskDirectory.fileSystemOf(root));
    }

    /** Returns the machine with the named disks in place of its block devices, if there are any. */
    NodeSpec withDisks(NodeSpec machine) {
        return stage.isEmpty()
                ? machine
                : machine.toBuilder()
                        .clearStorage()
                        .addAllStorage(disks.stream().map(LocalDisk::offer).toList())
                        .build();
    }

    /** Returns the directories outside {@code dataDir} of which a task may see only its own part. */
    List<Path> hidden() {
        return Stream.concat(
                        directories().map(DiskDirectory::path),
                        disks.stream().flatMap(disk -> disk.formerRoot().stream()))
                .toList();
    }

    private Stream<DiskDirectory> directories() {
        return Stream.concat(disks.stream().map(LocalDisk::directory), namedCache.stream());
    }

    private void requireCacheDisk() throws IOException {
        if (cacheDisk.isEmpty()) {
            throw new IOException("no disk for data sets: " + problems.get(0));
        }
        if (namedCache.isPresent()) {
            namedCache.get().restore();
        }
    }

    List<TaskStage> stages(DriverSettings settings, Staging staging) {
        DataSetStage.Views views = task -> TaskView.of(settings, task);
        Executor workers = agent.threads().commands();
        return Stream.concat(
                        Stream.of(
                                new DataSetStage(cache, views, settings::jobCheckpoints, workers),
                                new SetupStage(cache, views, staging::filesOf, settings.tasksDir(), workers)),
                        stage.stream())
                .toList();
    }

    void watchCondition(MonitoringAssembly node) {
        if (!config.equals(StorageConfig.DEFAULT)) {
            node.watch(CONDITION, this::problem);
        }
    }

    private String problem() {
        return Stream.of(
                        stage.map(StorageStage::problem).stream(),
                        directories().map(DiskDirectory::problem),
                        problems.stream())
                .flatMap(reasons -> reasons)
                .filter(reason -> !reason.isEmpty())
                .collect(Collectors.joining("; "));
    }

    long usedBytes(String allocationId) {
        return stage.map(own -> own.usedBytes(allocationId)).orElse(0L);
    }

    void evictDataSets() {
        cache.maintain();
    }

    DataSetRoom dataSetRoom() {
        return cache.room();
    }

    List<String> dataSets() {
        return cache.ids();
    }
}
