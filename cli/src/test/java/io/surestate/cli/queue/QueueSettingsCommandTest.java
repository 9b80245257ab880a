package io.surestate.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class QueueSettingsCommandTest {
    @Test
    void anEmptyValueIsNotFalse() {
        assertThat(QueueSettingsCommand.truth("--x", "true")).isTrue();
        assertThat(QueueSettingsCommand.truth("--x", "false")).isFalse();
        assertThatThrownBy(() -> QueueSettingsCommand.truth("--x", "")).hasMessageContaining("true or false");
    }
}
