package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.access.RealSlurm;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the jobs of {@code slurm-cases} under an ordinary account on real Slurm and on Surestate. */
@Tag("slurm")
class SlurmComparisonTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    @Test
    void scriptsSeeWhatTheySeeUnderSlurm() throws Exception {
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        List<String> expected;
        try (RealSlurm slurm = new RealSlurm(
                Files.createDirectory(root.resolve("real")),
                "EnforcePartLimits=ALL\nPartitionName=all Nodes=ALL Default=YES\n",
                "")) {
            Path project = project("on-slurm");
            slurm.succeed("cd '%s'; setpriv --reuid=nobody --regid=nogroup --clear-groups bash cases >printed 2>errors"
                    .formatted(project));
            expected = Files.readAllLines(project.resolve("printed"));
        }
        assertThat(expected).contains("signal 1", ".4|cancelled|CANCELLED", "invalid partition specified: absent");

        try (SlurmSite site = new SlurmSite(root)) {
            site.startNodes(2);
            // The jobs of bob run as nobody.
            assertThat(site.run(project("on-surestate"), "bob bash cases 2>errors"))
                    .containsExactlyElementsOf(expected);
        }
    }

    private Path project(String name) throws IOException {
        Path project = Files.createDirectory(root.resolve(name));
        Files.setPosixFilePermissions(project, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.copy(Repository.file("testkit/src/test/workflows/slurm-cases"), project.resolve("cases"));
        return project;
    }
}
