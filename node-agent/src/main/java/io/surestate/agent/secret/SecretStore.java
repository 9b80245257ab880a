package io.surestate.agent.secret;

import io.surestate.agent.host.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the secrets of one node's tasks on a tmpfs, where they outlast the agent but never reach a disk. All directories
 * belong to the agent, so no task can redirect a path. Stateless.
 */
public record SecretStore(String nodeId) {
    private static final Logger LOG = LoggerFactory.getLogger(SecretStore.class);
    private static final String ACCOUNT = System.getProperty("user.name");
    private static final Optional<Path> BASE = Stream.of("/run", "/dev/shm")
            .map(Path::of)
            .filter(SecretStore::isWritableTmpfs)
            .findFirst()
            .map(tmpfs -> tmpfs.resolve("surestate-secrets-" + ACCOUNT));

    private static boolean isWritableTmpfs(Path directory) {
        try {
            return Files.isWritable(directory)
                    && Files.getFileStore(directory).type().equals("tmpfs");
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Makes the directory above the secrets of all tasks, for a sandbox to hide; empty if this machine has no tmpfs. */
    public static Optional<Path> base() throws IOException {
        if (BASE.isPresent()) {
            SecretDirectory.make(BASE.get(), "rwx--x--x");
        }
        return BASE;
    }

    /**
     * Makes a task's directory, unless it is there.
     *
     * @param allocationId plain enough to be a directory's name
     */
    public SecretDirectory open(String allocationId) throws IOException {
        Path base = base().orElseThrow(() ->
                new IOException("secrets: no place for them on this node (expected: a tmpfs at /run or /dev/shm)"));
        Path own = base.resolve(directoryName(allocationId));
        if (!isOwn(base)) {
            throw new IOException("secrets: " + base + " belongs to another account (expected: to " + ACCOUNT + ")");
        }
        SecretDirectory.make(own, "rwx--x--x");
        return new SecretDirectory(own);
    }

    /** Anybody may have created it in {@code /dev/shm}. */
    private static boolean isOwn(Path base) throws IOException {
        return Files.isDirectory(base, LinkOption.NOFOLLOW_LINKS)
                && Files.getAttribute(base, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                        .equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
    }

    private String directoryName(String allocationId) {
        return nodeId + "." + allocationId;
    }

    /** Deletes what a task has. */
    public void remove(String allocationId) {
        try {
            if (BASE.isPresent() && isOwn(BASE.get())) {
                DurableFiles.removeTree(BASE.get().resolve(directoryName(allocationId)));
            }
        } catch (IOException e) {
            LOG.warn("Secrets of allocation {} not deleted: {}", allocationId, e.toString());
        }
    }

    /** The ids of the allocations that have a directory. */
    List<String> allocations() {
        String prefix = directoryName("");
        return BASE.map(base -> base.toFile().list()).stream()
                .flatMap(Stream::of)
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .toList();
    }
}
