package io.surestate.command.output;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Prints text whose control characters are meant, because they are the command's or its caller's own. */
public final class Verbatim {
    private Verbatim() {}

    /** Whatever other users have written must be escaped already. */
    public static void print(PrintStream out, String text) {
        out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }
}
