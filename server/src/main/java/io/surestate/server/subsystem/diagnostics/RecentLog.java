package io.surestate.server.subsystem.diagnostics;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.surestate.daemon.LogLayout;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Keeps the newest lines of this process's log in memory, wherever else they are written. Thread-safe. */
final class RecentLog extends AppenderBase<ILoggingEvent> {
    private static final int CHARS_MAX = 512 << 10;
    private static final int EVENT_CHARS_MAX = 16 << 10;

    private final Deque<String> events = new ArrayDeque<>();
    private final LogLayout layout = new LogLayout();
    private int chars;

    void attach() {
        root().ifPresent(root -> {
            setContext(root.getLoggerContext());
            layout.setContext(getContext());
            layout.setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX,UTC} %level %logger %msg%n");
            layout.start();
            start();
            root.addAppender(this);
        });
    }

    void detach() {
        root().ifPresent(root -> root.detachAppender(this));
    }

    private static Optional<Logger> root() {
        return LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root
                ? Optional.of(root)
                : Optional.empty();
    }

    /** Logback holds this object's lock. */
    @Override
    protected void append(ILoggingEvent event) {
        String text = layout.doLayout(event).stripTrailing();
        events.add(text.substring(0, Math.min(text.length(), EVENT_CHARS_MAX)) + "\n");
        chars += events.getLast().length();
        while (chars > CHARS_MAX) {
            chars -= events.remove().length();
        }
    }

    synchronized String text() {
        return String.join("", events);
    }
}
