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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes, measures and removes one task's directory on a local disk. The task owns only a subdirectory, so it can neither replace its
 * directory nor change the project by which the agent finds its quota. Every call may block.
 */
record Scratch(LocalDisk disk, String allocationId, Path home, Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(Scratch.class);
    private static final Pattern PADDED = Pattern.compile("(?=.{16}-.{6}$)0*(\\p{XDigit}+-)0*(\\p{XDigit}+)");
    private static final Program.Bounds BOUNDS = Program.Bounds.ofSystem(Duration.ofHours(1));
    private static final long MEBIBYTE = 1 << 20;

    /** Returns what a task of this size may use. The excess is for directories and other metadata. */
    static long limitFor(long storageBytes) {
        return (storageBytes + 2 * MEBIBYTE - 1) / MEBIBYTE * MEBIBYTE;
    }

    /** Programs make sockets in it, whose paths have at most 107 bytes, so its name is the id without leading zeros. */
    static Scratch of(LocalDisk disk, String allocationId) {
        Matcher padded = PADDED.matcher(allocationId);
        Path home = disk.root().resolve(padded.matches() ? padded.group(1) + padded.group(2) : allocationId);
        return new Scratch(disk, allocationId, home, home.resolve("d"));
    }

    /** Returns the directory that an agent of 0.8.0 has made below this root. */
    static Scratch former(LocalDisk disk, Path root, String allocationId) {
        Path home = root.resolve(allocationId);
        return new Scratch(disk, allocationId, home, home.resolve("data"));
    }

    /** Creates the directory empty, and with a quota if the file system has such. */
    void create(long limitBytes, Accounts.Numbers owner) throws IOException {
        remove();
        Files.createDirectory(home());
        TaskDirectory.letPass(home());
        if (disk.quotas().isPresent()) {
            try {
                disk.quotas().get().limit(home(), limitBytes);
            } catch (IOException failed) {
                LOG.warn(
                        "Storage of allocation {} has no quota, and is only measured: {}",
                        allocationId,
                        failed.getMessage());
            }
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
