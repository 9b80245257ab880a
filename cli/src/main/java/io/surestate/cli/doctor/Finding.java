package io.surestate.cli.doctor;

import io.surestate.api.Names;
import io.surestate.command.output.Resource;
import java.util.List;
import java.util.Locale;

/**
 * The result of a check.
 *
 * @param advice what to do; empty if nothing
 */
record Finding(String check, Level level, String message, String advice) {
    /** An error needs action now, a warning soon. */
    enum Level {
        OK,
        WARNING,
        ERROR
    }

    static Finding ok(String check, String message) {
        return new Finding(check, Level.OK, message, "");
    }

    static Finding warning(String check, String message, String advice) {
        return new Finding(check, Level.WARNING, message, advice);
    }

    static Finding error(String check, String message, String advice) {
        return new Finding(check, Level.ERROR, message, advice);
    }

    /** The problems, or else one line that says what is in order. */
    static List<Finding> orOk(List<Finding> problems, String check, String message) {
        return problems.isEmpty() ? List.of(ok(check, message)) : problems;
    }

    Resource resource() {
        return new Resource(check, (writer, json) -> {
            json.writeStringField("check", check);
            json.writeStringField("level", level.name());
            json.writeStringField("message", message);
            json.writeStringField("advice", advice);
        });
    }

    String text() {
        return String.format(Locale.ROOT, "%-7s  %-12s  %s\n", level, check, Names.printable(message))
                + (advice.isEmpty() ? "" : " ".repeat(23) + advice + "\n");
    }
}
