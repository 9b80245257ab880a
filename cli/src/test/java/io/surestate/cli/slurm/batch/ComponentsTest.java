package io.surestate.cli.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComponentsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-n1 a x : -n2 b | 1 [a, x]; 2 [b]",
                "-n1 : -n2 : -n3 b | 1 [b]; 2 [b]; 3 [b]",
                "-n1 cut -d : -f1 /etc/passwd | 1 [cut, -d, :, -f1, /etc/passwd]",
                "-n1 column -s : | 1 [column, -s, :]",
                "-n1 cut -d : -f1 : -n2 b | 1 [cut, -d, :, -f1]; 2 [b]",
                "-n1 -- cut -d : -f1 | 1 [cut, -d, :, -f1]",
                "-n1 a : -n2 -- b : c | 1 [a]; 2 [b, :, c]"
            })
    void aColonSeparatesTheComponentsOfAStep(String line, String expected) {
        assertThat(describe(Components.parseStep(List.of(line.split(" ", -1))))).isEqualTo(expected);
    }

    @Test
    void aScriptKeepsItsColons() {
        assertThat(describe(Components.parseJob(SbatchOptions.SBATCH, List.of("-n1", ":", "-n2", "job.sh", ":", "x"))))
                .isEqualTo("1 [job.sh, :, x]; 2 []");
    }

    private static String describe(SlurmOptions options) {
        return options.components().stream()
                .map(component -> component.get("ntasks").orElseThrow() + " " + component.operands())
                .collect(Collectors.joining("; "));
    }
}
