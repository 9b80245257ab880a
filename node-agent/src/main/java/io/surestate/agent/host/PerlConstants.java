package io.surestate.agent.host;

import java.util.Map;
import java.util.TreeMap;

/** Generates a Perl module that exports constants on request, so that Java has their only definition. Pure. */
public final class PerlConstants {
    private PerlConstants() {}

    /** Returns the text of a module whose constants are numbers and strings. */
    public static String module(String name, Map<String, ?> constants) {
        Map<String, ?> sorted = new TreeMap<>(constants);
        StringBuilder text = new StringBuilder(
                "# The agent generates this file.\npackage " + name + ";\nuse Exporter qw(import);\n");
        sorted.forEach((constant, value) -> text.append("sub " + constant + "() { " + literal(value) + " }\n"));
        return text + "our @EXPORT_OK = qw(" + String.join(" ", sorted.keySet()) + ");\n1;\n";
    }

    private static String literal(Object value) {
        return value instanceof String text ? "'" + text.replaceAll("['\\\\]", "\\\\$0") + "'" : value.toString();
    }
}
