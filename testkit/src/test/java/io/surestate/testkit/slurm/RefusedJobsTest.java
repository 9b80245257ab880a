package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job that breaks a rule of a class is refused with the words that programs look for under Slurm. */
@Tag("slurm")
class RefusedJobsTest extends TwoNodeSlurm {
    @Override
    boolean needsHosts() {
        return false;
    }

    @Test
    void theFirstLineNamesTheKindOfRule() throws Exception {
        assertThat(run("""
                echo 'jobclass: {name: small, default: true, maxTimeLimit: 30m, maxJob: {cpu: 1}, total: {submittedJobs: 1}}' |
                    admin ssctl apply -f - >&2
                sbatch -QH --wrap true
                for option in -t31 -qnone -c2 -c1; do sbatch $option --wrap true 2>&1 | head -n1 | cut -c1-69; done
                """))
                .containsExactly(
                        "sbatch: error: Batch job submission failed: Requested time limit is i",
                        "sbatch: error: Batch job submission failed: Invalid qos specification",
                        "sbatch: error: Batch job submission failed: Job violates accounting/Q",
                        "sbatch: error: Batch job submission failed: Job violates accounting/Q");
    }

    @Test
    void anUnknownJobHasSlurmsWholeMessage() throws Exception {
        assertThat(run("squeue -j 99 2>&1 || scontrol show job 99 2>&1 || echo $?"))
                .containsExactly(
                        "slurm_load_jobs error: Invalid job id specified",
                        "slurm_load_jobs error: Invalid job id specified",
                        "1");
    }
}
