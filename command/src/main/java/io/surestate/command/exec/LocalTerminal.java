package io.surestate.command.exec;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Puts the user's terminal into raw mode during a remote terminal session. Does nothing without a terminal. */
final class LocalTerminal implements AutoCloseable {
    private static final File TTY = new File("/dev/tty");

    private final String before;
    private final int rows;
    private final int columns;

    /** Reads the terminal's size and enters raw mode, if {@code raw} is set. */
    LocalTerminal(boolean raw) {
        String[] size = (raw ? stty("size") : "").split(" ", -1);
        boolean known = size.length == 2 && size[0].matches("[0-9]{1,4}") && size[1].matches("[0-9]{1,4}");
        rows = known ? Integer.parseInt(size[0]) : 0;
        columns = known ? Integer.parseInt(size[1]) : 0;
        before = raw ? stty("-g") : "";
        if (!before.isEmpty()) {
            stty("raw", "-echo");
        }
    }

    /** Returns the number of rows, or 0 if it is unknown. */
    int rows() {
        return rows;
    }

    /** Returns the number of columns, or 0 if it is unknown. */
    int columns() {
        return columns;
    }

    /** Returns the output of stty, or an empty string if it fails. */
    private static String stty(String... words) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(words));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectInput(TTY)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
            return process.waitFor() == 0 ? printed : "";
        } catch (IOException none) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    @Override
    public void close() {
        if (!before.isEmpty()) {
            stty(before);
        }
    }
}
