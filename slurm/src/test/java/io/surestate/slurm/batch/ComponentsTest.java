package io.surestate.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
                "-n1 tr : , : -n2 b | 1 [tr, :, ,]; 2 [b]",
                "-n1 a -v : --ntasks=2 b | 1 [a, -v]; 2 [b]",
                "-n1 a : -n2 -- b : c | 1 [a]; 2 [b, :, c]"
            })
    void aColonSeparatesTheComponentsOfAStep(String line, String expected) {
        assertThat(describe(step(line, false))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tr : ,",
                "echo a : b",
                "grep : -n one two",
                "sort -t : -k 2 file",
                "awk -F : -v n=1 program",
                "xargs -d : -n1 echo",
                "paste -d : -- one two",
                "/usr/bin/mpirun -n 1 a : -n 2 b"
            })
    void aProgramKeepsItsColons(String command) {
        assertThat(String.join(" ", step(command, false).operands())).isEqualTo(command);
    }

    @Test
    void inAHeterogeneousJobAComponentNeedsNoOptions() {
        assertThat(step("a : b", true).components()).hasSize(2);
        assertThat(step(": b", true).components()).hasSize(2);
        assertThat(step("--het-group=0 tr : , : --het-group=1 b", true).operands())
                .containsExactly("tr", ":", ",");
    }

    @ParameterizedTest
    @ValueSource(strings = {": true", "-n1 : : true"})
    void anEmptyComponentIsRefused(String line) {
        assertThatThrownBy(() -> step(line, false)).hasMessageContaining("options or a command before");
    }

    private static SlurmOptions step(String line, boolean heterogeneousJob) {
        return Components.parseStep(List.of(line.split(" ", -1)), heterogeneousJob);
    }

    @Test
    void aScriptKeepsItsColons() {
        assertThat(describe(Components.parseJob(SbatchOptions.SBATCH, List.of("-n1", ":", "-n2", "job.sh", ":", "x"))))
                .isEqualTo("1 [job.sh, :, x]; 2 []");
    }

    private static String describe(SlurmOptions options) {
        return options.components().stream()
                .map(component -> component.get(JobOption.NTASKS).orElseThrow() + " " + component.operands())
                .collect(Collectors.joining("; "));
    }
}
