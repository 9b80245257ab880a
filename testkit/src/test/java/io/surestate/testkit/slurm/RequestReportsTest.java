package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.LocalDateTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slurm's commands tell the truth about a job that has not started. */
@Tag("slurm")
class RequestReportsTest extends TwoNodeSlurm {
    @Override
    boolean needsHosts() {
        return false;
    }

    @Test
    void aTestedJobStartsWhenAndWhereAnotherEnds() throws Exception {
        List<String> lines = run("""
                sbatch -Q -w n2 -c2 -t 60 --wrap 'touch started; sleep 600'
                until [ -e started ]; do sleep 0.1; done
                squeue -h -t R -o %e
                sbatch --test-only -H -c2 --wrap true 2>&1
                sbatch --test-only -N2 -c2 --wrap true 2>&1
                sbatch -Q -w n1 -c2 --wrap 'touch endless; sleep 600'
                until [ -e endless ]; do sleep 0.1; done
                srun --test-only -w n1 true 2>&1
                """);

        assertThat(lines.get(1))
                .matches("sbatch: Job 0 to start at \\S+ using 2 processors on nodes n1 in partition all");
        assertThat(lines.get(2)).endsWith(" using 4 processors on nodes n[1-2] in partition all");
        assertThat(startIn(lines.get(2)))
                .isAfter(startIn(lines.get(1)))
                .isBeforeOrEqualTo(LocalDateTime.parse(lines.get(0)).plusMinutes(1));
        assertThat(lines.get(3)).startsWith("srun: no expected start: it waits for running jobs without a time limit");
        assertThat(lines).hasSize(4);
    }

    private static LocalDateTime startIn(String line) {
        return LocalDateTime.parse(line.split(" ", -1)[6]);
    }

    @Test
    void moreDiskThanANodeHasIsRefused() throws Exception {
        assertThat(run("""
                sbatch --tmp=8000T --wrap true 2>&1 | grep -o 'Temporary disk specification can not be satisfied'
                """)).hasSize(1);
    }

    @Test
    void requestsAreShown() throws Exception {
        assertThat(run("""
                squeue -h -o '%h %D' -j $(sbatch --parsable -H -s -N-1 --wrap true 2>&1)
                squeue -h -o '%h %D' -j $(sbatch --parsable -H --wrap true)
                scontrol show job $(sbatch --parsable -H -n1 : -n1 --wrap true) | grep -c ' HetJobId=[0-9]'
                """)).containsExactly("YES 1", "OK 1", "1");
    }

    @Test
    void aRemovedElementIsUnknownUntilItsArrayEnds() throws Exception {
        assertThat(run("""
                id=$(sbatch --parsable -a 0-3 -b now+1day --wrap true)
                scancel ${id}_3
                scontrol show job ${id}_3 2>&1 || scontrol show job ${id}_2 | grep -o 'JobState=[A-Z]*'
                scancel $id
                scontrol show job ${id}_3 | grep -o 'JobState=[A-Z]*'
                """))
                .containsExactly(
                        "slurm_load_jobs error: Invalid job id specified", "JobState=PENDING", "JobState=CANCELLED");
    }

    @Test
    void scontrolPrintsJson() throws Exception {
        assertThat(run("""
                field() { scontrol --json $1 | python3 -c "import json, sys; print(json.load(sys.stdin)$2)"; }
                sbatch -Q -n2 --wrap 'srun -J work sh -c "touch started; sleep 600"'
                until [ -e started ] && squeue -s | grep -q work; do sleep 0.1; done
                field ping '["pings"][0]["pinged"]'
                field 'show steps' '["steps"][-1]["number_tasks"]'
                field 'show partitions' '["partitions"][0]["nodes"]'
                field 'show reservations' '["reservations"]'
                """)).containsExactly("UP", "2", "{'configured': 'n[1-2]', 'total': 2}", "[]");
    }
}
