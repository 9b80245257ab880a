package io.surestate.agent.staging;

import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.DurableFiles;
import io.surestate.api.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of a task that has not started, where only the agent can reach them. It lies among the tasks' directories,
 * so that its files can be renamed into them.
 */
record StagingDirectory(Path path) {
    /** The agent's own files in a task's directory. */
    private static final String RESERVED = ".surestate";

    static StagingDirectory of(Path tasksDir, String allocationId) {
        return new StagingDirectory(parent(tasksDir).resolve(allocationId));
    }

    static Path parent(Path tasksDir) {
        return tasksDir.resolve(".staging");
    }

    void create() throws IOException {
        DurableFiles.removeTree(path);
        Files.createDirectories(
                files(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    Path files() {
        return path.resolve("files");
    }

    /** Creates directories below {@link #files}. An earlier archive may have put a link in the way. */
    Path directory(String relative) throws IOException {
        Path at = files();
        for (Path name : Path.of(relative)) {
            at = at.resolve(name).normalize();
            if (!at.startsWith(files())
                    || (Files.exists(at, LinkOption.NOFOLLOW_LINKS)
                            && !Files.isDirectory(at, LinkOption.NOFOLLOW_LINKS))) {
                throw new IOException(Names.message("path", relative, "a directory, not a file or link of the upload"));
            }
            Files.createDirectories(at);
        }
        return at;
    }

    /**
     * Gives the files to the owner of a task's directory, and then moves them there. That account can already write to
     * it, so nothing below it is touched.
     */
    void moveInto(Path work) throws IOException {
        Accounts.Numbers owner = Accounts.Numbers.of(work);
        List<Path> all;
        try (Stream<Path> walk = Files.walk(files())) {
            all = walk.toList();
        }
        for (Path file : all) {
            Files.setAttribute(file, "unix:uid", owner.uid(), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(file, "unix:gid", owner.gid(), LinkOption.NOFOLLOW_LINKS);
        }
        for (Path entry : all) {
            if (files().equals(entry.getParent())
                    && !String.valueOf(entry.getFileName()).startsWith(RESERVED)) {
                Files.move(entry, work.resolve(entry.getFileName()), StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }
}
