package io.surestate.agent.storage;

import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.MountCleanup;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * Makes, measures and removes one task's directory on a local disk. The task owns only a subdirectory, so it can neither replace its
 * directory nor change the project by which the agent finds its quota. Every call may block.
 */
record Scratch(LocalDisk disk, String allocationId) {
    private static final Program.Bounds BOUNDS = Program.Bounds.ofSystem(Duration.ofHours(1));
    private static final long MEBIBYTE = 1 << 20;

    /** Returns what a task of this size may use. The excess is for directories and other metadata. */
    static long limitFor(long storageBytes) {
        return (storageBytes + 2 * MEBIBYTE - 1) / MEBIBYTE * MEBIBYTE;
    }

    private Path home() {
        return disk.root().resolve(allocationId);
    }

    Path directory() {
        return home().resolve("data");
    }

    /** Creates the directory empty, and with a quota if the file system has such. */
    void create(long limitBytes, Accounts.Numbers owner) throws IOException {
        remove();
        Files.createDirectory(home());
        TaskDirectory.letPass(home());
        if (disk.quotas().isPresent()) {
            disk.quotas().get().limit(home(), limitBytes);
        }
        Files.createDirectory(
                directory(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.setAttribute(directory(), "unix:gid", owner.gid());
        Files.setAttribute(directory(), "unix:uid", owner.uid());
    }

    /** Returns the bytes that the task has on the disk, or nothing if they could not be measured. */
    OptionalLong usedBytes(long limitBytes) {
        OptionalLong byQuota = disk.quotas()
                .map(quotas -> quotas.usedBytes(home(), limitBytes))
                .orElse(OptionalLong.empty());
        if (byQuota.isPresent()) {
            return byQuota;
        }
        // du also fails if a file vanishes while it runs, but then it prints the sum of the others.
        Program.Result result = new Program("sh", BOUNDS)
                .run(List.of(
                        "-c",
                        "du -sxB1 -- \"$0\" 2>/dev/null; true",
                        directory().toString()));
        String text = result instanceof Program.Output output ? output.text().split("\t", 2)[0] : "";
        return text.matches("[0-9]{1,18}") ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
    }

    /** Returns whether nothing is left of it for certain. A disk that fails does not say so. */
    private boolean isAbsent() {
        return Files.notExists(home(), LinkOption.NOFOLLOW_LINKS);
    }

    void remove() throws IOException {
        if (!isAbsent()) {
            MountCleanup.release(home());
            if (disk.quotas().isPresent()) {
                disk.quotas().get().clear(home());
            }
            DurableFiles.removeByDescriptors(home());
        }
    }
}
