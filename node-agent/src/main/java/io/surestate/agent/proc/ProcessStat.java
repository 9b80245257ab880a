package io.surestate.agent.proc;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A process by {@code /proc/PID/stat}. Source: proc_pid_stat(5).
 *
 * @param name of its program, cut to 15 characters
 * @param state one letter
 * @param session its session's id
 * @param startTicks when it started; tells it from a later process of its number
 */
public record ProcessStat(String name, char state, long session, long startTicks) {
    /** Fields from the state on. */
    private static final int SESSION = 3;

    private static final int START = 19;

    /** Empty where there is no such process. */
    public static Optional<ProcessStat> read(Path proc, long pid) {
        try {
            String text = Files.readString(proc.resolve(pid + "/stat"), StandardCharsets.ISO_8859_1);
            // The name before them may contain anything.
            int nameEnd = text.lastIndexOf(')');
            String[] fields = text.substring(nameEnd + 2).split(" ", -1);
            return Optional.of(new ProcessStat(
                    text.substring(text.indexOf('(') + 1, nameEnd),
                    fields[0].charAt(0),
                    Long.parseLong(fields[SESSION]),
                    Long.parseLong(fields[START])));
        } catch (IOException | IndexOutOfBoundsException | NumberFormatException gone) {
            return Optional.empty();
        }
    }

    /** Whether it is no zombie. */
    public boolean isLive() {
        return state != 'Z' && state != 'X' && state != 'x';
    }

    /** Whether it was stopped by a signal or a debugger. */
    public boolean isStopped() {
        return state == 'T' || state == 't';
    }
}
