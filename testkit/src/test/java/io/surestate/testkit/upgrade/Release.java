package io.surestate.testkit.upgrade;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.server.replication.disk.Directories;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Every later version supports the data and calls of these releases. Their programs are built from their commits. */
public enum Release {
    V0_1_0("0.1.0", "210beaf", 1),
    V0_2_0("0.2.0", "010e0aa4", 7),
    V0_3_0("0.3.0", "dce28165", 8),
    V0_4_0("0.4.0", "b5331580", 9),
    V0_5_0("0.5.0", "b87cb98b", 10);

    /** Outside {@code target}, the builds survive a fresh clone. */
    private static final Path BUILDS = Path.of(System.getenv().getOrDefault("SURESTATE_RELEASES", "target/released"))
            .toAbsolutePath();

    private final String version;
    private final String commit;
    private final int featureLevel;

    Release(String version, String commit, int featureLevel) {
        this.version = version;
        this.commit = commit;
        this.featureLevel = featureLevel;
    }

    static Release newest() {
        return values()[values().length - 1];
    }

    static List<Release> older() {
        return List.of(values()).subList(0, values().length - 1);
    }

    boolean hasLevel(int level) {
        return featureLevel >= level;
    }

    /** {@link ReleasedDataWriter} made this archive with the programs of the release. */
    Path data() {
        return Repository.file("testkit/src/test/resources/released/data-" + version + ".tar.gz");
    }

    /** Returns the class path of its programs. */
    public String classPath() throws IOException, InterruptedException {
        return installation().resolve("lib") + "/*";
    }

    /** Returns its installable directory, which is built once and kept. The test is skipped where the commit is not at hand. */
    public synchronized Path installation() throws IOException, InterruptedException {
        Path directory = Files.createDirectories(BUILDS).resolve(commit);
        // Test classes run in several processes, of which one builds. Closing the channel releases the lock.
        try (FileChannel lock = FileChannel.open(BUILDS.resolve(commit + ".lock"), CREATE, WRITE)) {
            lock.lock();
            if (!Files.exists(directory.resolve("built"))) {
                build(directory);
                Files.createFile(directory.resolve("built"));
            }
        }
        return directory.resolve("dist/target/surestate");
    }

    private void build(Path directory) throws IOException, InterruptedException {
        Path repository = Repository.file("");
        assumeTrue(
                run(repository, "git", "cat-file", "-e", commit + "^{commit}") == 0,
                "skipped: the repository has no commit " + commit + " (expected: a full clone with git)");
        Directories.delete(directory);
        Files.createDirectories(directory);
        Path archive = directory.resolve("source.tar");
        require(run(repository, "git", "archive", "--output=" + archive, commit));
        require(run(directory, "tar", "xf", archive.toString()));
        // Error Prone takes most of the build's time, and changes no class file.
        require(run(directory, "sed", "-i", "s/>-Xplugin:ErrorProne[^<]*</>-proc:none</", "pom.xml"));
        require(run(
                directory,
                "mvn",
                "-q",
                "-B",
                "-ntp",
                "-Dmaven.test.skip=true",
                "-Dspotless.check.skip=true",
                "-Denforcer.skip=true",
                "-Dforbiddenapis.skip=true",
                // These make only packages and archives.
                "-Djdeb.skip=true",
                "-Dmaven.antrun.skip=true",
                "-pl",
                "dist",
                "-am",
                "package"));
    }

    private void require(int exitCode) {
        if (exitCode != 0) {
            throw new IllegalStateException("building " + commit + " failed; see the output above");
        }
    }

    private static int run(Path directory, String... command) throws IOException, InterruptedException {
        try {
            return new ProcessBuilder(List.of(command))
                    .directory(directory.toFile())
                    .inheritIO()
                    .start()
                    .waitFor();
        } catch (IOException missing) {
            assumeTrue(false, "skipped: " + missing.getMessage());
            throw missing;
        }
    }

    @Override
    public String toString() {
        return version;
    }
}
