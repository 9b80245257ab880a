package io.surestate.testkit.cluster;

import static org.awaitility.Awaitility.await;

import io.surestate.api.Tokens;
import io.surestate.api.v1.JobPhase;
import io.surestate.server.ServerMain;
import io.surestate.server.TrainingMain;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.server.replication.disk.Directories;
import io.surestate.tls.TlsFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Archives of what virtual machines found out about the classes of servers, agents and ssctl, which halve what each start costs. Made by a small
 * cluster before the first other one, and only where the programs lie in jars, as the virtual machine wants it. Thread-safe.
 */
final class ClassArchives {
    static final String SSCTL = "io.surestate.cli.SsctlMain";

    private static final Duration SOON = Duration.ofMinutes(10);
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final List<String> JARS = Arrays.stream(CLASS_PATH.split(File.pathSeparator, -1))
            .filter(entry -> entry.endsWith(".jar"))
            .toList();

    private static @Nullable Path archives;
    private static boolean making;

    private ClassArchives() {}

    /** Class path, archive and main class of a program, as arguments of its virtual machine. */
    static synchronized List<String> arguments(String mainClass) {
        if (!inJars("surestate-server") || !inJars("surestate-node-agent")) {
            return withoutArchive(CLASS_PATH, mainClass);
        }
        Path directory = archives == null ? make() : archives;
        Path archive = directory.resolve(mainClass + ".jsa");
        List<String> arguments = new ArrayList<>(List.of("-cp", jars()));
        if (making) {
            arguments.add("-XX:ArchiveClassesAtExit=" + archive);
        } else if (Files.exists(archive)) {
            arguments.add("-XX:SharedArchiveFile=" + archive);
        }
        arguments.add(
                making && mainClass.equals(ServerMain.class.getName()) ? TrainingMain.class.getName() : mainClass);
        return arguments;
    }

    /** Returns once the archives are made. */
    static void prepare() {
        var _ = arguments(ServerMain.class.getName());
    }

    /** Returns the arguments of a program that has no archive. It starts faster if its classes are not verified. */
    static List<String> withoutArchive(String classPath, String mainClass) {
        return List.of(
                "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote", "-cp", classPath, mainClass);
    }

    /** Returns the archive of ssctl, which was made with {@link #jars}. */
    static synchronized Optional<Path> ofSsctl() {
        return inJars("surestate-cli") && inJars("surestate-server") && inJars("surestate-node-agent")
                ? Optional.of((archives == null ? make() : archives).resolve(SSCTL + ".jsa"))
                : Optional.empty();
    }

    static String jars() {
        return String.join(File.pathSeparator, JARS);
    }

    private static boolean inJars(String module) {
        return JARS.stream()
                .anyMatch(jar -> Path.of(jar).getFileName().toString().startsWith(module));
    }

    private static Path make() {
        try {
            String module = System.getProperty("basedir", "");
            Path directory = module.isEmpty() ? ownDirectory() : sharedDirectory(Path.of(module));
            archives = directory;
            Files.createDirectories(directory);
            try (FileChannel lock = FileChannel.open(
                            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock held = lock.lock()) {
                if (held.isValid() && !Files.exists(directory.resolve("made"))) {
                    fill(directory);
                    Files.createFile(directory.resolve("made"));
                }
            }
            return directory;
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    /** For one process; gone with it. */
    private static Path ownDirectory() throws IOException {
        Path directory = Files.createTempDirectory("surestate-archives");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteQuietly(directory)));
        return directory;
    }

    private static void deleteQuietly(Path directory) {
        try {
            Directories.delete(directory);
        } catch (IOException left) {
            // In the system's directory for temporary files.
        }
    }

    /** For all tests of a build, which run in several processes; another when a jar has changed. */
    private static Path sharedDirectory(Path module) throws IOException {
        long key = 0;
        for (String jar : JARS) {
            key = 31 * key
                    + jar.hashCode()
                    + Files.getLastModifiedTime(Path.of(jar)).toMillis();
        }
        return module.resolve("target/class-archives").resolve(Long.toHexString(key));
    }

    private static void fill(Path directory) throws IOException {
        Path first = directory.resolve("first");
        Directories.delete(first);
        Files.createDirectory(first);
        making = true;
        try {
            runCluster(first);
        } finally {
            making = false;
        }
        Directories.delete(first);
    }

    /** Until a job has run; programs that are stopped write their archives. */
    private static void runCluster(Path directory) throws IOException {
        ClusterLayout layout = ClusterLayout.of(directory, 1)
                .withLongLease()
                .secured(AuthConfig.withBootstrapToken(Tokens.generate()));
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.startAgent("n", "0", "64Mi");
            await().atMost(SOON).ignoreExceptions().until(() -> api.readyNodes() == 1);
            api.submit(Api.shellJob("first", 1, "true"));
            await().atMost(SOON)
                    .until(() -> api.job("first").getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_SUCCEEDED);
            runSsctl(layout);
            cluster.stopAgent("n");
            cluster.stopServer(0);
        }
    }

    private static void runSsctl(ClusterLayout layout) throws IOException {
        TlsFiles files = layout.pki().issue("CN=admin,O=admin", TestPki.valid());
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1"));
        command.addAll(arguments(SSCTL));
        command.addAll(List.of(
                "--server=" + layout.endpoint(0),
                "--ca=" + files.ca(),
                "--cert=" + files.cert(),
                "--key=" + files.key(),
                "--timeout=2m"));
        command.addAll(List.of("slurm", "sbatch", "--hold", "--mem=16", "--wrap=true"));
        // A run that fails only leaves a smaller archive.
        new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .onExit()
                .join();
    }
}
