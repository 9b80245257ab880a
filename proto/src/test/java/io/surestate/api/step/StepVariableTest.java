package io.surestate.api.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ExecStart;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** MixedStepsTest runs the patch under the released agents. */
class StepVariableTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            0.1.0,  surestate-step attach main.00.3 9 0,  perl
            0.4.0,  surestate-step terminal main.012.3,   perl
            0.5.0,  surestate-step attach main.00.3 9 0,  surestate-step
            0.10.0, surestate-step attach main.00.3 9 0,  surestate-step
            0.4.0,  surestate-step attach main.0.3 9 0,   surestate-step
            0.4.0,  surestate-step attach main.100.3 9 0, surestate-step
            0.4.0,  surestate-step stop main.00.3,        surestate-step
            0.4.0,  surestate-step attach,                surestate-step
            0.4.0,  echo attach main.00.3,                echo
            """)
    void onlyTheLaunchOfAnOwnedStepUnderAnOldAgentChanges(String version, String command, String program) {
        String[] words = command.split(" ", -1);
        ExecStart start = ExecStart.newBuilder().addAllCommand(List.of(words)).build();

        assertThat(StepVariable.forAgent(start, version).getCommandList())
                .startsWith(program)
                .endsWith(words);
    }
}
