package io.surestate.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobClass;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QosNamesTest {
    @ParameterizedTest
    @CsvSource({"GPU,gpu", "Long,Long", "long,long", "DEBUG,debug", "Normal,normal", "BATCH,BATCH"})
    void ignoresCaseUnlessANameMatchesExactly(String given, String meant) {
        List<JobClass> classes = Stream.of("Long", "batch", "debug-qos", "gpu", "long")
                .map(name -> JobClass.newBuilder()
                        .setName(name)
                        .setQos(!name.equals("batch"))
                        .build())
                .toList();

        assertThat(QosNames.resolve(given, classes)).isEqualTo(meant);
    }
}
