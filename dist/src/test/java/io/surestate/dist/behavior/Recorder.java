package io.surestate.dist.behavior;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the cases on an installation. The results and logs stay in {@code dist/target/behavior}. */
final class Recorder {
    /** Each of these releases has a directory with the cases that it was the first to support. The oldest comes first. */
    static final List<String> RELEASES = List.of("0.4.0", "0.5.0", "0.6.0", "0.7.0");

    private static final Path SOURCE =
            Path.of(System.getProperty("surestate.source", "..")).toAbsolutePath();
    static final Path CASES = SOURCE.resolve("dist/src/test/resources/behavior");
    private static final int NO_COMMIT = 3;
    private static final long MINUTES_MAX = 40;

    private Recorder() {}

    /** Runs the cases of a release on a cluster that this build has taken over from it. */
    static Recording ofThisBuild(String previous) throws IOException, InterruptedException {
        return record(
                "build-from-" + previous,
                SOURCE.resolve("dist/target/surestate").toString(),
                previous);
    }

    static Recording ofRelease(String version) throws IOException, InterruptedException {
        return record(version, installation(version), version);
    }

    private static String installation(String version) throws IOException, InterruptedException {
        Process build = new ProcessBuilder(SOURCE.resolve(".ci/release").toString(), version)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String directory = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assumeTrue(build.waitFor() != NO_COMMIT, "skipped: the repository lacks the commit of " + version);
        assertThat(build.exitValue()).as("the build of " + version).isZero();
        return directory;
    }

    private static Recording record(String name, String installation, String previous)
            throws IOException, InterruptedException {
        Path results =
                Files.createDirectories(SOURCE.resolve("dist/target/behavior").resolve(name));
        for (Path old : files(results)) {
            Files.delete(old);
        }
        List<String> command = new ArrayList<>(List.of(
                "env",
                "--default-signal",
                CASES.resolve("record").toString(),
                results.toString(),
                installation,
                installation(RELEASES.get(0)),
                installation(previous)));
        for (String release : RELEASES.subList(0, RELEASES.indexOf(previous) + 1)) {
            files(CASES.resolve(release)).forEach(file -> command.add(file.toString()));
        }
        Path log = results.resolve("record.log");
        Process script = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean ended = script.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
            assertThat(ended && script.exitValue() == 0)
                    .as("the cases ran to their end on %s:%n%s", name, Files.readString(log))
                    .isTrue();
        } finally {
            script.destroyForcibly();
        }
        return Recording.read(results);
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
