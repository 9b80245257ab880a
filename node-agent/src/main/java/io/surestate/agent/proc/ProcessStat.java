package io.surestate.agent.proc;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A process by {@code /proc/PID/stat}. Source: proc_pid_stat(5).
 *
 * @param name of its program, cut to 15 characters
 * @param state one letter, which is that of its first thread
 * @param session its session's id
 * @param startTicks when it started; tells it from a later process of its number
 */
public record ProcessStat(String name, char state, long parent, long session, long threads, long startTicks) {
    /** Is the start time of a process whose {@code stat} cannot be read. It counts as the newest process. */
    static final long UNKNOWN_START = Long.MAX_VALUE;

    /** Fields from the state on. */
    private static final int SESSION = 3;

    private static final int THREADS = 17;
    private static final int START = 19;

    private static final Pattern STATUS = Pattern.compile(
            "(?s)Name:\\t([^\\n]*).*?\\nState:\\t(.).*?\\nPPid:\\t(\\d+).*?\\nNSsid:\\t(\\d+).*?\\nThreads:\\t(\\d+)");

    /**
     * Reads on the calling thread, and returns nothing if there is no such process. The read hangs while the process hangs in
     * {@code execve}, so this is only for daemons, such as the watchdog and the launchers. {@link ProcessTable} reads all others.
     */
    public static Optional<ProcessStat> ofDaemon(Path proc, long pid) {
        return parse(ProcReader.text(proc.resolve(pid + "/stat")));
    }

    /** Returns the name of a process, or the empty string. Unlike {@code stat}, it can be read while the process hangs. */
    public static String nameOf(Path proc, long pid) {
        return ProcReader.text(proc.resolve(pid + "/comm")).strip();
    }

    static Optional<ProcessStat> parse(String text) {
        try {
            // The name before them may contain anything.
            int nameEnd = text.lastIndexOf(')');
            String[] fields = text.substring(nameEnd + 2).split(" ", -1);
            return Optional.of(new ProcessStat(
                    text.substring(text.indexOf('(') + 1, nameEnd),
                    fields[0].charAt(0),
                    Long.parseLong(fields[1]),
                    Long.parseLong(fields[SESSION]),
                    Long.parseLong(fields[THREADS]),
                    Long.parseLong(fields[START])));
        } catch (IndexOutOfBoundsException | NumberFormatException gone) {
            return Optional.empty();
        }
    }

    /** Parses {@code /proc/PID/status}, which takes no lock that a hung process holds, but lacks the start time. */
    static Optional<ProcessStat> parseStatus(String text) {
        return STATUS.matcher(text)
                .results()
                .findFirst()
                .map(found -> new ProcessStat(
                        found.group(1),
                        found.group(2).charAt(0),
                        Long.parseLong(found.group(3)),
                        Long.parseLong(found.group(4)),
                        Long.parseLong(found.group(5)),
                        UNKNOWN_START));
    }

    /** Returns whether it has a thread left. A killed process shows as a zombie while a thread that hangs still holds its devices. */
    public boolean isLive() {
        return threads > 1 || (state != 'Z' && state != 'X' && state != 'x');
    }

    /** Whether it was stopped by a signal or a debugger. */
    public boolean isStopped() {
        return state == 'T' || state == 't';
    }
}
