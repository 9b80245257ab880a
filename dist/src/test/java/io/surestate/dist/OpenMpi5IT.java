package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Open MPI 5 of Debian 13 either forms one world of four ranks on two nodes, or fails and says why. One job runs all cases. */
@Tag("packaging")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenMpi5IT {
    private static final String ROOT = "SURESTATE_DEBIAN13";
    private static final String ONE_WORLD = " 0 0/4 1/4 2/4 3/4";
    private static final String ADVICE = "start it with srun --mpi=pmix and with its mpirun on PATH";
    private static final long SECONDS_MAX = 900;

    private Path project;
    private List<String> results;

    @BeforeAll
    void runJob(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        Path apptainer = Path.of(System.getenv().getOrDefault("SURESTATE_FRAMEWORKS", "/nonexistent"), "apptainer");
        Shell shell = new Shell(Map.of("DIRECTORY", directory.toString(), "APPTAINER", apptainer.toString()));
        assumeTrue(System.getenv(ROOT) != null, ROOT + " names no root directory of Debian 13; see CONTRIBUTING.md");
        assumeTrue(
                Files.exists(apptainer.resolve("bin/apptainer")),
                "SURESTATE_FRAMEWORKS has no Apptainer; see .ci/frameworks");
        assumeTrue(shell.run("unshare --net true", 60).exit() == 0, "only root can make the namespaces");

        Shell.Result cluster = shell.run(
                "dist/src/test/resources/open-mpi/cluster \"$" + ROOT
                        + "\" \"$APPTAINER\" \"$PWD/dist/target/surestate\""
                        + " \"$DIRECTORY\" dist/src/test/resources/open-mpi/steps",
                SECONDS_MAX);

        assertThat(cluster.exit())
                .as("%s%nThe logs are in %s.", cluster.output(), directory)
                .isZero();
        project = directory.resolve("site/project");
        results = Files.readAllLines(project.resolve("results"));
        assertThat(results).contains("version 0 v5", "account 0 nobody without-home");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "mpirun", "image", "apptainer", "apptainer-cleanenv"})
    void theRanksFormOneWorld(String name) {
        assertThat(results).contains(name + ONE_WORLD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"abort", "apptainer-abort"})
    void anAbortEndsAllRanksWithItsCode(String name) {
        assertThat(results).contains(name + " 7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bare-image", "apptainer-plain"})
    void ranksWithoutALauncherFailWithAdvice(String name) {
        assertThat(results).anyMatch(line -> line.matches(name + " (1|14)"));
        assertThat(project.resolve(name + ".err")).content().contains(ADVICE);
    }
}
