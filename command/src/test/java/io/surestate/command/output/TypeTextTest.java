package io.surestate.command.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.TypeSource;
import org.junit.jupiter.api.Test;

class TypeTextTest {
    private final JobSpec.Builder spec = JobSpec.newBuilder().setType(JobType.JOB_TYPE_BATCH);

    @Test
    void showsTheTypeWhoseRulesApplyAndWhy() {
        spec.getClassificationBuilder()
                .setType(JobType.JOB_TYPE_INFERENCE)
                .setSource(TypeSource.TYPE_SOURCE_RECOGNIZED)
                .setReason("runs vllm");
        assertThat(TypeText.name(spec.build())).isEqualTo("INFERENCE");
        assertThat(TypeText.explained(spec.build())).isEqualTo("INFERENCE (recognized: runs vllm)");
    }

    @Test
    void aJobOfAnOlderClusterShowsItsOwnType() {
        assertThat(TypeText.explained(spec.build())).isEqualTo("BATCH");
    }
}
