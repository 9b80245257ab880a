package io.surestate.agent.stage;

import java.util.List;
import java.util.stream.Collectors;

/** Quotes words for a POSIX shell. */
public final class ShellWords {
    private ShellWords() {}

    public static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    public static String join(List<String> words) {
        return words.stream().map(ShellWords::quote).collect(Collectors.joining(" "));
    }
}
