package io.surestate.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads the system properties in the caller's variables for Java, by which sites set trust stores, proxies and time zones. The
 * launcher hides those variables from the JVM, because their other flags can keep it from starting. Pure.
 */
public final class JavaOptions {
    /** A later variable overrides an earlier one, as in the JVM. */
    private static final List<String> VARIABLES = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*+\"|'[^']*+'|[^\\s\"']++)++");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*+)\"|'([^']*+)'");

    /** These properties change what a command prints, or how it connects. */
    private static final Pattern EFFECTIVE =
            Pattern.compile("user\\.timezone|(javax?\\.net|java\\.security|jdk\\.tls|https?)\\..*|socks.*");

    private JavaOptions() {}

    /** Takes the environment before or after the launcher has saved the variables under other names. */
    public static Map<String, String> properties(Map<String, String> environment) {
        Map<String, String> properties = new LinkedHashMap<>();
        for (String name : VARIABLES) {
            String flags = environment.getOrDefault(name, environment.getOrDefault("SURESTATE_CALLER_" + name, ""));
            WORD.matcher(flags)
                    .results()
                    .map(word -> QUOTED.matcher(word.group()).replaceAll("$1$2"))
                    .filter(word -> word.startsWith("-D"))
                    .map(word -> word.substring("-D".length()).split("=", 2))
                    .filter(parts -> EFFECTIVE.matcher(parts[0]).matches())
                    .forEach(parts -> properties.put(parts[0], parts.length == 2 ? parts[1] : ""));
        }
        return properties;
    }
}
