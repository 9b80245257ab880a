package io.surestate.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MultiProgramTest {
    @Test
    void aFileFromWindowsGivesEachRankItsCommand() {
        MultiProgram file = new MultiProgram(
                "f", "# ranks\r\n\r\n1,3-4\tserve %t:%o \\\r\n  '%t kept' a\\ b\r\n* train %t\r\n", List.of("more"));

        assertThat(file.command(4)).containsExactly("serve", "4:2", "%t kept", "a b", "more");
        assertThat(file.command(2)).containsExactly("train", "2", "more");
    }

    @Test
    void aDoubleQuoteIsAnOrdinaryCharacterAsInSlurm() {
        assertThat(new MultiProgram("f", "0 echo \"a b", List.of()).command(0)).containsExactly("echo", "\"a", "b");
    }

    @Test
    void theFileGivesTheNumberOfTasks() {
        SlurmOptions options = new SlurmOptions(SbatchOptions.SRUN);
        new MultiProgram("f", "0 a\n1-4 b\n", List.of()).addTasksTo(options);
        assertThat(options.count(JobOption.NTASKS)).contains(5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            0 a          | no command for task 1
            0-2 a        | 0 to 1
            0,0 a        | in one line only
            1-0 a        | from 1
            0-1          | and then a command
            x a          | ranks such as
            0-1 a 'b     | quotes closed
            0-99999999 a | to 1000000
            ""           | empty
            """)
    void aFileThatDoesNotFitTwoTasksIsRefused(String text, String cause) {
        assertThatThrownBy(() -> new MultiProgram("f", text, List.of()).requireTasks(2))
                .hasMessageContaining(cause);
    }
}
