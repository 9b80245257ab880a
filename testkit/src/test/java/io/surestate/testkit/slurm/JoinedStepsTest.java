package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.cluster.UserShell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code srun --jobid} on two nodes, as launchers call it from a login host and from inside the job. */
@Tag("slurm")
class JoinedStepsTest extends TwoNodeSlurm {

    private static final String JOB = "id=$(salloc -N2 --no-shell 2>&1 | sed -n 's/.*Granted job allocation //p')\n";

    @Override
    boolean needsHosts() {
        return false;
    }

    @Test
    void aStepRunsOnAnyNodesWithTheCallersVariablesAndDirectory() throws Exception {
        assertThat(run(JOB + """
                mkdir elsewhere; cd elsewhere; export COLOUR=green API_TOKEN=hush
                say='echo $SURESTATE_NODE $SLURM_PROCID $COLOUR $API_TOKEN ${PWD##*/} $((SLURM_JOB_ID == '$id'))'
                srun --jobid=$id --ntasks-per-node=1 sh -c "$say" </dev/null | sort
                echo piped | srun --jobid=$id --export=ALL -w n2 -n1 sh -c "$say; cat; exit 3" || echo $?
                scancel $id
                """))
                .containsExactly(
                        "n1 0 green hush elsewhere 1",
                        "n2 1 green hush elsewhere 1",
                        "n2 0 green hush elsewhere 1",
                        "piped",
                        "3");
    }

    @Test
    void oneCommandRunsInTheCallersDirectoryAndNotInTheJobs() throws Exception {
        assertThat(run("""
                id=$(salloc --no-shell 2>&1 | sed -n 's/.*Granted job allocation //p')
                mkdir elsewhere; touch results elsewhere/results
                (cd elsewhere; srun --jobid $id rm results </dev/null)
                find . -name results
                scancel $id
                """)).containsExactly("./results");
    }

    @Test
    void aStepFollowsWhatChoosesItsNodeAndRunsNothingAsATest() throws Exception {
        assertThat(run(JOB + """
                srun --jobid=$id -n1 -x n1 printenv SURESTATE_NODE </dev/null
                srun --jobid=$id --test-only echo ran </dev/null
                srun --jobid=$(sbatch --parsable -H --wrap true) true 2>&1 </dev/null | cut -d: -f3
                """)).containsExactly("n2", " Job is pending execution");
    }

    @Test
    void aProgramInTheJobMayUnsetSlurmsVariables() throws Exception {
        UserShell.script(project.resolve("inner"), """
                id=$SLURM_JOB_ID
                unset $(env | sed -n 's/^\\(SLURM_[A-Z_]*\\)=.*/\\1/p')
                srun --jobid=$id --overlap -N2 --ntasks-per-node=1 \\
                    sh -c 'echo $SLURM_PROCID $((SLURM_JOB_ID == '$id')) $SLURM_CPUS_ON_NODE' | sort""");

        assertThat(run(JOB + """
                srun --jobid=$id --overlap -w n2 "$PWD/inner" </dev/null
                scancel $id
                """)).containsExactly("0 1 1", "1 1 1");
    }

    @Test
    void theTasksOfAllNodesEndWithTheirCaller() throws Exception {
        assertThat(run(JOB + """
                srun --jobid=$id -N2 sh -c 'trap "touch ended.$SLURM_PROCID; exit" TERM; touch began.$SLURM_PROCID; sleep 600 & wait' </dev/null &
                until [ -e began.0 ] && [ -e began.1 ]; do kill -0 $!; sleep 0.1; done
                kill -9 $!
                srun --jobid=$id -N2 true </dev/null
                until [ -e ended.0 ] && [ -e ended.1 ]; do sleep 0.1; done
                squeue -h --only-job-state -j $id -o %T
                scancel $id
                """)).containsExactly("RUNNING");
    }
}
