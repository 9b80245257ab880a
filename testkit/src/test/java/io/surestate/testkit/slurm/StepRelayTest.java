package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simple steps reach the second node of their job through the step relay, since step 0 holds the cores of the first. */
@Tag("slurm")
class StepRelayTest extends TwoNodeSlurm {
    private static final String JOB = """
            #SBATCH -N2 --ntasks-per-node=2 --mem=1G
            await() { until "$@"; do sleep 0.1; done; }
            state=${SURESTATE_HOSTFILE%/*/*}/.surestate-batch
            srun -n1 -c2 sh -c 'touch full; exec tail -f /dev/null' &
            await test -e full
            """;
    /** This takes the locks that let an srun stay in memory. */
    private static final String PARKING = """
            perl -MFcntl -e 'open F, "+<", shift; fcntl F, F_SETLK, $_ = pack "ssx4qqix4", F_WRLCK, 0, (1 << 50) + 1, 0, 0 or die;
              open G, ">locked"; sleep' $state/slots &
            await test -e locked
            settled() { grep -q surestate-park /proc/$1/comm; }
            """;

    @Override
    boolean needsHosts() {
        return false;
    }

    @Test
    void theStepsOfAFarmShareOneJvm() throws Exception {
        assertThat(batch(JOB + """
                printf '#!/bin/sh\\necho "$*" >>%s/jvms; exec %s "$@"\\n' "$PWD" "$SSCTL" >counted; chmod +x counted
                for i in 1 2 3 4 5 6; do
                  SSCTL=$PWD/counted srun -N1 -n1 --exact --mem=10M sh -c 'read -r i; echo $SURESTATE_NODE; exit $i' <<<$i &
                  pids+=($!)
                done
                for pid in "${pids[@]}"; do wait $pid || codes+=$?; done
                echo $codes; cat jvms
                """))
                .containsExactly("n2", "n2", "n2", "n2", "n2", "n2", "123456", "slurm srun --surestate-relay");
    }

    @Test
    void aTaskFindsWhatItFindsUnderSsctl() throws Exception {
        assertThat(batch(JOB + """
                export PMI_RANK=3 TEXT=$'a b\\nc'
                umask 027; ulimit -Ss 4000; mkdir inner; cd inner; seq 3 >input
                step() {
                  "$@" -n1 -c2 -l -J name -e %N.err bash -c 'cat; pwd; umask; ulimit -Ss; echo error >&2
                    env | grep -vE "^(SLURM_TASK_PID|SLURM_STEP_?ID|SURESTATE_STEP|_|SHLVL|OLDPWD)=" | sort; exit 7' <input || echo code=$?
                  cat n2.err
                }
                step srun >relayed; test -S $state/relay; step $SSCTL slurm srun >own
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void signalsScancelAndTheDeathOfSrunOrTheRelayReachTheTask(boolean parks) throws Exception {
        List<String> output = batch(JOB + (parks ? PARKING : "settled() { :; }\n") + """
                relay() {
                  grep -lszx SURESTATE_JOB_UID=$SURESTATE_JOB_UID /proc/[0-9]*/environ | sed s/environ/cmdline/ |
                    xargs grep -lszx -- '--surestate-rela[y]' | cut -d/ -f3
                }
                begin() {
                  rm -f runs
                  srun -n1 -c2 sh -c 'trap "echo usr1" USR1; trap "touch stopped; echo term; exit 3" TERM
                    touch runs; until test -e go; do sleep 0.1; done 2>/dev/null; exit 5' &
                  await test -e runs; await settled $!
                }
                begin; kill -USR1 $!; await grep -qx usr1 job.out; await settled $!; kill $!; wait $! || echo code=$?
                begin; await scancel $SLURM_JOB_ID.2; wait $! || echo code=$?
                rm stopped; begin; kill -KILL $!; await test -e stopped; await grep -q '^end 3 ' $state/../.surestate-steps
                srun -n1 yes | head -n 1; echo code=${PIPESTATUS[0]}
                begin; kill -KILL $(relay); touch go; wait $! || echo code=$?
                """);

        assertThat(output).containsExactly("usr1", "term", "code=143", "code=137", "y", "code=141", "code=5");
    }

    @Test
    void aCancelledJobCopiesTheLastOutputAndStartsNoWaitingStep() throws Exception {
        Files.writeString(project.resolve("job.sh"), "#!/bin/bash\n" + JOB + PARKING + """
                trap wait TERM
                srun -n1 -c2 sh -c 'trap "echo saved; exit" TERM; touch runs; tail -f /dev/null & wait' &
                await test -e runs; await settled $!
                for i in 1 2 3; do srun -n1 echo started & done
                await eval 'test -p $state/queue-*/3'
                touch ready; wait
                """);

        assertThat(run("""
                id=$(sbatch --parsable -o job.out -e errors.out job.sh); until test -e ready; do sleep 0.1; done
                scancel $id; while test -n "$(squeue -h -j $id)"; do sleep 0.1; done; cat job.out
                """)).containsExactly("saved");
    }

    @Test
    void anSsctlWithoutTheRelayRunsEachStepItself() throws Exception {
        assertThat(batch(JOB + """
                printf '#!/bin/sh\\n[ "$3" != --surestate-relay ] && exec %s "$@"\\n' "$SSCTL" >older; chmod +x older
                for i in 1 2; do SSCTL=$PWD/older srun -n1 printenv SURESTATE_NODE; done
                """)).containsExactly("n2", "n2");
    }
}
