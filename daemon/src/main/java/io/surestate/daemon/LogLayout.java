package io.surestate.daemon;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.surestate.api.Names;
import java.util.regex.Pattern;

/**
 * Escapes the control characters in all that a program logs, since much of it comes from users. A message is one line, and the lines
 * of a stack trace are indented, so only a real event begins at the margin. Thread-safe once started.
 */
public final class LogLayout extends PatternLayout {
    private static final Pattern AT_MARGIN = Pattern.compile("\n(?=[^\t])");

    public LogLayout() {
        getInstanceConverterMap().put("msg", OneLine::new);
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        return AT_MARGIN.matcher(Names.printable(super.doLayout(event), "\t\n")).replaceAll("\n\t");
    }

    private static final class OneLine extends MessageConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return Names.printable(String.valueOf(event.getFormattedMessage()));
        }
    }
}
