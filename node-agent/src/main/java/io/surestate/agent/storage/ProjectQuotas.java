package io.surestate.agent.storage;

import io.surestate.agent.host.Tools;
import io.surestate.daemon.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds directories to a size by the project quotas of XFS or ext4. Both give a limit as the size of such a directory's file system
 * only while they enforce it, by which this class sees whether it holds. Source: xfs_quota(8). Every call may block.
 */
public record ProjectQuotas(Path mountPoint) {
    private static final Logger LOG = LoggerFactory.getLogger(ProjectQuotas.class);
    private static final Program.Bounds BOUNDS = Program.Bounds.ofSystem(Duration.ofMinutes(1));

    /** The operator's own projects have lower ids. */
    private static final long FIRST_PROJECT = 1L << 30;

    private static final long PROBE_BYTES = 1 << 20;

    /** Returns the quotas of the file system of the agent's directory if one holds there on trial, and logs the outcome. */
    public static Optional<ProjectQuotas> of(String disk, Path directory) {
        try {
            ProjectQuotas quotas = tried(directory);
            LOG.info(
                    "Disk {} at {} has project quotas{}",
                    disk,
                    directory,
                    Files.getFileStore(directory).type().equals("xfs") ? "" : ", which do not hold for root");
            return Optional.of(quotas);
        } catch (IOException unusable) {
            LOG.info("Disk {} at {} has no quotas: {}", disk, directory, unusable.getMessage());
            return Optional.empty();
        }
    }

    private static ProjectQuotas tried(Path directory) throws IOException {
        if (!(new Program("findmnt", BOUNDS)
                                .run(List.of("-nfO", "prjquota", "-o", "TARGET", "-T", directory.toString()))
                        instanceof Program.Output found)
                || found.text().isBlank()) {
            throw new IOException("it is not mounted with prjquota");
        }
        if (!Tools.find().privileged()) {
            throw new IOException("the agent is not root");
        }
        ProjectQuotas quotas = new ProjectQuotas(Path.of(found.text().strip()));
        Path probe = Files.createTempDirectory(directory, "probe.");
        try {
            quotas.limit(probe, PROBE_BYTES);
        } finally {
            quotas.clear(probe);
            Files.delete(probe);
        }
        return quotas;
    }

    /**
     * Gives an empty directory a project of its own. XFS refuses {@code chattr +P} up to Linux 5.10.
     *
     * @throws IOException if the quota does not hold
     */
    void limit(Path directory, long bytes) throws IOException {
        String project = projectOf(directory);
        // xfs_quota splits its commands at blanks, so they name no path. It also exits with 0 after some failures.
        List<Program.Result> results = List.of(
                new Program("xfs_quota", BOUNDS)
                        .runThrough(
                                List.of("env", "--chdir", directory.toString()),
                                List.of("-x", "-f", "-c", "project -s -p . " + project, mountPoint.toString())),
                setLimit(project, bytes));
        if (directory.toFile().getTotalSpace() != bytes) {
            throw new IOException(
                    results.getFirst() instanceof Program.Missing
                            ? "xfs_quota is missing (expected: xfsprogs)"
                            : "the limit has no effect: " + results);
        }
    }

    /**
     * Returns nothing unless the directory has a quota of this size, whose free space tells its use. That is not so at the limit,
     * beyond which root writes on ext4, nor if the disk has no more room, which newer kernels then give instead.
     */
    OptionalLong usedBytes(Path directory, long limitBytes) {
        File limited = directory.toFile();
        long free = limited.getFreeSpace();
        return limited.getTotalSpace() == limitBytes
                        && free > 0
                        && free < mountPoint.toFile().getFreeSpace()
                ? OptionalLong.of(limitBytes - free)
                : OptionalLong.empty();
    }

    void clear(Path directory) throws IOException {
        var _ = setLimit(projectOf(directory), 0);
    }

    private Program.Result setLimit(String project, long bytes) {
        return new Program("xfs_quota", BOUNDS)
                .run(List.of(
                        "-x", "-f", "-c", "limit -p bhard=" + (bytes >> 10) + "k " + project, mountPoint.toString()));
    }

    /** The number of the inode is hashed, because on XFS many differ only in their high bits. */
    private static String projectOf(Path directory) throws IOException {
        long inode = (Long) Files.getAttribute(directory, "unix:ino");
        return Long.toString(FIRST_PROJECT + ((inode * 0x9E3779B97F4A7C15L) >>> 34));
    }
}
