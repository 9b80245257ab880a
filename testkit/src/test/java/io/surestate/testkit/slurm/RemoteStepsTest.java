package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests steps on the second node of their job. Step 0 of most scripts holds the cores of the first.
 */
@Tag("slurm")
class RemoteStepsTest extends TwoNodeSlurm {
    private static final String JOB = """
            #SBATCH -N2 --ntasks-per-node=2 --mem=1G
            await() { until "$@"; do sleep 0.1; done; }
            state=${SURESTATE_HOSTFILE%/*/*}/.surestate-batch
            srun -n1 -c2 sh -c 'touch full; exec tail -f /dev/null' &
            await test -e full
            """;

    @Override
    boolean needsHosts() {
        return false;
    }

    @Test
    void aTaskFindsWhatItFindsUnderSsctl() throws Exception {
        assertThat(batch(JOB + """
                export PMI_RANK=3 TEXT=$'a b\\nc'
                umask 027; ulimit -Ss 4000; mkdir inner; cd inner; seq 3 >input
                step() {
                  "$@" -n1 -c2 -l -J name -e %N.err bash -c 'cat; pwd; umask; ulimit -Ss; echo error >&2
                    env | grep -vE "^(SLURM_TASK_PID|SLURM_STEP_?ID|SURESTATE_STEP(_KEY)?|SURESTATE_HOME|_|SHLVL|OLDPWD)=" | sort; exit 7' <input || echo code=$?
                  cat n2.err
                }
                step srun >relayed;  step $SSCTL slurm srun >own
                diff relayed own; grep -xE '0: (3|0027|4000|error|SURESTATE_NODE=n2)|code=.*' relayed
                """))
                .containsExactly("0: 3", "0: 0027", "0: 4000", "0: SURESTATE_NODE=n2", "code=7", "0: error");
    }

    @Test
    void anInputThatIsLongOrStillOpenIsStreamed() throws Exception {
        assertThat(batch(JOB + """
                seq 100000 >long; srun -n1 wc -l <long
                { await test -e begun; echo late; } | srun -n1 sh -c 'touch begun; cat'
                """)).containsExactly("100000", "late");
    }

    @Test
    void aCancelledJobCopiesTheLastOutputAndStartsNoWaitingStep() throws Exception {
        Files.writeString(project.resolve("job.sh"), "#!/bin/bash\n" + JOB + """
                trap wait TERM
                srun -n1 -c2 sh -c 'trap "echo saved; exit" TERM; touch runs; tail -f /dev/null & wait' &
                await test -e runs
                for i in 1 2 3; do srun -n1 echo started & await grep -qx sh /proc/$!/comm; done
                touch ready; wait
                """);

        assertThat(run("""
                id=$(sbatch --parsable -o job.out -e errors.out job.sh); until test -e ready; do sleep 0.1; done
                scancel $id; while test -n "$(squeue -h -j $id)"; do sleep 0.1; done; cat job.out
                """)).containsExactly("saved");
    }

    @Test
    void theStepsOfAFarmHaveNoJvmsOfTheirOwn() throws Exception {
        assertThat(batch(JOB + """
                for i in 1 2 3 4 5 6; do
                  srun -N1 -n1 -t 5 sh -c 'read -r i; touch runs$i; until test -e go$i; do sleep 0.1; done; echo $SURESTATE_NODE; exit $i' <<<$i &
                  pids[i]=$!; (await test -e runs$i; basename $(readlink /proc/$!/exe) >>programs; touch go$i) &
                done
                for pid in "${pids[@]}"; do wait $pid || codes+=$?; done
                echo $codes; sort -u programs
                """)).containsExactly("n2", "n2", "n2", "n2", "n2", "n2", "123456", "perl");
    }

    @Test
    void signalsScancelAndTheDeathOfSrunReachTheTask() throws Exception {
        assertThat(batch(JOB + """
                begin() {
                  rm -f runs
                  srun -n1 -c2 sh -c 'trap "echo usr1" USR1; trap "touch stopped; echo term; exit 3" TERM
                    touch runs; while :; do sleep 0.1; done 2>/dev/null' &
                  await test -e runs
                }
                begin; kill -USR1 $!; await grep -qx usr1 job.out; kill $!; wait $! || echo code=$?
                begin; await scancel $SLURM_JOB_ID.2; wait $! || echo code=$?
                rm stopped; begin; kill -KILL $!; await test -e stopped; await grep -q '^end 3 ' $state/../.surestate-steps
                srun -n1 yes | head -n 1; echo code=${PIPESTATUS[0]}
                """)).containsExactly("usr1", "term", "code=143", "code=137", "y", "code=141");
    }

    @ParameterizedTest
    @ValueSource(strings = {"srun", "$SSCTL slurm srun"})
    void theSlotsOfAKilledSrunAreFreeOnlyWhenItsDaemonsAreGone(String srun) throws Exception {
        assertThat(batch("""
                #SBATCH -N2 --stop-grace=1s
                %s sh -c 'exec 9>device$SLURM_PROCID; flock 9; trap "" TERM; setsid env -i tail -f /dev/null & touch began$SLURM_PROCID; wait' &
                until [ -e began0 ] && [ -e began1 ]; do sleep 0.1; done
                kill -KILL $!
                srun sh -c 'flock -n device$SLURM_PROCID echo free'
                """.formatted(srun))).containsExactly("free", "free");
    }

    @Test
    void daemonsOutlastAnyExitCodeOfTheirTaskButNotAKilledSupervisor() throws Exception {
        assertThat(batch("""
        #SBATCH -N2 --stop-grace=1s
        try() {
          srun -N$1 -n$1 sh -c 'exec 9>device$SLURM_PROCID; flock 9; setsid tail -f /dev/null >/dev/null 2>&1 & '"$2" || true
          srun -N$1 -n$1 sh -c 'flock -n device$SLURM_PROCID echo gone || echo stays' | xargs; rm device*
        }
        try 1 'exit 137'; try 2 'exit 137'; try 2 'exit 143'
        for rank in 0 1; do try 2 '[ $SLURM_PROCID != '$rank' ] || kill -KILL $PPID'; done
        """)).containsExactly("stays", "stays stays", "stays stays", "gone gone", "gone gone");
    }

    @Test
    void bytesOfAnyEncodingReachTheOtherNode() throws Exception {
        assertThat(batch(JOB + """
                TEXT=$'gr\\xfcn' srun -n1 -t 5 sh -c 'printf %s "$TEXT$0" | od -An -tx1' $'\\xe9'
                """)).containsExactly(" 67 72 fc 6e e9");
    }

    @Test
    void stepsOutlastAKilledAgentWhoseSuccessorCancelsThoseWithoutAnSrun() throws Exception {
        Files.writeString(project.resolve("job.sh"), """
                #!/bin/bash -e
                #SBATCH -N2 --ntasks-per-node=2 -o job.out -e errors.out -t 4
                await() { until "$@"; do sleep 0.1; done; }
                srun -n2 sh -c 'touch runs$SLURM_PROCID; until test -e down; do sleep 0.1; done; echo outlasted' & first=$!
                await test -e runs0 -a -e runs1
                $SSCTL slurm srun -n2 sh -c 'exec 9>device$SLURM_PROCID; flock 9; touch holds$SLURM_PROCID; tail -f /dev/null' & second=$!
                await test -e holds0 -a -e holds1
                srun -n2 -c2 sh -c 'flock -n device$SLURM_PROCID echo step $SLURM_STEPID' & await grep -qx sh /proc/$!/comm
                touch ready; wait $first; kill -KILL $second; touch killed; wait
                """);
        site().run(project, "sbatch -Q job.sh; until test -e ready; do sleep 0.1; done");
        site().killAgent("n1");
        site().run(project, "touch down; until test -e killed; do sleep 0.1; done");
        site().restartAgent("n1");

        assertThat(run("while test -n \"$(squeue -h)\"; do sleep 0.1; done; cat job.out"))
                .containsExactly("outlasted", "outlasted", "step 2", "step 2");
    }

    @Test
    void anSrunOnTheSecondNodeGetsItsSlotsFromTheFirst() throws Exception {
        assertThat(batch(JOB + """
                there() { srun --overlap -n1 -r1 env -u SURESTATE_STEP srun -n1 "$@"; }
                there -I -w n1 true || echo refused
                there -c2 sh -c 'echo $SURESTATE_NODE; touch runs; until test -e go; do sleep 0.1; done' &
                await test -e runs; srun -n1 -I true || echo refused
                touch go; wait $!; srun -n1 printenv SLURM_STEPID
                """)).containsExactly("refused", "n2", "refused", "3");
    }

    @Test
    void aSignalToTheWholeJobReachesEachTaskOnceAndSparesEverySrun() throws Exception {
        Files.writeString(project.resolve("job.sh"), """
                #!/bin/bash
                #SBATCH -N2 -o job.out -e errors.out -t 4
                await() { until "$@"; do sleep 0.1; done; }
                trap : HUP
                for i in 1 2; do
                  srun -n1 sh -c 'trap "echo hup; exit" HUP; touch runs$0; while :; do sleep 0.1; done' $i & pids+=($!)
                  await test -e runs$i
                done
                srun -n2 echo waited & await grep -qx sh /proc/$!/comm
                touch ready; await grep -q waited job.out
                for pid in "${pids[@]}" $!; do wait $pid; codes+=$?; done; echo $codes
                """);

        assertThat(
                        run(
                                "sbatch -QW job.sh & until test -e ready; do sleep 0.1; done; scancel --me --full -s HUP; wait; cat job.out"))
                .containsExactly("hup", "hup", "waited", "waited", "000");
    }
}
