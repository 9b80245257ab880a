package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.upgrade.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replaces the agents and the {@code ssctl} of a job that has running and waiting steps. */
@Tag("upgrades")
class DowngradedStepsTest extends TwoNodeSlurm {
    /** Each step takes a whole node, and fails if another has it. The job's installation of ssctl is the directory "installed". */
    private static final String JOB = """
            #!/bin/bash -e
            #SBATCH -N2 --ntasks-per-node=2 --mem=1G -o job.out -e errors.out -t 8
            await() { until "$@"; do sleep 0.1; done; }
            echo 'exec 9>$SURESTATE_NODE; flock -n 9 || exit; touch $1; until test -e go; do sleep 0.1; done; echo $1 $(cat)' >task
            step() {
              srun -c2 "${@:2}" sh task $1 <&0 &
              steps+=($!)
            }
            mkdir installed; cp -r ${SSCTL%/*} ${SSCTL%/*/*}/lib installed; ln -s installed current
            export SSCTL=$PWD/current/bin/ssctl
            step local -n1; await test -e local
            step remote -n1; await test -e remote
            step waiting -n1 <<<input; await grep -qx sh /proc/$!/comm
            step waiting-wide -n2; await grep -qx sh /proc/$!/comm
            (srun() { $SSCTL slurm srun "$@"; }; step jvm -n1; wait $!) & steps+=($!)
            await eval '[ $(grep -c waiting errors.out) = 3 ]'
            touch ready; await test -e replaced
            step later -n1
            srun -n1 -I true || echo full
            touch go; for step in "${steps[@]}"; do wait $step; done; echo done
            """;

    @Override
    boolean needsHosts() {
        return false;
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void allStepsRun(boolean withSsctl, boolean upgradesAgain) throws Exception {
        String classPath = Release.newest().classPath();
        submit();
        if (withSsctl) {
            Path home = Path.of(classPath).getParent().getParent();
            site().run(project, "mv installed newer; ln -s '%s' installed".formatted(home));
        }
        try {
            site().downgradeAgent("n1", classPath);
            site().downgradeAgent("n2", classPath);
            if (upgradesAgain) {
                site().run(project, "rm installed; mv newer installed");
                site().upgradeAgent("n1");
            }
            assertAllStepsRun();
        } finally {
            site().upgradeAgent("n1");
            site().upgradeAgent("n2");
        }
    }

    @Test
    void waitingStepsFollowAnInstallationThatIsGoneForAWhileAndReturnsElsewhere() throws Exception {
        submit();
        site().run(project, "mv installed elsewhere");
        site().upgradeAgent("n1");
        site().run(project, "ln -sfn elsewhere current");

        assertAllStepsRun();
    }

    private void submit() throws Exception {
        Files.writeString(project.resolve("job.sh"), JOB);
        site().run(project, "sbatch -Q job.sh; until [ -e ready ]; do [ -n \"$(squeue -h)\" ]; sleep 1; done");
    }

    private void assertAllStepsRun() throws Exception {
        assertThat(run("touch replaced; while [ -n \"$(squeue -h)\" ]; do sleep 1; done; cat job.out"))
                .as(() -> "see errors.out in " + project)
                .containsExactlyInAnyOrder(
                        "full",
                        "local",
                        "remote",
                        "waiting input",
                        "waiting-wide",
                        "waiting-wide",
                        "jvm",
                        "later",
                        "done");
    }
}
