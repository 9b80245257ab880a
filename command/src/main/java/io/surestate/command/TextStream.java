package io.surestate.command;

import io.surestate.api.Names;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Escapes the control characters in all text that a command prints, since much of it comes from other users. Tabs stay.
 * {@code println} prints exactly one line, and {@code print} keeps line feeds. Bytes, such as a task's output, pass unchanged.
 * Thread-safe.
 */
final class TextStream extends PrintStream {
    private final PrintStream target;

    TextStream(PrintStream target) {
        super(target, false, StandardCharsets.UTF_8);
        this.target = target;
    }

    @Override
    public void print(@Nullable String text) {
        target.print(Names.printable(String.valueOf(text), "\t\n"));
    }

    @Override
    public void print(@Nullable Object value) {
        print(String.valueOf(value));
    }

    @Override
    public void print(char character) {
        print(String.valueOf(character));
    }

    @Override
    public void print(char[] characters) {
        print(String.valueOf(characters));
    }

    @Override
    public synchronized void println(@Nullable String line) {
        target.println(Names.printable(String.valueOf(line), "\t"));
    }

    @Override
    public void println(@Nullable Object value) {
        println(String.valueOf(value));
    }
}
