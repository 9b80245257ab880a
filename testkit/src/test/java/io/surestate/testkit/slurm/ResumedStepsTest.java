package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills the resident process of a job while steps use it. */
@Tag("slurm")
class ResumedStepsTest extends TwoNodeSlurm {
    private static final String JOB = """
            #SBATCH -N2 --ntasks-per-node=2 --mem=1G
            await() { until "$@"; do sleep 0.1; done; }; export -f await
            set -o pipefail
            export XDG_RUNTIME_DIR=$(mktemp -d); trap 'rm -r $XDG_RUNTIME_DIR' EXIT
            kill_resident() {
              perl -MSocket -e 'socket S, AF_UNIX, SOCK_STREAM, 0; connect S, pack_sockaddr_un(shift) or die;
                kill KILL => unpack "i", getsockopt S, SOL_SOCKET, SO_PEERCRED; 1 while <S>' $XDG_RUNTIME_DIR/ssctl/*-*
            }
            """;

    @Override
    boolean needsHosts() {
        return false;
    }

    @Test
    void aStepKeepsItsTasksItsFilesItsUnfinishedLinesAndItsExitCode() throws Exception {
        assertThat(batch(JOB + """
                srun -n2 -N2 --tmp=1G -e %t.err bash -c 'echo once >&2; read -r word; printf "$word "; echo >>starts
                  await test -e go; echo $SLURM_PROCID; exit $((5 + SLURM_PROCID))' <<<input >out 2>said & step=$!
                await test -s 0.err -a -s 1.err; await eval '[ $(wc -l <starts) = 2 ]'
                kill_resident; touch go; wait $step || echo code=$?
                sort out; cat 0.err 1.err; wc -l <starts; grep -c warning said
                cut -d' ' -f1 ${SURESTATE_HOSTFILE%/*/*}/.surestate-steps | xargs
                """))
                .containsExactly("code=6", "input 0", "input 1", "once", "once", "2", "1", "start end");
    }

    @Test
    void theExitCodeOfALocalTaskThatHasEndedIsKept() throws Exception {
        assertThat(batch(JOB + """
                srun -n2 -N2 bash -c '[ $SLURM_PROCID = 1 ] || { echo $PPID >supervisor; exit 7; }; touch runs; await test -e go' &
                await test -s supervisor -a -e runs; await test ! -e /proc/$(<supervisor)
                kill_resident; touch go; wait $! || echo code=$?
                """)).containsExactly("code=7");
    }

    /** The reader kills the process whenever it has read a part, so that each kill hits a stream in full flow. */
    @ParameterizedTest
    @ValueSource(strings = {"seq 1000000", "cat <numbers", "-i numbers cat"})
    void inputAndOutputAreNeitherLostNorRepeated(String command) throws Exception {
        assertThat(batch(JOB + """
                seq 1000000 >numbers
                srun -N1 -n1 -w n2 %s | { for part in 1 2; do head -c 2000000; kill_resident; done; cat; } | cmp - numbers
                echo same
                """.formatted(command))).containsExactly("same");
    }

    @Test
    void eachSignalArrivesOnceAndTheDeathOfSrunStillCancelsTheStep() throws Exception {
        assertThat(batch(JOB + """
                state=${SURESTATE_HOSTFILE%/*/*}/.surestate-batch
                srun -N1 -n1 -w n2 bash -c 'trap "echo usr1" USR1; trap "echo usr2" USR2; trap "touch stopped; exit" TERM
                  touch runs; await false' 2>/dev/null & step=$!
                await test -e runs; kill -USR1 $step; await grep -q usr1 job.out; await eval 'test -s $state/step-*/relayed'
                kill_resident; kill -USR2 $step; await grep -q usr2 job.out
                kill_resident; kill -KILL $step; await test -e stopped
                """)).containsExactly("usr1", "usr2");
    }

    /** One rank has reached the exchange before the kill, and the other has not. */
    @Test
    void ranksMeetAtABarrierOfMpiAfterwards() throws Exception {
        assertThat(batch(JOB + """
                srun -n2 -N2 bash -c 'pmi() { echo "cmd=$*" >&$PMI_FD; read -r reply <&$PMI_FD; }
                  [ $SLURM_PROCID = 1 ] || { touch waits; await test -e go; }
                  pmi init pmi_version=1; touch joined; await test -e go
                  pmi put key=of$SLURM_PROCID value=rank$SLURM_PROCID; pmi barrier_in
                  pmi get key=of$((1 - SLURM_PROCID)); echo ${reply##*=}' | sort &
                await test -e joined -a -e waits; kill_resident; touch go; wait $!
                """)).containsExactly("rank0", "rank1");
    }
}
