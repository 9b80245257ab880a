package io.surestate.slurm.submit;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.slurm.batch.Components;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinedJobTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --export=ALL,A=1,B env          | --export=ALL,A,B env
            --export A=1 tool --export A=1  | --export A tool --export A=1
            --export=A=1 --export B=2 env   | --export=B --export B env
            --expo=A=1 env                  | --expo=A env
            -n2 env A=1                     | -n2 env A=1
            """)
    void exportedValuesAreNoArgumentsOnTheNode(String given, String passed) {
        List<String> words = List.of(given.split(" ", -1));

        assertThat(String.join(" ", JoinedJob.withoutExportedValues(words, Components.parseStep(words, false))))
                .isEqualTo(passed);
    }
}
