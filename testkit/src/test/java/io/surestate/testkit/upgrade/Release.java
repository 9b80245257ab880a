package io.surestate.testkit.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Every later version opens the data of these releases. {@code .ci/release} builds the programs of the newest. */
public enum Release {
    V0_1_0("0.1.0", 1),
    V0_2_0("0.2.0", 7),
    V0_3_0("0.3.0", 8),
    V0_4_0("0.4.0", 9),
    V0_5_0("0.5.0", 10),
    V0_6_0("0.6.0", 11),
    V0_7_0("0.7.0", 12),
    V0_8_0("0.8.0", 13);

    /** {@code .ci/release} exits with this code if the repository lacks the commit. */
    private static final int NO_COMMIT = 3;

    private final String version;
    private final int featureLevel;

    Release(String version, int featureLevel) {
        this.version = version;
        this.featureLevel = featureLevel;
    }

    public static Release newest() {
        return values()[values().length - 1];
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
    Path installation() throws IOException, InterruptedException {
        Process build = new ProcessBuilder(Repository.file(".ci/release").toString(), version)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String directory = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assumeTrue(build.waitFor() != NO_COMMIT, "skipped: the repository lacks the commit of " + version);
        assertThat(build.exitValue()).as("the build of " + version).isZero();
        return Path.of(directory);
    }

    @Override
    public String toString() {
        return version;
    }
}
