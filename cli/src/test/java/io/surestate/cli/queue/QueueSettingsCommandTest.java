package io.surestate.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.cli.CommandRun;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueSettingsCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"--user-fair-share", "--limit-external-schedulers"})
    void anEmptyValueIsNotFalse(String option) {
        CommandRun run = CommandRun.of(Map.of(), "", "cluster", "queue", option, "");

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains(option, "true or false");
    }
}
