package io.surestate.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.step.StepVariable;
import io.surestate.command.input.Submitter;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExportedEnvironmentTest {
    /** An agent up to 0.4.0 leaves that variable to its ranks. The sruns of a job that inherited it would overlap. */
    @Test
    void aJobDoesNotInheritTheEncodedStepOfItsSubmitter() {
        Submitter inStep = new Submitter(
                Map.of(StepVariable.ENCODED_NAME, "main.0.3", "A", "1"),
                Path.of("/proj"),
                ZonedDateTime.parse("2027-01-01T00:00Z"),
                warning -> {});

        assertThat(ExportedEnvironment.of(List.of(), inStep)).containsOnlyKeys("A");
    }
}
