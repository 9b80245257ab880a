package io.surestate.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class LogLayoutTest {
    private static final String HOSTILE = "a\033[2J\r\nINFO forged\u009b\u202e";

    @Test
    void neitherAnArgumentNorAnExceptionForgesALine() {
        LoggerContext logs = new LoggerContext();
        LogLayout layout = new LogLayout();
        layout.setContext(logs);
        layout.setPattern("%level %msg%n");
        layout.start();
        Throwable failure = new IllegalStateException(HOSTILE, new IOException(HOSTILE));

        String text = layout.doLayout(
                new LoggingEvent("", logs.getLogger("a"), Level.WARN, "Path {}", failure, new Object[] {HOSTILE}));

        assertThat(text).contains("IOException").endsWith("\n").doesNotContain("\033", "\r", "\u009b", "\u202e");
        assertThat(text.lines().filter(line -> !line.startsWith("\t")))
                .containsExactly("WARN Path a\\u{1b}[2J\\u{d}\\u{a}INFO forged\\u{9b}\\u{202e}");
    }
}
