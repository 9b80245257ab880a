package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job's output says why the job or a task was stopped. */
@Tag("slurm")
class StopLinesTest extends TwoNodeSlurm {
    private static final String JOBS = """
            start() {
                rm -f started
                id=$(sbatch --parsable -o job.out -e errors --open-mode=append "$@" --wrap 'touch started; exec sleep 600')
                until [ -e started ]; do sleep 0.1; done
            }
            finish() {
                while [ -n "$(squeue -h -j $id -t R,CG,RQ)" ]; do sleep 0.2; done
                sed -E "s/JOB $id ON n[12]/JOB/; s/[0-9-]{10}T[0-9:]{8}/TIME/" errors; : >errors
            }
            """;

    @Override
    boolean needsHosts() {
        return false;
    }

    @Test
    void eachStopHasOneLineWithItsCause() throws Exception {
        assertThat(run(JOBS + """
                start -N2; scancel $id; finish
                start; scontrol requeuehold $id; finish
                start -t 10; admin scontrol update JobId=$id TimeLimit=0:01; finish
                """))
                .containsExactly(
                        "slurmstepd: error: *** JOB CANCELLED AT TIME ***",
                        "slurmstepd: error: *** JOB CANCELLED AT TIME DUE TO JOB REQUEUE ***",
                        "slurmstepd: error: *** JOB CANCELLED AT TIME DUE TO TIME LIMIT ***");
    }

    @Test
    void aJobThatEndsByItselfHasNoLine() throws Exception {
        assertThat(run(JOBS + """
                sbatch -QW -N2 -o job.out --wrap 'kill $PPID; echo ran; exit 3' 2>/dev/null || echo $?
                cat job.out
                srun sh -c 'kill -SEGV $$' 2>&1 | grep -o 'task 0: .*'
                """)).containsExactly("3", "ran", "task 0: Segmentation fault");
    }

    @Test
    void aSignalWaitsForItsJobToStart() throws Exception {
        assertThat(run(JOBS + """
                id=$(sbatch --parsable -b now+6 -e errors --wrap 'exec sleep 600')
                scancel --batch --signal=TERM $id 2>&1
                """)).isEmpty();
    }
}
