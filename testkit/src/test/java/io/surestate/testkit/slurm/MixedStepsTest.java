package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.upgrade.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** During a rolling upgrade, {@code srun} and the agents of a job may each be of the last release or of this version. */
@Tag("upgrades")
class MixedStepsTest {
    @Test
    void aJobStartsStepsBeforeAndAfterItsAgentIsUpgraded(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root)
            throws Exception {
        String released = Release.V0_4_0.classPath();
        Path project = Files.createDirectory(root.resolve("project"));
        Files.writeString(project.resolve("job.sh"), """
                #!/bin/bash -e
                #SBATCH -N2 -o job.out -t 5
                steps() {
                  echo $1 | srun -l cat | sort | xargs
                  echo $1 | '%s/bin/java' -XX:TieredStopAtLevel=1 -cp "$PWD/lib/*" io.surestate.cli.SsctlMain slurm srun -l cat | sort | xargs
                  srun -N1 -n1 sh -c 'exit 3' 2>/dev/null || echo $?
                }
                steps before
                touch waiting
                until [ -e upgraded ]; do sleep 0.1; done
                steps after
                """.formatted(System.getProperty("java.home")));
        try (SlurmSite site = new SlurmSite(root)) {
            site.useRelease("n1", released);
            site.startNodes(2);
            site.run(project, """
                    mkdir lib; cp %s lib
                    sbatch -Q job.sh
                    until [ -e waiting ]; do [ -n "$(squeue -h)" ]; done
                    """.formatted(released));

            site.upgradeAgent("n1");

            assertThat(site.run(project, """
                    touch upgraded
                    until [ -z "$(squeue -h)" ]; do sleep 0.1; done
                    cat job.out
                    """))
                    .containsExactly(
                            "0: before 1: before",
                            "0: before 1: before",
                            "3",
                            "0: after 1: after",
                            "0: after 1: after",
                            "3");
        }
    }
}
