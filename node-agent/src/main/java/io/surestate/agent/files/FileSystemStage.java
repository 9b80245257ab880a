package io.surestate.agent.files;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.stage.Peers;
import io.surestate.agent.stage.Preparation;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.agent.stage.Release;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** Holds a task back until the shared file systems that it names have answered, so that an outage costs it no attempt. */
public final class FileSystemStage implements TaskStage {
    private final SharedFileSystems shares;
    private final Executor lookups;
    private final Map<String, List<Path>> paths = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Map<Path, CompletableFuture<Void>>>> probes = new HashMap<>();
    private volatile boolean nodeHasShares = true;

    /** Takes an executor for reading the mount table, and links on the node's own disks. */
    public FileSystemStage(SharedFileSystems shares, Executor lookups) {
        this.shares = shares;
        this.lookups = lookups;
    }

    @Override
    public String name() {
        return "filesystem";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_LAUNCH_FAILED;
    }

    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) {
        launched.forEach(task -> paths.put(task.allocationId(), shares.pathsOf(task.desired())));
        return List.of();
    }

    @Override
    public Preparation prepare(DesiredTask task) {
        String id = task.getAllocation().getId();
        paths.computeIfAbsent(id, first -> shares.pathsOf(task));
        if (!nodeHasShares) {
            return Preparation.READY;
        }
        var found = probes.computeIfAbsent(id, first -> probe(shares.neededToStart(task)));
        if (!found.isDone()) {
            return new Preparation.Waiting("its file systems");
        }
        return found.getNow(Map.of()).entrySet().stream()
                .filter(probe -> !probe.getValue().isDone())
                .findFirst()
                .<Preparation>map(probe -> new Preparation.Waiting("the file system of " + probe.getKey()))
                .orElse(Preparation.READY);
    }

    private CompletableFuture<Map<Path, CompletableFuture<Void>>> probe(List<Path> named) {
        if (named.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return CompletableFuture.supplyAsync(() -> shares.probe(named, MountTable.read()), lookups)
                .exceptionally(unknown -> Map.of());
    }

    @Override
    public Release release(KnownTask ended, Peers peers) {
        paths.remove(ended.allocationId());
        probes.remove(ended.allocationId());
        return Release.done(ended);
    }

    /** Returns whether a file system that the task names is not answering. Any thread may call this. */
    public boolean hangsFor(String allocationId) {
        return shares.isSlow(paths.getOrDefault(allocationId, List.of()));
    }

    /** Probes the file systems of all tasks, and returns the reason of each condition by its name. A polling thread calls this. */
    public Map<String, String> conditions() {
        MountTable mounts = MountTable.read();
        nodeHasShares = mounts.hasShares();
        return shares.conditions(paths.values().stream().flatMap(List::stream).collect(Collectors.toSet()), mounts);
    }
}
