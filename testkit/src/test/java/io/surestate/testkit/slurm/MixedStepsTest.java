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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
                srun env | grep -c SLURM_ENCODED || true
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
                            "3",
                            "0");
        }
    }

    /** Each step takes a whole node, and fails if another has it. */
    @Test
    void runningWaitingAndParkedStepsOutlastAnUpgrade(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root)
            throws Exception {
        String released = Release.V0_6_0.classPath();
        Path project = Files.createDirectory(root.resolve("project"));
        Files.writeString(project.resolve("old.sh"), """
                #!/bin/bash -e
                #SBATCH -N2 --ntasks-per-node=2 --mem=512M -o old.out -e errors.out -t 8
                await() { until "$@"; do sleep 0.1; done; }
                step() {
                  srun -c2 "${@:2}" sh -c 'exec 9>$SURESTATE_NODE; flock -n 9 || exit; touch $0; until test -e go; do sleep 0.1; done; echo $0' $1 &
                }
                new=$SSCTL; ln -s "$1" ssctl; export SSCTL=$PWD/ssctl
                step local -n1; await test -e local
                step remote -n1; await test -e remote
                step waiting -n1; await eval 'test -p ${SURESTATE_HOSTFILE%/*/*}/.surestate-batch/queue-*/1'
                step parked -n1; await grep -q park /proc/$!/comm
                step waiting-jvm -n1 -N1 -t 5; await grep -q java /proc/$!/comm
                step parked-jvm -n1 -N1 -t 5; await grep -q park /proc/$!/comm
                touch ready; await test -e upgraded; ln -sf $new ssctl
                step later -n1; step wide -n2
                srun -n2 -I true || echo full
                touch go; wait
                """);
        Files.writeString(project.resolve("new.sh"), """
                #!/bin/bash -e
                #SBATCH -N2 -o new.out -e errors.out -t 4
                $SSCTL slurm srun sh -c 'exec 9>$SURESTATE_NODE; flock 9; touch began$SLURM_PROCID; exec tail -f /dev/null' &
                until [ -e began0 ] && [ -e began1 ]; do sleep 0.1; done
                kill -KILL $!
                srun sh -c 'flock -n $SURESTATE_NODE echo free'
                """);

        try (SlurmSite site = new SlurmSite(root)) {
            site.useRelease("n1", released);
            site.useRelease("n2", released);
            site.startNodes(2);
            site.run(
                    project,
                    "sbatch -Q old.sh %s; until [ -e ready ]; do sleep 0.1; done"
                            .formatted(released.replace("lib/*", "bin/ssctl")));
            site.upgradeAgent("n1");

            assertThat(site.run(project, "touch upgraded; sbatch -QW new.sh; cat old.out new.out"))
                    .containsExactlyInAnyOrder(
                            "full",
                            "local",
                            "remote",
                            "waiting",
                            "parked",
                            "waiting-jvm",
                            "parked-jvm",
                            "later",
                            "wide",
                            "wide",
                            "free",
                            "free");
        }
    }

    /** Each step takes a whole node, and fails if another has it. The agent restarts while the released srun waits. */
    @ParameterizedTest
    @EnumSource(names = "V0_1_0", mode = EnumSource.Mode.EXCLUDE)
    void aReleasedSrunSharesAJobWithThisOne(Release release, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root)
            throws Exception {
        String ssctl = release.classPath().replace("lib/*", "bin/ssctl");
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
            // An srun up to 0.4.0 counts its steps by itself.
            assertThat(site.run(project, "cat [a-g] | xargs"))
                    .containsExactly(release.compareTo(Release.V0_4_0) > 0 ? "1 2 3 4 5 6 7" : "0 1 1 2 3 2 3");
        }
    }

    /** The job keeps the programs of the released agent when that is upgraded. */
    @ParameterizedTest
    @EnumSource(names = "V0_1_0", mode = EnumSource.Mode.EXCLUDE)
    void theRanksOfOldAndNewAgentsFindTheSameStep(Release release, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root)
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
            site.useRelease("n2", release.classPath());
            site.startNodes(2);
            site.run(project, "sbatch -Q job.sh; until [ -e ready ]; do [ -n \"$(squeue -h)\" ]; sleep 1; done");
            site.upgradeAgent("n2");
            assertThat(site.run(
                            project, "touch upgraded; until [ -z \"$(squeue -h)\" ]; do sleep 0.1; done; cat job.out"))
                    .containsExactly("main.0.0 main.0.0", "main.0.1 main.0.1", "3", "main.0.3 main.0.3");
        }
    }
}
