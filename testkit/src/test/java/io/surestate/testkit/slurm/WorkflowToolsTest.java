package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.cluster.Frameworks;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Unmodified programs that drive Slurm. Each runs its example from {@code src/test/workflows}, which prints its result. */
@Tag("workflows")
class WorkflowToolsTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path root;

    private static SlurmSite site;

    @BeforeAll
    static void start() throws IOException {
        site = new SlurmSite(root);
        site.startNode();
    }

    @AfterAll
    static void end() {
        if (site != null) {
            site.close();
        }
    }

    private static List<String> run(String example, String script) throws Exception {
        Path project = Files.createTempDirectory(root, example);
        Files.copy(Repository.file("testkit/src/test/workflows/" + example), project.resolve(example));
        return site.run(project, "trap 'scancel --me' EXIT\n" + script);
    }

    /** The examples square 3 and 4 in jobs. */
    private static void assertPythonExample(String tool) throws Exception {
        String example = "with_" + tool + ".py";

        assertThat(run(example, "PATH='%s':$PATH\npython %s".formatted(Frameworks.bin("workflows"), example)))
                .contains("squares: [9, 16]");
    }

    @Test
    void daskJobqueueStartsWorkers() throws Exception {
        assertPythonExample("dask");
    }

    @Test
    void parslStartsABlock() throws Exception {
        assertPythonExample("parsl");
    }

    @Test
    void pysqaSubmitsListsAndDeletes() throws Exception {
        assertPythonExample("pysqa");
    }

    @Test
    void submititResumesFromItsCheckpointAtTheTimeLimit() throws Exception {
        assertPythonExample("submitit");
    }

    @Test
    void executorlibRunsJobsAndSteps() throws Exception {
        assertPythonExample("executorlib");
    }

    @Test
    void ipyparallelStartsAndSignalsEngines() throws Exception {
        assertPythonExample("ipyparallel");
    }

    @Test
    void snakemakeRunsRulesAsJobs() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/snakemake")), "snakemake is missing: run .ci/packages all");

        assertThat(
                        run(
                                "Snakefile",
                                "snakemake --slurm --jobs 2 --default-resources slurm_account=research mem_mb=1000 >&2; cat squares"))
                .containsExactly("9", "16");
    }

    @Test
    void nextflowRunsProcessesAsJobs() throws Exception {
        assertThat(run("main.nf", """
                export NXF_OFFLINE=true NXF_DISABLE_CHECK_LATEST=true NXF_HOME=$PWD/home
                '%s' -XX:TieredStopAtLevel=1 $(printf -- '--add-opens=java.base/%%s=ALL-UNNAMED ' java.lang java.io java.nio java.net java.util sun.nio.fs) \\
                  -cp '%s/*' nextflow.cli.Launcher run main.nf -ansi-log false -process.executor=slurm
                """.formatted(
                                Frameworks.bin("java21").resolve("java"),
                                Frameworks.bin("nextflow").resolveSibling("lib"))))
                .contains("squares: [9, 16]");
    }
}
