package io.surestate.agent.telemetry;

import io.surestate.daemon.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks free inodes where the agent and its tasks write. Java has no call for that. Not thread-safe; may block. */
public record InodeCheck(Path directory, Program stat) {
    /** The start of a task creates about a dozen files. */
    private static final long FREE_MIN = 128;

    private static final Pattern COUNTS = Pattern.compile("([0-9]{1,18}) ([0-9]{1,18})\\s*");

    public InodeCheck(Path directory) {
        this(directory, new Program("stat", Program.Bounds.ofSystem(Duration.ofSeconds(10))));
    }

    /** Returns a stable description of the problem, or the empty string. */
    public String shortage() {
        return free() < FREE_MIN
                ? directory + ": fewer than " + FREE_MIN
                        + " inodes are free (expected: more; without them no task can start)"
                : "";
    }

    /** If the number is unknown, or not fixed as on Btrfs, the total is 0 and the largest number is free. */
    public record Counts(long total, long free) {}

    public long free() {
        return counts().free();
    }

    public long total() {
        return counts().total();
    }

    public Counts counts() {
        Matcher counts = COUNTS.matcher(
                stat.run(List.of("-f", "-c", "%c %d", "--", directory.toString())) instanceof Program.Output printed
                        ? printed.text()
                        : "");
        return counts.matches() && Long.parseLong(counts.group(1)) > 0
                ? new Counts(Long.parseLong(counts.group(1)), Long.parseLong(counts.group(2)))
                : new Counts(0, Long.MAX_VALUE);
    }
}
