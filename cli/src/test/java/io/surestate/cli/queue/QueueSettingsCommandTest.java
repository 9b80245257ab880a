package io.surestate.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.cli.CommandRun;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueueSettingsCommandTest {
    @Test
    void anEmptyValueIsNotFalse() {
        CommandRun run = CommandRun.of(Map.of(), "", "cluster", "queue", "--user-fair-share", "");

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("--user-fair-share", "true or false");
    }
}
