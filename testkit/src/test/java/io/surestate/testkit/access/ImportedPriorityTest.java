package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ImportedPriorityTest {
    @TempDir
    private Path site;

    @Test
    void anImportLimitsPrioritiesAndKeepsTheOtherSettings(@TempDir Path own) throws IOException {
        try (SecuredCluster cluster = new SecuredCluster(own)) {
            Files.writeString(site.resolve("slurm.conf"), "PartitionName=batch Nodes=ALL Default=YES\n");
            admin(cluster, "import slurm --conf @/slurm.conf --into @/site");
            String lease = admin(cluster, "get settings -o yaml")
                    .lines()
                    .filter(line -> line.contains("lease:"))
                    .findFirst()
                    .orElseThrow();

            admin(cluster, "apply -f @/site");
            assertThat(admin(cluster, "get settings -o yaml")).contains(lease, "maxPriority: 0");

            Files.writeString(
                    site.resolve("own.yaml"),
                    "settings: {repairPercent: 37, tenantLimits: {maxPendingJobs: 41, maxPriority: 5}}");
            admin(cluster, "apply -f @/own.yaml");
            assertThat(admin(cluster, "diff -f @/site")).contains("maxPriority").doesNotContain("repairPercent");
            admin(cluster, "apply -f @/site");
            assertThat(admin(cluster, "get settings -o yaml"))
                    .contains("repairPercent: 37", "maxPendingJobs: 41", "maxPriority: 0");
            admin(cluster, "diff --exit-code -f @/site");
        }
    }

    private String admin(SecuredCluster cluster, String line) {
        SecuredCluster.Result result = cluster.ssctl(cluster.bootstrapToken, line.replace("@", site.toString()));
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out();
    }
}
