package io.surestate.agent.dataset;

import io.surestate.agent.cache.DiskCache;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows one run of a set-up command, which writes to its entry of the cache in place, so that the result has one path for good. The
 * entry counts only once the task has marked it as done and the agent has seen that. Thread-safe; every call may block.
 */
final class SetupBuild {
    private static final Logger LOG = LoggerFactory.getLogger(SetupBuild.class);
    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    /** A directory with very many files is read during at most a tenth of the time. */
    private static final long PAUSE_FACTOR = 9;

    /** Completes when the result is there, or the task has ended without one. */
    final CompletableFuture<Void> over = new CompletableFuture<>();

    private final DataSetCache cache;
    private final String name;
    private final Path home;
    private final TaskDirectory task;
    private long measureNanos = System.nanoTime() + PAUSE_NANOS_MIN;

    SetupBuild(DataSetCache cache, String name, TaskDirectory task) {
        this.cache = cache;
        this.name = name;
        this.home = cache.settings().directory().resolve(name);
        this.task = task;
    }

    /** Returns whether the cache has the whole result. The entry must be pinned. */
    static boolean isComplete(DiskCache disk, String name) {
        return disk.find(name)
                .filter(home -> !Files.exists(home.resolve(DiskCache.UNFINISHED)) && Files.exists(mark(home)))
                .isPresent();
    }

    /** The name is that of the entry, since a command may copy the result of another one. */
    private static Path mark(Path home) {
        return home.resolve("data/.surestate-" + home.getFileName());
    }

    /** Returns whether the entry is being written by this task, as an earlier agent has recorded. */
    boolean isUnderWay() throws IOException {
        Path unfinished = home.resolve(DiskCache.UNFINISHED);
        return Files.exists(unfinished) && Files.readString(unfinished).equals(task.id());
    }

    /** Makes the empty entry in place of whatever an earlier run has left. */
    synchronized void begin() throws IOException {
        DiskCache disk = cache.usableDisk();
        var _ = disk.discard(name, _ -> false);
        var _ = disk.add(name, fresh -> {
            Files.writeString(fresh.resolve(DiskCache.UNFINISHED), task.id());
            Files.writeString(fresh.resolve("source"), "set-up command of allocation " + task.id() + "\n");
            Files.setPosixFilePermissions(
                    Files.createDirectory(fresh.resolve("data")), PosixFilePermissions.fromString("rwx------"));
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rwx--x--x"));
        });
        var _ = cache.makeRoom();
    }

    /** Gives the directory to the task's account, and makes the task run the command. */
    synchronized void addTo(Launch launch) throws IOException {
        if (over.isDone()) {
            throw new IOException("the task was stopped");
        }
        Accounts.Numbers owner = Accounts.Numbers.of(launch.workDirectory());
        Files.setAttribute(home.resolve("data"), "unix:uid", owner.uid());
        Files.setAttribute(home.resolve("data"), "unix:gid", owner.gid());
        String command = launch.task().getGroup().getSetup().getCommand();
        launch.addPrologue(script(ShellWords.quote(command), mark(home).getFileName()));
    }

    /** The result is closed to other accounts, and to its own account's later mistakes. */
    private static String script(String command, Path mark) {
        return """
                exec >&2
                echo "surestate: running the set-up command, whose result this node keeps"
                /bin/sh -ec %s || { echo "surestate: the set-up command failed with exit code $?"; exit 1; }
                PATH=/usr/bin:/bin:$PATH
                cd "$SURESTATE_SETUP_DIR" && chmod -R a-w . && chmod 700 . && : >%s && chmod 500 .
                """.formatted(command, mark);
    }

    /** Keeps a result that is done. Otherwise it makes room from time to time, or has the task killed if there is none. */
    synchronized void check() throws IOException {
        long began = System.nanoTime();
        if (over.isDone() || keepIfDone() || began - measureNanos < 0) {
            return;
        }
        DiskCache.remeasure(home);
        if (!cache.makeRoom() && Files.isDirectory(task.path()) && !keepIfDone()) {
            task.mark(task.setupExceededMark());
        }
        measureNanos = System.nanoTime() + Math.max(PAUSE_NANOS_MIN, PAUSE_FACTOR * (System.nanoTime() - began));
    }

    /** A power cut may have left the mark without the files, and the entry is then not found. */
    private boolean keepIfDone() throws IOException {
        if (!Files.exists(mark(home), LinkOption.NOFOLLOW_LINKS)
                || cache.usableDisk().find(name).isEmpty()) {
            return false;
        }
        DiskCache.remeasure(home);
        Files.deleteIfExists(home.resolve(DiskCache.UNFINISHED));
        LOG.info("Set-up result kept: {} bytes={}", name, DiskCache.size(home).bytes());
        over.complete(null);
        var _ = cache.makeRoom();
        return true;
    }

    /** Keeps or deletes the entry, once nothing of the task runs. */
    synchronized void end() {
        try {
            if (!over.isDone() && !keepIfDone()) {
                var _ = cache.usableDisk().discard(name, _ -> false);
            }
        } catch (IOException failed) {
            LOG.warn("Set-up result {} neither kept nor deleted: {}", name, failed.toString());
        } finally {
            over.complete(null);
        }
    }
}
