package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.upgrade.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** During a rolling upgrade, {@code srun} and the agents of a job may each be of the last release or of this version. */
@Tag("upgrades")
class MixedStepsTest {

    /** Each step takes a whole node, and fails if another has it. The agent restarts while the released srun waits. */
    @Test
    void aReleasedSrunSharesAJobWithThisOne(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root) throws Exception {
        String ssctl = Release.newest().classPath().replace("lib/*", "bin/ssctl");
        Path project = Files.createDirectory(root.resolve("project"));
        Files.writeString(project.resolve("step"), """
                echo ${SURESTATE_STEP##*.} >$1; exec 9>$SURESTATE_NODE; flock -n 9 || exit
                until test -e $2; do sleep 0.1; done
                echo $1 $SURESTATE_NODE
                """);
        Files.writeString(project.resolve("job.sh"), """
                #!/bin/bash -e
                #SBATCH -N2 --ntasks-per-node=2 --mem=1G -o job.out -e errors.out -t 5
                await() { until "$@"; do sleep 0.1; done; }
                set -o pipefail; released=$1; old() { $released slurm srun "$@"; }
                srun -n2 -c2 sh -c 'exit 3' || echo $?
                old -n2 -c2 sh step a . | sort
                old -N1 -n1 -c2 sh step b first & b=$!; await test -e b
                srun -N1 -n1 -c2 sh step c .
                srun -N1 -n1 -c2 -w n1 sh step d second 2>d.err & await grep -q waiting d.err
                touch first; wait $b; await test -e d; touch second; wait
                srun -N1 -n1 -c2 sh step e third & await test -e e
                old -N1 -n1 -c2 sh step f .
                old -N1 -n1 -c2 -w n1 sh step g . 2>g.err & await grep -q waiting g.err
                touch ready; wait
                """);

        try (SlurmSite site = new SlurmSite(root)) {
            site.startNodes(2);
            site.run(
                    project,
                    "sbatch -Q job.sh " + ssctl + "; until [ -e ready ]; do [ -n \"$(squeue -h)\" ]; sleep 1; done");
            site.upgradeAgent("n1");
            List<String> printed =
                    site.run(project, "touch third; until [ -z \"$(squeue -h)\" ]; do sleep 0.1; done; cat job.out");

            assertThat(printed).containsExactly("3", "a n1", "a n2", "c n2", "b n1", "d n1", "f n2", "e n1", "g n1");
            assertThat(site.run(project, "cat [a-g] | xargs")).containsExactly("1 2 3 4 5 6 7");
        }
    }

    /** The job's first node has the released agent, whose runtime the job keeps, and the second has this one. */
    @Test
    void aJobUnderTheReleasedAgentBehavesAsInSlurmBeforeAndAfterTheUpgrade(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root) throws Exception {
        Path project = Files.createDirectory(root.resolve("project"));
        Files.writeString(project.resolve("job.sh"), """
                #!/bin/bash -e
                #SBATCH -N2 -o job.out -e errors.out -t 5
                echo ${SLURM_RESTART_COUNT-unset}
                echo '* echo %t' >programs
                steps() {
                  echo $1 | srun -l cat | sort | xargs
                  srun --multi-prog programs | sort | xargs
                  srun -u sh -c 'test -t 1 && echo terminal' | xargs
                  srun sh -c 'kill -SEGV $$' 2>&1 | grep -c 'Segmentation fault'
                  srun -n1 -r1 --overlap env -u SURESTATE_STEP srun -n1 echo from n2
                }
                steps before
                touch ready; until [ -e upgraded ]; do sleep 0.1; done
                steps after
                """);
        try (SlurmSite site = new SlurmSite(root)) {
            site.useRelease("n1", Release.newest().classPath());
            site.startNodes(2);
            site.run(project, "sbatch -Q job.sh; until [ -e ready ]; do [ -n \"$(squeue -h)\" ]; sleep 1; done");
            site.upgradeAgent("n1");

            assertThat(site.run(
                            project, "touch upgraded; until [ -z \"$(squeue -h)\" ]; do sleep 0.1; done; cat job.out"))
                    .containsExactly(
                            "unset",
                            "0: before 1: before",
                            "0 1",
                            "terminal terminal",
                            "2",
                            "from n2",
                            "0: after 1: after",
                            "0 1",
                            "terminal terminal",
                            "2",
                            "from n2");
        }
    }

    /** The job keeps the programs of the released agent when that is upgraded. */
    @Test
    void theRanksOfOldAndNewAgentsFindTheSameStep(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root)
            throws Exception {
        Path project = Files.createDirectory(root.resolve("project"));
        Files.writeString(project.resolve("job.sh"), """
                #!/bin/bash -e
                #SBATCH -N2 -o job.out -e errors.out -t 4
                show() { env | grep -E '^(SURESTATE_STEP=|SLURM_ENCODED)' | cut -d= -f2; test -x $SURESTATE_SCRIPTS/surestate-step; }
                export -f show; set -o pipefail
                srun bash -c show | xargs
                $SSCTL slurm srun --export=NONE printenv SURESTATE_STEP | xargs
                srun -N1 -n1 -w n2 sh -c 'exit 3' || echo $?
                touch ready; until [ -e upgraded ]; do sleep 0.1; done
                srun bash -c show | xargs
                """);
        try (SlurmSite site = new SlurmSite(root)) {
            site.useRelease("n2", Release.newest().classPath());
            site.startNodes(2);
            site.run(project, "sbatch -Q job.sh; until [ -e ready ]; do [ -n \"$(squeue -h)\" ]; sleep 1; done");
            site.upgradeAgent("n2");
            assertThat(site.run(
                            project, "touch upgraded; until [ -z \"$(squeue -h)\" ]; do sleep 0.1; done; cat job.out"))
                    .containsExactly("main.0.0 main.0.0", "main.0.1 main.0.1", "3", "main.0.3 main.0.3");
        }
    }
}
