package io.surestate.scheduler.learning;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobKindTest {
    private static Job.Builder job(String command) {
        Job.Builder job = Job.newBuilder().setTenant("a");
        job.getSpecBuilder().addGroupsBuilder().addAllCommand(List.of(command.split(" ")));
        return job;
    }

    private static JobKind slurm(String name, String command) {
        Job.Builder job = job(command);
        job.getSpecBuilder().addAnnotationsBuilder().setKey("slurm/job-name").setValue(name);
        return JobKind.of(job.build());
    }

    @ParameterizedTest
    @CsvSource({
        "python train.py --lr 0.1, python train.py --epochs 7, true",
        "python -u train.py, python train.py, true",
        "align sample-1.fq, align sample-22.fq, true",
        "python train.py, python eval.py, false",
        "sh -c make, sh -c test, false"
    })
    void programAndFirstOperandDecide(String one, String other, boolean same) {
        assertThat(JobKind.of(job(one).build()).equals(JobKind.of(job(other).build())))
                .isEqualTo(same);
    }

    @Test
    void aSlurmNameCountsUpToItsParenthesis() {
        assertThat(slurm("nf-ALIGN_(liver)", "a")).isEqualTo(slurm("nf-ALIGN_(lung)", "b"));
        assertThat(slurm("nf-ALIGN_(liver)", "a")).isNotEqualTo(slurm("nf-SORT_(liver)", "a"));
    }

    @Test
    void theLabelWinsAndTenantsShareNothing() {
        Job.Builder labelled = job("anything");
        labelled.getSpecBuilder().addLabelsBuilder().setKey(JobKind.LABEL).setValue("v1");
        assertThat(JobKind.of(labelled.build()))
                .isEqualTo(JobKind.named("a", "v1"))
                .isNotEqualTo(JobKind.named("a", "v2"));
        assertThat(JobKind.of(job("x").build()))
                .isNotEqualTo(JobKind.of(job("x").setTenant("b").build()));
    }
}
