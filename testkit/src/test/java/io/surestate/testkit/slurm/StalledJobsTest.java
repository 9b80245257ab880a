package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stalls on real agents. */
@Tag("slurm")
class StalledJobsTest extends TwoNodeSlurm {
    @Override
    boolean needsHosts() {
        return false;
    }

    /** Submits these scripts side by side, and returns how each ended and its diagnosis. */
    private List<String> outcomes(String options, String... scripts) throws Exception {
        for (int at = 0; at < scripts.length; at++) {
            Files.writeString(
                    project.resolve("job" + at + ".sh"),
                    "#!/bin/bash\n#SBATCH --mem=256M -t 2 -O " + options + "\n" + scripts[at]);
        }
        return run("""
                for at in $(seq 0 %d); do sbatch --parsable -W job$at.sh >id$at & done; wait
                for id in $(cat id?); do ssctl job events $id | grep -o 'no progress for.*' | head -1 | grep . || echo none; done
                """.formatted(scripts.length - 1));
    }

    @Test
    void aJobThatPrintsInAnyWayIsNotEnded() throws Exception {
        Files.writeString(project.resolve("dots"), """
                touch $SURESTATE_PROGRESS_FILE
                for step in $(seq 24); do printf .; sleep 0.5; done
                """);

        assertThat(outcomes(
                        "--stall-timeout=6s",
                        "srun -o own.%t sh dots",
                        "srun -u sh dots | gzip >packed",
                        "sh dots >log",
                        "sh dots | gzip >packed2",
                        "kept=$(sh dots)",
                        "touch $SURESTATE_PROGRESS_FILE; for turn in $(seq 12); do squeue; sleep 1; done"))
                .hasSize(6)
                .containsOnly("none");
    }

    @Test
    void aPatternIsFoundBehindSrunAndWarningsDoNotHideAHang() throws Exception {
        Files.writeString(project.resolve("train"), """
                touch $SURESTATE_PROGRESS_FILE
                for step in $(seq 24); do echo step $step; sleep 0.5; done
                touch done.$1
                while sleep 0.5; do echo still waiting; done
                """);

        assertThat(outcomes(
                        "--stall-timeout=6s --stall-pattern='^step [0-9]+'",
                        "srun -l -o own.%t sh train 0",
                        "srun sh train 1 | gzip >packed",
                        "exec >log; sh train 2"))
                .hasSize(3)
                .allMatch(outcome -> outcome.startsWith("no progress"));
        assertThat(run("ls done.*")).containsExactly("done.0", "done.1", "done.2");
    }

    @Test
    void silentStepsDoNotHideAHangAndATaskThatLeftIsNamed() throws Exception {
        String hang = "touch $SURESTATE_PROGRESS_FILE; ";

        List<String> outcomes = outcomes(
                "--stall-timeout=6s",
                hang + "while sleep 0.2; do srun -n1 true; done",
                hang + "srun -O -n3 sh -c '[ $SLURM_PROCID = 1 ] || sleep 600'");

        assertThat(outcomes).hasSize(2).allMatch(outcome -> outcome.startsWith("no progress"));
        assertThat(outcomes.get(1)).matches(".*; rank 1 on node n. has exited; 2 other ranks: sleeping");
    }

    @Test
    void attemptsAndSavedStateReachTheJob() throws Exception {
        assertThat(run("""
                id=$(SBATCH_SAVES_STATE=10m SBATCH_ATTEMPTS=3 sbatch --parsable -H --wrap true)
                ssctl job get $id -o yaml | grep -E 'onLeaseEnd|interval|maxAttempts' | tr -d ' "'; scancel $id
                sbatch --stall-timeout=1m --stall-pattern='(' --wrap true 2>&1 | grep -o 'stall.pattern.*RE2'
                """))
                .containsExactlyInAnyOrder(
                        "maxAttempts:3",
                        "onLeaseEnd:STOP",
                        "interval:10m",
                        "stall.pattern: \"(\" (expected: a regular expression in the syntax of RE2");
    }

    @Test
    void aStoppedTaskOfAStepIsNamedAndTheScriptRunsAgain() throws Exception {
        Files.writeString(project.resolve("job.sh"), """
                #!/bin/sh
                #SBATCH -N2 -n4 -o job.out --stall-timeout=3s --attempts=2
                [ -z "$SLURM_RESTART_COUNT" ] || exit 0
                srun sh -c 'touch $SURESTATE_PROGRESS_FILE; [ $SLURM_PROCID != 3 ] || kill -STOP $$; sleep 600'
                """);

        assertThat(run("""
                id=$(sbatch --parsable -W job.sh)
                ssctl job events $id | grep STALLED
                """))
                .singleElement()
                .asString()
                .matches(
                        ".* STALLED +main/1 +(n.) +no progress for .*; rank 3 on node \\1 is stopped by a signal; 3 other ranks: sleeping");
    }
}
